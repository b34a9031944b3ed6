import type { Rdd } from "../../src/index.ts";

export async function countStages(rdd: Pick<Rdd<unknown>, "toDebugString">): Promise<number> {
  return (await rdd.toDebugString()).match(/^stage/gm)!.length;
}
