import { pipeline } from "@huggingface/transformers";
import { perThread } from "@tutti/runtime";

/** Each thread loads the model once, and runs it on one core. */
const model = perThread(
  () =>
    pipeline("feature-extraction", "Xenova/all-MiniLM-L6-v2", {
      dtype: "fp32",
      session_options: { intraOpNumThreads: 1 },
    }),
  (loaded) => loaded.dispose(),
);

export async function embed(text: string): Promise<Float32Array> {
  const { data } = await (await model())(text, { pooling: "mean", normalize: true });
  if (data instanceof Float32Array) return data;
  throw new TypeError("the model must return 32-bit floats");
}
