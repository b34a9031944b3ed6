export const run = ([a, b]) => a + b;
