import { createHash } from "node:crypto";
import path from "node:path";
import type { Plugin } from "esbuild";
import { outputFile } from "./late-files.ts";

/**
 * Puts a hash into the name of an entry that threads load by `urlBeside`, so that a running program cannot load the entry of another
 * build. The entry names its hashed chunks, so the hash covers all its code. Must precede `lateFiles`, which counts bytes.
 *
 * @param plainText Returns the code that stays under the plain name.
 */
export function pinEntry(name: string, plainText: (pinnedFile: string) => string): Plugin {
  return {
    name: "pin-entry",
    setup(build) {
      build.onEnd(({ outputFiles = [], errors }) => {
        if (errors.length > 0) return;
        const mention = `import.meta.url, "${name}")`;
        const entry = outputFiles.find((file) => path.basename(file.path) === `${name}.js`);
        const user = outputFiles.find((file) => file.path.endsWith(".js") && file.text.includes(mention));
        if (entry === undefined || user === undefined)
          throw new Error(`the build must have ${name}.js, and a call urlBeside(${mention}`);
        const pinned = `${name}.build-${createHash("sha256").update(entry.text).digest("hex").slice(0, 12)}`;
        user.contents = Buffer.from(user.text.replaceAll(mention, `import.meta.url, "${pinned}")`));
        const plainPath = entry.path;
        for (const file of outputFiles.filter((one) => one.path.startsWith(plainPath)))
          file.path = path.join(path.dirname(plainPath), path.basename(file.path).replace(name, pinned));
        outputFiles.push(outputFile(plainPath, `${plainText(`${pinned}.js`)}\n`));
      });
    },
  };
}
