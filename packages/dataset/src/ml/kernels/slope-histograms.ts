// The inner loop of boosting. WebAssembly adds both derivatives in one instruction and checks no bounds, which takes a third of the time.
import * as wasm from "./wasm-function.ts";

/** Histograms with three doubles for each bin: both derivatives and the number of rows. Valid until the next ones are opened. */
export interface SlopeHistograms {
  /** `slots`: the histogram of each node, or -1. `nodes`: the node of each row. `slopes`: a pair for each row. */
  add(
    rows: { readonly bins: Uint16Array; readonly slopes: Float32Array; readonly nodes: Int32Array },
    slots: Int32Array,
  ): void;
  sums(): Float64Array;
}

const binBytes = 3 * Float64Array.BYTES_PER_ELEMENT;

/** Rows are copied in parts of this many bins, which stay in the processor's cache. */
const partValuesMax = 65_536;

/** Weak, because the memory of WebAssembly cannot shrink. */
let assembled: WeakRef<wasm.WasmFunction> | undefined;

/** `firstBins`: the position of each feature's first bin, and the number of all bins. */
export function openSlopeHistograms(firstBins: Int32Array, slotCount: number): SlopeHistograms {
  const addRows = assembled?.deref() ?? assembleAddRows();
  assembled = new WeakRef(addRows);
  const [width, binCount] = [firstBins.length - 1, firstBins.at(-1) as number];
  const partRows = Math.ceil(partValuesMax / Math.max(1, width));
  const chosenAt = slotCount * binCount * binBytes;
  const slopesAt = chosenAt + 8 * partRows;
  const offsetsAt = slopesAt + 8 * partRows;
  const binsAt = offsetsAt + 4 * width;
  const memory = addRows.reserve(binsAt + 2 * partRows * width);
  const sums = new Float64Array(memory, 0, 3 * slotCount * binCount).fill(0);
  const chosen = new Int32Array(memory, chosenAt, 2 * partRows);
  new Int32Array(memory, offsetsAt, width).set(firstBins.subarray(0, width).map((bin) => bin * binBytes));
  return {
    add({ bins, slopes, nodes }, slots) {
      for (let from = 0; from < nodes.length && width > 0; from += partRows) {
        const to = Math.min(from + partRows, nodes.length);
        const count = chooseRows(nodes.subarray(from, to), { slots, slotBytes: binCount * binBytes }, chosen);
        if (count === 0) continue;
        new Uint16Array(memory, binsAt).set(bins.subarray(from * width, to * width));
        new Float32Array(memory, slopesAt).set(slopes.subarray(2 * from, 2 * to));
        addRows.run(chosenAt, chosenAt + 8 * count, slopesAt, offsetsAt, binsAt, 2 * width);
      }
    },
    sums: () => sums.slice(),
  };
}

/** Lists the rows of growing nodes, each with the address of its histogram, without a branch. Returns their number. */
function chooseRows(
  nodes: Int32Array,
  { slots, slotBytes }: { readonly slots: Int32Array; readonly slotBytes: number },
  chosen: Int32Array,
): number {
  let at = 0;
  for (let row = 0; row < nodes.length; row += 1) {
    const slot = slots[nodes[row] as number] as number;
    chosen[at] = row;
    chosen[at | 1] = Math.imul(slot, slotBytes);
    at = (at + (2 & ~(slot >> 31))) | 0;
  }
  return at / 2;
}

/** The parameters are addresses, except `rowBytes`. The offsets of the features end where the bins begin. */
function assembleAddRows(): wasm.WasmFunction {
  const { add, get, int, set, times } = wasm;
  const [chosen, chosenEnd, slopes, offsets, bins, rowBytes] = [0, 1, 2, 3, 4, 5];
  const [row, histogram, bin, offset, sum, pair] = [6, 7, 8, 9, 10, 11];
  const advance = (local: number, bytes: number): wasm.Code => set(local, add(get(local), int(bytes)));
  const addFeature = [
    set(sum, add(add(get(histogram), wasm.loadInt(get(offset))), times(wasm.loadShort(get(bin)), int(binBytes)))),
    wasm.addPairAt(sum, get(pair)),
    wasm.incrementAt(sum, 16),
    advance(bin, 2),
    advance(offset, 4),
  ];
  const addRow = [
    set(row, wasm.loadInt(get(chosen))),
    set(histogram, wasm.loadInt(add(get(chosen), int(4)))),
    set(pair, wasm.loadFloatPair(add(get(slopes), times(get(row), int(8))))),
    set(bin, add(get(bins), times(get(row), get(rowBytes)))),
    set(offset, get(offsets)),
    wasm.repeatWhileLess(addFeature, get(offset), get(bins)),
    advance(chosen, 8),
  ];
  return wasm.assemble(wasm.repeatWhileLess(addRow, get(chosen), get(chosenEnd)), { parameters: 6, integers: 5 });
}
