import assert from "node:assert/strict";
import { once } from "node:events";
import { requests } from "../../src/protocol/requests.ts";
import { dial, frameOf } from "../server/raw-requests.ts";

/** Checks that a server with SASL closes a new connection without a response, for each request that is not part of a login. */
export async function checkRequestsBeforeLogin(port: number): Promise<void> {
  for (const [name, { key, versions }] of Object.entries(requests)) {
    if (name === "apiVersions" || name === "saslHandshake") continue;
    const socket = await dial({ port });
    // Zeros are a valid body in the first version of a request: empty strings and lists.
    socket.write(frameOf(key, versions[0], 1, (writer) => Array.from({ length: 64 }, () => writer.int8(0))));
    socket.on("data", () => socket.destroy());
    await once(socket, "close");
    assert.equal(socket.bytesRead, 0, `${name} has got a response`);
  }
}
