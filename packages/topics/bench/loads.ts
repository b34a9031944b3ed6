/** Records after those that are consumed, because a fetch at the end would wait and delay the next round. */
export const unreadCount = 200_000;

export const loads = [
  { work: "produce", title: "produce as fast as possible", count: 400_000, syncedCount: 200_000 },
  { work: "send", title: "produce one at a time", count: 3000, syncedCount: 1000 },
  { work: "consume", title: "consume as fast as possible", count: 3_000_000, syncedCount: 3_000_000 },
  { work: "deliver", title: "produce and consume one at a time", count: 2000, syncedCount: 1000 },
] as const;
