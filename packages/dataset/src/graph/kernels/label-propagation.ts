import { compareKeys } from "../../rdd/shuffle/sort-order.ts";
import { packColumn, pickFrom, unpackColumn, type PackedColumn } from "../packed-column.ts";
import type { VertexId } from "../vertex-id.ts";
import type { Kernel } from "./kernel.ts";

/** A label for each vertex, which is the id of a vertex. */
export interface LabelState {
  readonly labels: PackedColumn;
  readonly changedCount: number;
}

/** Every vertex starts with its own id. */
export const labelStart: Kernel<undefined, undefined, unknown, unknown, LabelState> = {
  receive: ({ ids, count }) => ({ labels: ids, changedCount: count }),
  summarize: ({ changedCount }) => changedCount,
};

/** The labels of neighbors: row `rows[i]` of the route has a neighbor with the label `labels[codes[i]]`. */
interface NeighborLabels {
  readonly rows: Int32Array;
  readonly codes: Int32Array;
  readonly labels: PackedColumn;
}

/** Each vertex takes the label that most of its neighbors have. Of several, it takes the smallest. */
export const labelRound: Kernel<undefined, LabelState, PackedColumn, NeighborLabels> = {
  ship: ({ labels }, places) => pickFrom(labels, places),
  send({ sources, targets, starts }, views) {
    const { codes, labels } = encodeLabels(views);
    const owners = new Int32Array(codes.length);
    for (let owner = 0; owner < views.length; owner += 1) owners.fill(owner, starts[owner], starts[owner + 1]);
    const rows = views.map((): number[] => []);
    const neighbors = views.map((): number[] => []);
    const add = (place: number, neighbor: number): void => {
      const owner = owners[place] as number;
      rows[owner]?.push(place - (starts[owner] as number));
      neighbors[owner]?.push(codes[neighbor] as number);
    };
    for (let edge = 0; edge < sources.length; edge += 1) {
      add(sources[edge] as number, targets[edge] as number);
      add(targets[edge] as number, sources[edge] as number);
    }
    const packed = packColumn(labels);
    return rows.map((own, owner) => ({
      rows: Int32Array.from(own),
      codes: Int32Array.from(neighbors[owner] ?? []),
      labels: packed,
    }));
  },
  receive({ count, routes }, { state, messages }) {
    const { codes, labels } = encodeLabels(messages.map((message) => message.labels));
    const byPlace = groupByPlace({ count, routes, messages, codes });
    const next = Array.from(unpackColumn(state.labels) as ArrayLike<VertexId>);
    let changedCount = 0;
    const votes = new Int32Array(labels.length);
    for (let place = 0; place < count; place += 1) {
      const own = byPlace.codes.subarray(byPlace.starts[place], byPlace.starts[place + 1]);
      let best = -1;
      for (const code of own) votes[code] = (votes[code] as number) + 1;
      for (const code of own) {
        const lead = best < 0 ? 1 : (votes[code] as number) - (votes[best] as number);
        if (lead > 0 || (lead === 0 && code !== best && compareKeys(labels[code], labels[best]) < 0)) best = code;
      }
      for (const code of own) votes[code] = 0;
      if (best < 0 || next[place] === labels[best]) continue;
      next[place] = labels[best] as VertexId;
      changedCount += 1;
    }
    return { labels: packColumn(next), changedCount };
  },
  summarize: ({ changedCount }) => changedCount,
};

/** Numbers the distinct labels. `codes` has one number for each label of the columns, one column after the other. */
function encodeLabels(columns: readonly PackedColumn[]): { readonly codes: Int32Array; readonly labels: VertexId[] } {
  const numbers = new Map<VertexId, number>();
  const codes = columns.flatMap((column) =>
    Array.from(unpackColumn(column) as ArrayLike<VertexId>, (label) => {
      const present = numbers.get(label);
      if (present !== undefined) return present;
      numbers.set(label, numbers.size);
      return numbers.size - 1;
    }),
  );
  return { codes: Int32Array.from(codes), labels: [...numbers.keys()] };
}

interface Grouping {
  readonly count: number;
  readonly routes: readonly Int32Array[];
  readonly messages: readonly NeighborLabels[];
  /** Codes of the labels of all messages. */
  readonly codes: Int32Array;
}

/** Returns the codes of each vertex's neighbors: those of a vertex are adjacent. */
function groupByPlace({ count, routes, messages, codes }: Grouping): {
  readonly starts: Int32Array;
  readonly codes: Int32Array;
} {
  const starts = new Int32Array(count + 1);
  const visit = (use: (place: number, code: number) => void): void => {
    let firstCode = 0;
    for (const [part, { rows, codes: own, labels }] of messages.entries()) {
      const places = routes[part] as Int32Array;
      for (let index = 0; index < rows.length; index += 1) {
        use(places[rows[index] as number] as number, codes[firstCode + (own[index] as number)] as number);
      }
      firstCode += unpackColumn(labels).length;
    }
  };
  visit((place) => (starts[place + 1] = (starts[place + 1] as number) + 1));
  for (let place = 0; place < count; place += 1)
    starts[place + 1] = (starts[place + 1] as number) + (starts[place] as number);
  const next = starts.slice();
  const grouped = new Int32Array(starts[count] as number);
  visit((place, code) => {
    grouped[next[place] as number] = code;
    next[place] = (next[place] as number) + 1;
  });
  return { starts, codes: grouped };
}
