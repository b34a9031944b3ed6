// Only the inspector can tell which place of a program has created a function, and it takes longer than a short call.
// The text does not tell: the same text may stand in a sloppy file, or beside another `Math`. But if `submit` is called
// from a place at which its first argument is written out, the function is the one written there, and a frame of the
// stack shows that place.
import type { AnyFunction } from "../core/job.ts";
import { threadReader } from "../shipping/closure/capture/function-reader.ts";

interface CallPlace {
  readonly file: string;
  /** Tells versions of a file apart. */
  readonly hash: string;
  /** Offset in the text of the file. */
  readonly position: number;
}

interface Entry<Code> extends CallPlace {
  /** undefined: the function is not written out at this place. */
  code: Code | undefined;
}

const textsMax = 1_000;

/** The captured forms of functions that are written out in a call of `submit`, and that are the same each time. */
export class InlineFunctions<Code> {
  readonly #byText = new Map<string, Entry<Code>[]>();

  /**
   * Returns the form of an earlier function from the same place. `submit` must be on the stack, with `fn` as its first
   * argument.
   */
  get(fn: AnyFunction, submit: AnyFunction): Code | undefined {
    const entries = this.#byText.get(Function.prototype.toString.call(fn));
    return entries && entryAt(entries, callerOf(submit))?.code;
  }

  set(fn: AnyFunction, submit: AnyFunction, code: Code): void {
    const place = callerOf(submit);
    if (place === undefined) return;
    const text = Function.prototype.toString.call(fn);
    const entries = this.#byText.get(text) ?? [];
    const known = entryAt(entries, place);
    if (known !== undefined) return void (known.code &&= code);
    if (this.#byText.size >= textsMax) this.#byText.clear();
    const source = threadReader().sourceAround(fn, place.file) ?? "";
    entries.push({ ...place, code: isFirstArgument(text, source, place.position) ? code : undefined });
    this.#byText.set(text, entries);
  }
}

function entryAt<Code>(entries: readonly Entry<Code>[], place: CallPlace | undefined): Entry<Code> | undefined {
  return entries.find(
    ({ file, hash, position }) => position === place?.position && hash === place.hash && file === place.file,
  );
}

/** V8 gives a call the position of its function's name, or else of its parenthesis. */
function isFirstArgument(text: string, source: string, position: number): boolean {
  const start = position + (/^[\w$]*\s*\(\s*/.exec(source.slice(position))?.[0].length ?? NaN);
  return start > 0 && source.startsWith(text, start) && /^\s*[,)]/.test(source.slice(start + text.length));
}

function placeOfFirst(_: Error, [frame]: readonly NodeJS.CallSite[]): CallPlace | undefined {
  const file = frame?.getFileName();
  return file ? { file, hash: frame!.getScriptHash(), position: frame!.getPosition() } : undefined;
}

/** undefined: the engine or the program does not allow a look at the stack. */
function callerOf(callee: AnyFunction): CallPlace | undefined {
  const { stackTraceLimit } = Error;
  const prepare: unknown = Reflect.get(Error, "prepareStackTrace");
  const holder: { stack?: CallPlace | string } = {};
  try {
    Reflect.set(Error, "prepareStackTrace", placeOfFirst);
    Reflect.set(Error, "stackTraceLimit", 1);
    Error.captureStackTrace(holder, callee);
    return typeof holder.stack === "object" ? holder.stack : undefined;
  } catch {
    return undefined;
  } finally {
    Reflect.set(Error, "prepareStackTrace", prepare);
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  }
}
