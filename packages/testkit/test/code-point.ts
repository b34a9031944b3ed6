import fc from "fast-check";

/**
 * Any character of Unicode, as the `unit` of `fc.string`. For its own unit "binary", fast-check builds a map of all
 * characters, which takes a second and slows down each later garbage collection of the process.
 */
export const codePoint: fc.Arbitrary<string> = fc
  .oneof(fc.integer({ min: 0, max: 0xd7_ff }), fc.integer({ min: 0xe0_00, max: 0x10_ff_ff }))
  .map((number) => String.fromCodePoint(number));
