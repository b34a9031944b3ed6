// Writes the beginning of the file that its argument names, says so, and goes on until it is killed.
import { openWriter } from "../../../src/files/read-file.ts";

const writer = await openWriter(process.argv[2] ?? "");
for (let isFirst = true; ; isFirst = false) {
  await writer.append(Buffer.alloc(100_000, 1));
  if (isFirst) console.log("begun");
}
