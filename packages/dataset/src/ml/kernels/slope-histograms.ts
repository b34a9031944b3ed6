// The inner loops of boosting. WebAssembly adds both derivatives in one instruction and checks no bounds.
import type { Bins } from "./bins.ts";
import { stepTable, type GrowingTree } from "./grow-trees.ts";
import { sharedDoubles } from "./shared-arrays.ts";
import * as wasm from "./wasm-function.ts";

/** The rows of a block. */
interface SlopeRows {
  readonly bins: Bins;
  /** A pair for each row. */
  readonly slopes: Float32Array;
  /** The node of each row. It has no children, or children that have none. */
  readonly nodes: Int32Array;
}

/** Histograms with three doubles for each bin: both derivatives and the number of rows. Valid until the next ones are opened. */
export interface SlopeHistograms {
  /** Returns the function that moves each row to a node without children, and adds it to that node's histogram. Valid until the next call. */
  adderFor(tree: GrowingTree): (rows: SlopeRows) => void;
  sums(): Float64Array;
}

const sumsBytes = 3 * Float64Array.BYTES_PER_ELEMENT;
/** Rows are copied in parts of this many bins, which stay in the processor's cache. */
const partValuesMax = 65_536;

/** The memory of WebAssembly cannot shrink, so a function that needs more than this is not kept. */
const keptBytesMax = 8 * 1024 * 1024;

let kept: wasm.WasmFunction | undefined;

/** `firstBins`: the position of each feature's first bin, and the number of all bins. `nodesMax`: the most nodes of a tree. */
export function openSlopeHistograms(
  firstBins: Int32Array,
  { slotCount, nodesMax }: { readonly slotCount: number; readonly nodesMax: number },
): SlopeHistograms {
  const [width, slotBytes] = [firstBins.length - 1, sumsBytes * (firstBins.at(-1) as number)];
  const partRows = Math.ceil(partValuesMax / Math.max(1, width));
  const tableAt = slotCount * slotBytes;
  const nodesAt = tableAt + 16 * nodesMax;
  const chosenAt = nodesAt + 4 * partRows;
  const slopesAt = chosenAt + 8 * partRows;
  const offsetsAt = slopesAt + 8 * partRows;
  const binsAt = offsetsAt + 4 * width;
  const bytes = binsAt + 2 * partRows * width;
  const addRows = bytes > keptBytesMax ? assembleAddRows() : (kept ??= assembleAddRows());
  const memory = Buffer.from(addRows.reserve(bytes)).fill(0, 0, tableAt);
  bytesOf(firstBins.subarray(0, width).map((bin) => bin * sumsBytes)).copy(memory, offsetsAt);
  const add = (rows: SlopeRows): void => {
    const [bins, slopes, nodes] = [bytesOf(rows.bins), bytesOf(rows.slopes), bytesOf(rows.nodes)];
    const binBytes = rows.bins.BYTES_PER_ELEMENT;
    const rowBytes = binBytes * width;
    for (let from = 0; from < rows.nodes.length && width > 0; from += partRows) {
      const to = Math.min(from + partRows, rows.nodes.length);
      bins.copy(memory, binsAt, from * rowBytes, to * rowBytes);
      slopes.copy(memory, slopesAt, 8 * from, 8 * to);
      nodes.copy(memory, nodesAt, 4 * from, 4 * to);
      addRows.run(
        to - from,
        tableAt,
        nodesAt,
        chosenAt,
        slopesAt,
        offsetsAt,
        binsAt,
        rowBytes,
        binBytes,
        256 ** binBytes - 1,
      );
      memory.copy(nodes, 4 * from, nodesAt, nodesAt + 4 * (to - from));
    }
  };
  return {
    adderFor(tree) {
      const table = stepTable(tree);
      // The fourth number of a node is 1 more than the address of its histogram. 0: it has none.
      for (const [node, slot] of tree.slots.entries()) table[4 * node + 3] = slot < 0 ? 0 : slot * slotBytes + 1;
      bytesOf(table).copy(memory, tableAt);
      return add;
    },
    sums: () => {
      const sums = sharedDoubles(tableAt / 8);
      memory.copy(bytesOf(sums), 0, 0, tableAt);
      return sums;
    },
  };
}

/** `Buffer.copy` is faster than `set`, which reads shared memory word by word. */
function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

/** The parameters from `table` to `bins` are addresses. The offsets of the features end where the bins begin. */
function assembleAddRows(): wasm.WasmFunction {
  const { add, doWhile, get, int, isLess, loadInt, loadShort, set, storeInt, times } = wasm;
  const [rowCount, table, nodes, chosen, slopes, offsets, bins, rowBytes, binBytes, binMask] = [
    0, 1, 2, 3, 4, 5, 6, 7, 8, 9,
  ];
  const [row, node, chosenEnd, histogram, bin, offset, sum, pair] = [10, 11, 12, 13, 14, 15, 16, 17];
  const advance = (local: number, by: wasm.Code): wasm.Code => set(local, add(get(local), by));
  const binAt = (address: wasm.Code): wasm.Code => wasm.and(loadShort(address), get(binMask));
  const entryOf = (index: wasm.Code): wasm.Code => add(get(table), times(index, int(16)));
  // Moves a row as `stepDown` does, and lists it if its node grows. It has no branch, because the processor cannot predict the path.
  const chooseRow = [
    set(node, entryOf(loadInt(get(nodes)))),
    set(
      node,
      add(
        loadInt(get(node), 8),
        isLess(loadInt(get(node), 4), binAt(add(get(bin), times(loadInt(get(node)), get(binBytes))))),
      ),
    ),
    storeInt(get(nodes), get(node)),
    set(histogram, loadInt(entryOf(get(node)), 12)),
    storeInt(get(chosenEnd), get(row)),
    storeInt(get(chosenEnd), get(histogram), 4),
    advance(chosenEnd, times(isLess(int(0), get(histogram)), int(8))),
    [advance(row, int(1)), advance(nodes, int(4)), advance(bin, get(rowBytes))],
  ];
  const addFeature = [
    set(sum, add(add(get(histogram), loadInt(get(offset))), times(binAt(get(bin)), int(sumsBytes)))),
    wasm.addPairAt(sum, get(pair)),
    wasm.incrementAt(sum, 16),
    [advance(bin, get(binBytes)), advance(offset, int(4))],
  ];
  const addRow = [
    set(row, loadInt(get(chosen))),
    set(histogram, add(loadInt(get(chosen), 4), int(-1))),
    set(pair, wasm.loadFloatPair(add(get(slopes), times(get(row), int(8))))),
    set(bin, add(get(bins), times(get(row), get(rowBytes)))),
    set(offset, get(offsets)),
    doWhile(addFeature, isLess(get(offset), get(bins))),
    advance(chosen, int(8)),
  ];
  const hasChosen = isLess(get(chosen), get(chosenEnd));
  const body = [
    [set(bin, get(bins)), set(chosenEnd, get(chosen))],
    doWhile(chooseRow, isLess(get(row), get(rowCount))),
    wasm.when(hasChosen, doWhile(addRow, hasChosen)),
  ];
  return wasm.assemble(body, { parameters: 10, integers: 7 });
}
