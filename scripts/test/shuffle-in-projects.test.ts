import path from "node:path";
import { expect, test } from "vitest";
import type { TestSpecification, Vitest } from "vitest/node";
import { ShuffleInProjects } from "../checks/shuffle-in-projects.ts";

/** Returns the order of ten files of two projects, such as `coord/4`, in a checkout at `root`. */
async function orderOf(seed: number, root = "/checkout"): Promise<string[]> {
  const files = Array.from({ length: 10 }, (_, at) => {
    const name = at % 2 === 0 ? "coord" : "topics";
    return { project: { name }, moduleId: `${root}/${name}/${at}` } as TestSpecification;
  });
  const sorted = await new ShuffleInProjects({ config: { root, sequence: { seed } } } as Vitest).sort(files);
  return sorted.map(({ moduleId }) => path.posix.relative(root, moduleId));
}

test("shuffled files of one project stay together", async () => {
  const projects = (await orderOf(1)).map((file) => path.posix.dirname(file));
  expect(projects).toEqual(projects.toSorted());
});

test("a seed replays its order in another checkout, and another seed changes it", async () => {
  expect(await orderOf(1, "/elsewhere")).toEqual(await orderOf(1));
  expect(await orderOf(2)).not.toEqual(await orderOf(1));
});
