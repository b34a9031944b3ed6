import type { Disk } from "../ports/disk.ts";

/** Replaces a small file atomically and durably. The log must be open, because it removes stale temporary files. */
export async function replaceFile(disk: Disk, name: string, bytes: Uint8Array): Promise<void> {
  const file = await disk.open(`${name}.tmp`);
  await file.write(bytes, 0);
  await file.sync();
  await file.close();
  await disk.rename(`${name}.tmp`, name);
  await disk.syncDirectory();
}
