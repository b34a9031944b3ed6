// The file `places` has the paths of the sources relative to the checkpoint. They stay the same if both move together.
import path from "node:path";
import { closeEntries } from "../../files/file-modes.ts";
import { entryName, locate } from "../../files/location.ts";
import { missingAmong } from "../../files/missing-files.ts";
import { createDurably } from "../../files/sync-files.ts";
import { fileLocation } from "../file-location.ts";
import type { StreamLeaf } from "../stream-leaves.ts";
import { checkpointText, readCheckpointFile } from "./checkpoint-file.ts";

/** Returns the name of a source, with its path relative to the checkpoint. undefined: the name has no path. */
export function placeOf({ name, path: own }: StreamLeaf, checkpoint: string): string | undefined {
  if (own === undefined) return undefined;
  return name.slice(0, -own.length) + path.posix.relative(`/${fileLocation(checkpoint)}`, `/${fileLocation(own)}`);
}

/** Returns the stored result of {@link placeOf} for each source. Empty: the checkpoint has none yet. */
export async function readPlaces(checkpoint: string): Promise<readonly (string | null)[]> {
  const name = entryName(checkpoint, "places");
  return (await missingAmong([name])).length > 0 ? [] : ((await readCheckpointFile(name)) as string[]);
}

/** Call it after the sources are open, because their records can follow a move only after their upgrade. */
export async function storePlaces(checkpoint: string, sources: readonly StreamLeaf[]): Promise<void> {
  const places = sources.map((source) => placeOf(source, checkpoint));
  if (places.some((place) => place !== undefined) && (await readPlaces(checkpoint)).length === 0)
    await createDurably(entryName(checkpoint, "places"), checkpointText(places));
  await closeEntries(locate(checkpoint), { folders: [], files: ["places"] });
}
