// `postMessage` turns a Buffer into a Uint8Array. It keeps identity, so a list in the same message says which arrays were Buffers.

/** A message with the Buffers in it. */
export type WithBuffers<Message> = Message & { readonly buffers?: readonly Uint8Array[] };

/** Adds the Buffers among the users' values in a message to it. */
export function withBuffers<Message extends object>(
  message: Message,
  values: readonly unknown[],
): WithBuffers<Message> {
  const buffers: Uint8Array[] = [];
  const seen = new Set<object>();
  const pending = [...values];
  while (pending.length > 0) {
    const value = pending.pop();
    if (typeof value !== "object" || value === null || seen.has(value)) continue;
    seen.add(value);
    if (Buffer.isBuffer(value)) buffers.push(value);
    else if (value instanceof Map) for (const [key, item] of value) pending.push(key, item);
    else if (!ArrayBuffer.isView(value)) {
      for (const item of value instanceof Set || Array.isArray(value) ? value : Object.values(value)) {
        if (typeof item === "object") pending.push(item);
      }
    }
  }
  return buffers.length === 0 ? message : { ...message, buffers };
}

/** Gives the Buffers of a received message their class back. */
export function restoreBuffers({ buffers = [] }: WithBuffers<object>): void {
  for (const buffer of buffers) Object.setPrototypeOf(buffer, Buffer.prototype as object);
}
