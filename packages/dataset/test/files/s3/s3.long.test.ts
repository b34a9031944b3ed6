import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { openWithFolder } from "../../open-with-folder.ts";

/** A store that answers as each test wants, for faults that a real one shows rarely. */
let answer: (request: IncomingMessage, response: ServerResponse) => void = () => undefined;
const server = createServer((request, response) => answer(request, response));
server.listen(0, "127.0.0.1");
await once(server, "listening");
const { tutti, directory } = await openWithFolder();

beforeEach(() => {
  vi.stubEnv("AWS_ENDPOINT_URL_S3", `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  vi.stubEnv("AWS_ACCESS_KEY_ID", "key-id");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "very-secret");
  vi.stubEnv("AWS_CONFIG_FILE", `${directory}/none`);
  vi.stubEnv("AWS_SHARED_CREDENTIALS_FILE", `${directory}/none`);
});
afterAll(() => {
  vi.unstubAllEnvs();
  server.closeAllConnections();
  server.close();
});

test("a busy store is asked again, and a bucket elsewhere in its own region", async () => {
  const regions: string[] = [];
  let count = 0;
  answer = (request, response) => {
    regions.push(/Credential=key-id\/\d+\/([^/]+)/.exec(request.headers.authorization ?? "")?.[1] ?? "");
    count += 1;
    if (count === 1) return void response.writeHead(503).end();
    if (count === 2) return void response.writeHead(301, { "x-amz-bucket-region": "eu-west-3" }).end();
    response.writeHead(200, { "content-length": 2 }).end("a\n");
  };
  expect(await tutti.textFile("s3://elsewhere/a.txt", { partitionCount: 1 }).collect()).toEqual(["a"]);
  expect(regions.slice(0, 3)).toEqual(["us-east-1", "us-east-1", "eu-west-3"]);
});

test("a refusal names the object and the reason, and no secret", async () => {
  answer = (request, response) => {
    const body =
      request.method === "HEAD" ? "" : "<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>";
    response.writeHead(403).end(body);
  };
  const error = await tutti.textFile("s3://closed/a.txt").count().then(String, String);
  expect(error).toMatch(
    /\[unreadable\] s3:\/\/closed\/a.txt: the store responded with 403; access is denied for the credentials/,
  );
  expect(error).not.toMatch(/secret|key-id/);
  await expect(tutti.range(0, 1).saveAsTextFile("s3://closed/out")).rejects.toThrow(/403/);
});

test("a change of the environment applies to the next read", async () => {
  const answerWith = (text: string) => (request: IncomingMessage, response: ServerResponse) => {
    response.writeHead(request.method === "GET" ? 206 : 200, { "content-length": text.length }).end(text);
  };
  answer = answerWith("a\n");
  const read = async (): Promise<unknown> => await tutti.textFile("s3://moved/a.txt", { partitionCount: 1 }).collect();
  expect(await read()).toEqual(["a"]);
  const other = createServer(answerWith("b\n")).listen(0, "127.0.0.1");
  await once(other, "listening");
  vi.stubEnv("AWS_ENDPOINT_URL_S3", `http://127.0.0.1:${(other.address() as AddressInfo).port}`);
  expect(await read()).toEqual(["b"]);
  other.closeAllConnections();
  other.close();
});
