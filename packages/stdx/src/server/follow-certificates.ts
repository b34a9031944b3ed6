import { unwatchFile, watchFile } from "node:fs";
import { messageOf } from "../is-error.ts";

/** Poll the files, because an exchanged mounted secret causes no file system event. */
const pollMs = 1000;

/** Calls `reload` when one of the files changes, and logs its result. Returns a function that stops it. */
export function followCertificates(
  paths: readonly string[],
  reload: () => Promise<void>,
  logger: { info(message: string): void; error(message: string): void },
  content: string = "certificates",
): () => void {
  const onChange = (): void =>
    void reload().then(
      () => logger.info(`${content} reloaded`),
      (thrown: unknown) => logger.error(messageOf(thrown)),
    );
  for (const path of paths) watchFile(path, { interval: pollMs, persistent: false }, onChange);
  return () => {
    for (const path of paths) unwatchFile(path, onChange);
  };
}
