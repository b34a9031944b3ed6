import type { Disk, DiskFile } from "../ports/disk.ts";
import { FileShortage } from "./file-shortage.ts";

/** Counts of the operations that change a disk. */
export interface DiskActivity {
  readonly started: number;
  readonly finished: number;
}

/** A disk while a replica uses it. */
export interface HeldDisk {
  readonly disk: Disk;
  readonly activity: DiskActivity;
  readonly shortage: FileShortage;
  /** Closes the files that an error left open, and releases the lock. Never rejects. */
  readonly release: () => Promise<void>;
}

/** Locks a disk if it supports that, and keeps track of its open files and operations. */
export async function holdDisk(disk: Disk): Promise<HeldDisk> {
  const lock = await disk.lock?.();
  const files = new Set<DiskFile>();
  const activity = { started: 0, finished: 0 };
  const shortage = new FileShortage();
  const openReader = disk.openReader?.bind(disk);
  const finish = (): void => void (activity.finished += 1);
  const counted = <T>(operation: Promise<T>): Promise<T> => {
    activity.started += 1;
    void Promise.resolve(operation).then(finish, finish);
    return operation;
  };
  const open = async (name: string): Promise<DiskFile> => {
    const file = await counted(shortage.run(() => disk.open(name)));
    files.add(file);
    const writeDurably = file.writeDurably?.bind(file);
    return {
      write: (bytes, offset) => counted(file.write(bytes, offset)),
      sync: () => counted(file.sync()),
      ...(writeDurably && { writeDurably: (bytes, offset) => counted(writeDurably(bytes, offset)) }),
      close: async () => {
        if (files.delete(file)) await file.close();
      },
    };
  };
  return {
    disk: {
      open,
      list: () => shortage.run(() => disk.list()),
      read: (name) => shortage.run(() => disk.read(name)),
      ...(openReader && { openReader: (name: string) => shortage.run(() => openReader(name)) }),
      rename: (source, target) => counted(disk.rename(source, target)),
      remove: (name) => counted(disk.remove(name)),
      syncDirectory: () => counted(shortage.run(() => disk.syncDirectory())),
    },
    activity,
    shortage,
    release: async () => {
      // Ignore errors here. The call that failed has already reported them.
      await Promise.allSettled([...files].map((file) => file.close()));
      files.clear();
      await lock?.release().catch(() => undefined);
    },
  };
}
