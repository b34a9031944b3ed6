import { afterAll, beforeEach, vi } from "vitest";
import { serveObjects, type ObjectServer } from "./serve-objects.ts";

/** Starts a store for the tests of a file, and points the S3 client at it. Each test begins with an empty store. */
export async function stubS3(directory: string): Promise<ObjectServer> {
  const store = await serveObjects();
  beforeEach(() => {
    store.objects.clear();
    store.uploads.clear();
    store.fail = () => undefined;
    store.confuse = () => undefined;
    store.page = () => undefined;
    vi.stubEnv("AWS_ENDPOINT_URL_S3", store.address);
    vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
    vi.stubEnv("AWS_ACCESS_KEY_ID", "key-id");
    vi.stubEnv("AWS_SECRET_ACCESS_KEY", "secret");
    vi.stubEnv("AWS_CONFIG_FILE", `${directory}/none`);
    vi.stubEnv("AWS_SHARED_CREDENTIALS_FILE", `${directory}/none`);
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    store.close();
  });
  return store;
}
