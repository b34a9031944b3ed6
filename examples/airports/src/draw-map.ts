import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parse, View } from "vega";
import { compile, type TopLevelSpec } from "vega-lite";

interface RankedAirport {
  readonly iata: string;
  readonly latitude: number;
  readonly longitude: number;
  readonly rank: number;
}

const stateFile = new URL("../node_modules/vega-datasets/data/us-10m.json", import.meta.url);

/** The names of smaller airports would cover each other. */
const namedRankMin = 3;

/** Draws airports on a map. Their area is their rank. */
export async function drawMap(airports: readonly RankedAirport[], file: string): Promise<void> {
  const states = JSON.parse(await readFile(stateFile, "utf8")) as object;
  const values = airports.map((one) => ({ ...one, name: one.rank >= namedRankMin ? one.iata : "" }));
  const longitude = { field: "longitude", type: "quantitative" } as const;
  const latitude = { field: "latitude", type: "quantitative" } as const;
  const size = { field: "rank", type: "quantitative" as const, title: "Rank", scale: { range: [0, 900] } };
  const spec: TopLevelSpec = {
    title: "Airports of the United States by PageRank",
    width: 800,
    height: 500,
    background: "white",
    projection: { type: "albersUsa" },
    layer: [
      {
        data: { values: states, format: { type: "topojson", feature: "states" } },
        mark: { type: "geoshape", fill: "#eeeeee", stroke: "white" },
      },
      {
        data: { values },
        mark: { type: "circle", color: "#d6562b", opacity: 0.6 },
        encoding: { longitude, latitude, size },
      },
      {
        data: { values },
        mark: { type: "text", fontSize: 10 },
        encoding: { longitude, latitude, text: { field: "name" } },
      },
    ],
  };
  const view = new View(parse(compile(spec).spec), { renderer: "none" });
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(file, await view.toSVG());
  view.finalize();
}
