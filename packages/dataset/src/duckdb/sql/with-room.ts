import { isError } from "@tutti/stdx";

/** Messages of the engine about decimals for whose exact result it has too few bits or digits. */
const tooNarrow =
  /^Out of Range Error: (?:Overflow in \w+ of DECIMAL\(\d+\)|Needed scale \d+)|^Conversion Error: Casting value .* to type DECIMAL\(38,\d+\) failed/;

function isNarrow(thrown: unknown): boolean {
  return isError(thrown) && tooNarrow.test(thrown.message);
}

/** Runs a query with narrow decimals, and again with wide ones if they overflow. */
export async function withRoom<T>(run: (isWide: boolean) => Promise<T>): Promise<T> {
  try {
    return await run(false);
  } catch (thrown) {
    if (!isNarrow(thrown)) throw thrown;
    return await run(true);
  }
}
