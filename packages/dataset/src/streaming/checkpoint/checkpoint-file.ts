import { DatasetError } from "../../base/dataset-error.ts";
import { readWhole } from "../../files/read-file.ts";

export const checkpointRemedy =
  "restore the checkpoint together with the output, or start again with a new checkpoint and output";

/** Reads a file of a checkpoint that holds only JSON. */
export async function readCheckpointFile(name: string): Promise<unknown> {
  return parseCheckpointFile(name, String(await readWhole(name)));
}

/** Parses the JSON of a checkpoint's file. Throws `unreadable` with its name. */
export function parseCheckpointFile(name: string, json: string): unknown {
  try {
    return JSON.parse(json);
  } catch (cause) {
    throw new DatasetError("unreadable", `checkpoint file ${name} is empty or damaged; ${checkpointRemedy}`, { cause });
  }
}
