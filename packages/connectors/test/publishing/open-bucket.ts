import { serveObjects, type ObjectServer } from "../../../dataset/test/files/s3/serve-objects.ts";

/** Starts a store in memory, and sends all `s3://` names of this process to it. */
export async function openBucket(): Promise<ObjectServer> {
  const store = await serveObjects();
  for (const name of Object.keys(process.env)) if (name.startsWith("AWS_")) delete process.env[name];
  Object.assign(process.env, {
    AWS_ENDPOINT_URL: store.address,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_ACCESS_KEY_ID: "key-id",
    AWS_SECRET_ACCESS_KEY: "secret",
    AWS_CONFIG_FILE: "none",
    AWS_SHARED_CREDENTIALS_FILE: "none",
  });
  return store;
}
