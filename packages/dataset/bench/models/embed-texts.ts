// The model of the benchmark `models`. As the program of a thread, this file is the hand-written pool's worker.
import { createRequire } from "node:module";
import { parentPort, workerData } from "node:worker_threads";

type Model = (texts: readonly string[], options: object) => Promise<{ readonly data: Float32Array }>;

const dimensions = 384;
let model: Promise<Model> | undefined;

/** `manifest` is the `package.json` beside which the library is installed. */
export async function embedTexts(manifest: string, texts: readonly string[]): Promise<{ vector: Float32Array }[]> {
  const library = createRequire(manifest)("@huggingface/transformers") as {
    pipeline(...args: unknown[]): Promise<Model>;
  };
  model ??= library.pipeline("feature-extraction", "Xenova/all-MiniLM-L6-v2", {
    dtype: "fp32",
    session_options: { intraOpNumThreads: 1 },
  });
  const { data } = await (await model)(texts, { pooling: "mean", normalize: true });
  return texts.map((_, index) => ({ vector: data.subarray(index * dimensions, (index + 1) * dimensions) }));
}

if (typeof workerData === "string")
  parentPort?.on(
    "message",
    (texts: readonly string[]) =>
      void embedTexts(workerData as string, texts).then((rows) => parentPort?.postMessage(rows)),
  );
