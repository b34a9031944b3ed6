import { afterAll, expect, test } from "vitest";
import { createContext } from "../../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const from = `(select cast(a as decimal(18,2)) as price, cast(b as decimal(38,0)) as large, cast(null as decimal(38,0)) as none
  from values ('8792904393682814.49', '100000000000000000001') as given(a, b))`;

test("remainders are exact if no decimal type holds both arguments", async () => {
  const wanted = {
    "price % large": "8792904393682814.49",
    "mod(-large, 0.07)": "-0.06",
    "pmod(-large, 0.07)": "0.01",
    "pmod(-large, -0.07)": "-0.06",
    "try_mod(large, 0.07)": "0.06",
    "try_mod(large, 0.00)": "null",
    "none % price": "null",
    "large div 700.07": "142842858571285728",
  };
  const list = Object.keys(wanted).map((expression, index) => `${expression} as v${index}`);
  const [row] = await tutti.sparkSql(`select ${list.join(", ")} from ${from}`).collect();
  expect(Object.values(row ?? {}).map(String)).toEqual(Object.values(wanted));
  await expect(tutti.sparkSql(`select large % 0.00 from ${from}`).collect()).rejects.toThrow("division-by-zero");
});
