// Assembles one WebAssembly function, for a loop that needs vector instructions. Opcodes are those of the specification's binary format.

/** Instructions in the order of the stack machine. */
export type Code = readonly (number | Code)[];

/** The part of the global `WebAssembly` that is used here. Its types come only with those of browsers. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: unknown };
};

export interface WasmFunction {
  readonly run: (...args: readonly number[]) => void;
  /** Returns the function's memory with at least this size. Views of an earlier result are detached if it grows. */
  readonly reserve: (bytes: number) => ArrayBuffer;
}

const pageBytes = 65_536;
const [i32, v128, end] = [0x7f, 0x7b, 0x0b];

export const get = (local: number): Code => [0x20, local];
export const set = (local: number, value: Code): Code => [value, 0x21, local];
/** `value` must be from -64 to 63, which take one byte. */
export const int = (value: number): Code => [0x41, value & 0x7f];
export const add = (a: Code, b: Code): Code => [a, b, 0x6a];
export const times = (a: Code, b: Code): Code => [a, b, 0x6c];
export const and = (a: Code, b: Code): Code => [a, b, 0x71];
/** 1 or 0. */
export const isLess = (a: Code, b: Code): Code => [a, b, 0x48];
/** Offsets must be at most 127. */
export const loadInt = (address: Code, offset: number = 0): Code => [address, 0x28, 2, offset];
export const storeInt = (address: Code, value: Code, offset: number = 0): Code => [address, value, 0x36, 2, offset];
export const loadShort = (address: Code): Code => [address, 0x2f, 1, 0];
/** Loads two floats as a vector of two doubles. */
export const loadFloatPair = (address: Code): Code => [address, 0xfd, 0x5d, 2, 0, 0xfd, 0x5f];
/** Adds a vector to the two doubles at the address in a local. */
export const addPairAt = (local: number, pair: Code): Code => {
  const sum = [get(local), 0xfd, 0x00, 3, 0, pair, 0xfd, 0xf0, 0x01];
  return [get(local), sum, 0xfd, 0x0b, 3, 0];
};
/** Adds 1 to the double that is `offset` bytes, at most 127, after the address in a local. */
export const incrementAt = (local: number, offset: number): Code => {
  const one = [0x44, ...new Uint8Array(Float64Array.of(1).buffer)];
  return [get(local), get(local), 0x2b, 3, offset, one, 0xa0, 0x39, 3, offset];
};
export const when = (condition: Code, body: Code): Code => [condition, 0x04, 0x40, body, end];
/** Runs the body once, and again while the condition holds. */
export const doWhile = (body: Code, condition: Code): Code => [0x03, 0x40, body, condition, 0x0d, 0, end];

/** Locals are numbered in this order: the parameters, which are integers, the other integers, and one vector. */
export function assemble(body: Code, counts: { readonly parameters: number; readonly integers: number }): WasmFunction {
  const name = (text: string): Code => sized([...Buffer.from(text)]);
  const sections: Code = [
    [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    [1, sized([1, 0x60, sized(new Array<number>(counts.parameters).fill(i32)), 0])],
    [3, sized([1, 0])],
    [5, sized([1, 0, 1])],
    [7, sized([2, name("run"), 0, 0, name("memory"), 2, 0])],
    [10, sized([1, sized([2, counts.integers, i32, 1, v128, body, end])])],
  ];
  const { run, memory } = new WebAssembly.Instance(new WebAssembly.Module(Uint8Array.from(bytesOf(sections))))
    .exports as {
    readonly run: WasmFunction["run"];
    readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): void };
  };
  return {
    run,
    reserve(bytes) {
      const missing = bytes - memory.buffer.byteLength;
      if (missing > 0) memory.grow(Math.ceil(missing / pageBytes));
      return memory.buffer;
    },
  };
}

function bytesOf(code: Code): number[] {
  return code.flatMap((part) => (typeof part === "number" ? part : bytesOf(part)));
}

/** Puts the length before the code, as LEB128 in two bytes. */
function sized(code: Code): Code {
  const bytes = bytesOf(code);
  return [(bytes.length & 0x7f) | 0x80, bytes.length >> 7, bytes];
}
