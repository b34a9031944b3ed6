import { expect, onTestFinished, test } from "vitest";
import { openChannel } from "../../src/spark/channel.ts";
import { parseConnectionString } from "../../src/spark/connection-string.ts";
import { createSession } from "../../src/spark/session.ts";
import { settingOf, withSettings } from "../../src/spark/settings.ts";
import { playServer } from "./played-server.ts";

test("statements share a turn unless one changes settings, also after a waiting one is canceled", async () => {
  let value: string | undefined;
  const server = await playServer({
    config({ operation }) {
      if (operation?.opType.case === "set") value = operation.opType.value.pairs[0]?.value;
      if (operation?.opType.case === "unset") value = undefined;
      return { pairs: value === undefined ? [] : [{ key: "key", value }] };
    },
  });
  onTestFinished(server.close);
  const channel = openChannel(parseConnectionString(server.address), {
    token: undefined,
    headers: undefined,
    tls: undefined,
  });
  const session = createSession({ channel, userId: "a", clientType: "a", sessionId: undefined, reconnectMs: 0 });
  onTestFinished(() => session.close());
  const events: string[] = [];
  const run = (settings: Record<string, string>, signal?: AbortSignal): Promise<unknown> =>
    withSettings(session, { settings, signal }, async () => {
      events.push("start");
      events.push((await settingOf(session, "key")) ?? "unset");
    });
  await Promise.allSettled([run({}), run({}), run({ key: "on" }), run({ key: "no" }, AbortSignal.abort()), run({})]);
  expect(events.join(" ")).toBe("start start unset unset start on start unset");
});
