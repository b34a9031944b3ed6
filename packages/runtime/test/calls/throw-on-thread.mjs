// Prints the first frames of an error that a function throws here and on a thread.
import { createExecutor } from "../../src/index.ts";

function check(value) {
  if (value > 0) throw new RangeError("too large");
}

const shapes = {
  method(value) {
    return check(value);
  },
};
const stacks = [];
for (const threads of [0, 1]) {
  const executor = createExecutor({ threads });
  const { cause } = await executor
    .submit((value) => [value].map((one) => shapes.method(one)), 1)
    .catch((error) => error);
  stacks.push(cause.stack.match(/throw-on-thread\.mjs:\d+:\d+/g));
  await executor.close();
}
console.log(JSON.stringify(stacks));
