export const explained: ReadonlySet<string> = new Set([]);
