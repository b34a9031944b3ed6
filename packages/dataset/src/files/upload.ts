import path from "node:path";
import { localFiles } from "./local-files.ts";
import { chunksOfWhole, openWriter } from "./read-file.ts";

/** Copies a file of this machine, or a directory with its contents, to a name in any store. */
export async function upload(source: string, target: string, signal: AbortSignal | undefined): Promise<void> {
  if ((await localFiles.look(source))?.kind === "directory") {
    for (const { name } of await localFiles.list(source))
      await upload(path.join(source, name), `${target}/${name}`, signal);
    return;
  }
  const writer = await openWriter(target, signal);
  try {
    for await (const chunk of chunksOfWhole(source)) {
      signal?.throwIfAborted();
      await writer.append(chunk);
    }
    await writer.close();
  } finally {
    await (writer.abort?.() ?? writer.close());
  }
}
