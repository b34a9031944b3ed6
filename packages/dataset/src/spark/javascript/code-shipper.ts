import { randomUUID } from "node:crypto";
import type { CapturedBroadcast, JobEvents } from "@tutti/runtime";
import type { HostedCode, HostedDriver, HostedProgram } from "@tutti/runtime/internal";
import { warnOnce } from "@tutti/stdx";
import { serialize } from "node:v8";
import { untilAborted } from "../../base/aborted.ts";
import { QueryScope } from "../../base/queries/query-scope.ts";
import { SharedWork } from "../../frame/session/shared-work.ts";
import { addArtifact, hashOf } from "../artifacts.ts";
import type { OperationOptions } from "../run-operation.ts";
import { BlobWriter, type PackedBlob } from "./blob-writer.ts";
import { findNode, shellCommand, shellWord, type ClusterFacts } from "./find-node.ts";
import type { JarClient, JarResponse } from "./jar-client.ts";
import type { JavaScriptOptions } from "./javascript-options.ts";
import type { Pieces, ShippedStage, StageWiring } from "./protocol.ts";

export interface ShipperParts {
  readonly jar: JarClient;
  readonly driver: HostedDriver;
  readonly options: JavaScriptOptions;
  /** True if the server is on this machine, where compression would take longer than the upload. */
  readonly isNear: boolean;
}

export interface Shipment extends OperationOptions {
  readonly code: HostedCode;
  /** Returns the wiring of each stage of the code. */
  readonly wire: (blobs: BlobWriter) => readonly StageWiring[];
  /** Returns the request that uses the stages. */
  readonly request: (stages: readonly Pieces[]) => object;
  /** Called when Spark reports progress of that request. */
  readonly onTasksEnded?: () => void;
}

/** Brings Node.js, the program, broadcasts and stages to the cluster, each only once. */
export class CodeShipper {
  readonly #parts: ShipperParts;
  readonly #facts: SharedWork<ClusterFacts>;
  readonly #commands: WeakMap<HostedProgram, SharedWork<readonly string[]>> = new WeakMap();
  readonly #broadcasts: WeakMap<CapturedBroadcast, SharedWork<Pieces>> = new WeakMap();
  readonly #forgotten: FinalizationRegistry<Pieces> = new FinalizationRegistry((pieces) => this.#release(pieces));
  /** Clients that share a session do not share processes, because their variables may differ. */
  readonly #clientId: string = randomUUID();

  constructor(parts: ShipperParts) {
    const { jar, driver, options, isNear } = (this.#parts = parts);
    this.#facts = new SharedWork(({ signal }) =>
      findNode({
        ...options,
        jar,
        signal,
        pack: (binary) => driver.packNode(binary, isNear ? 0 : 1),
        upload: (archive) => {
          warnOnce(
            "TUTTI_OPERATION",
            "each session uploads Node.js to Spark, where about 250 MB of it stay on the disks of the driver and of each worker; install Node.js on the executors, and pass nodePath if it is not on their PATH",
          );
          return this.#addArchive("Node.js", archive, signal);
        },
      }),
    );
  }

  facts(signal: AbortSignal | undefined): Promise<ClusterFacts> {
    return this.#facts.result(QueryScope.root(signal));
  }

  /** Uploads all that a process for the code needs, and returns the command that starts one. */
  async commandFor(code: HostedCode, signal: AbortSignal | undefined): Promise<readonly string[]> {
    const { platform, node } = await this.facts(signal);
    const program = await untilAborted(() => code.programFor(platform), signal);
    const work =
      this.#commands.get(program) ??
      new SharedWork(async (own) => {
        const folder = await this.#addArchive("the program", program.archive, own.signal);
        const { heapBytesMax = 1024 ** 3 } = this.#parts.options;
        const mebibytes = Math.floor(heapBytesMax / 1024 ** 2);
        const args = [`--max-old-space-size=${mebibytes}`, ...program.args, String(heapBytesMax), this.#clientId];
        const variables = Object.entries(program.env).map(
          ([name, value = ""]) => `export ${name}=${shellWord(value)}; `,
        );
        // The protocol moves to descriptors 3 and 4, so that the output of functions cannot corrupt it.
        return shellCommand(
          `${variables.join("")}cd ${folder} && exec ${node} ${args.map(shellWord).join(" ")} 3<&0 4>&1 1>&2 </dev/null`,
        );
      });
    this.#commands.set(program, work);
    return await work.result(QueryScope.root(signal));
  }

  /** Sends the stages, and then the request. */
  async ship<Json>({ code, wire, request, signal, onProgress, onTasksEnded }: Shipment): Promise<JarResponse<Json>> {
    const { jar, driver } = this.#parts;
    const blobs = new BlobWriter(() => jar.newId());
    const retained: string[] = [];
    const onUpload = ({ bytesDone, bytesTotal }: JobEvents["uploadProgressed"][0]): void =>
      onProgress?.({ share: 0, rowsDone: 0, rowsTotal: 0, copied: { bytesDone, bytesTotal } });
    driver.events.on("uploadProgressed", onUpload);
    try {
      const wirings = wire(blobs);
      const command = await this.commandFor(code, signal);
      const broadcasts = new Map<string, Pieces>();
      for (const one of code.broadcasts) {
        const pieces = await this.#broadcast(one).result(QueryScope.root(signal));
        broadcasts.set(one.shipment.id, pieces);
        for (const { id } of pieces) retained.push(jar.retain(id));
      }
      const stages = code.stages.map((stage, id) =>
        blobs.add(serialize({ ...(wirings[id] as StageWiring), id, code: stage, broadcasts } satisfies ShippedStage)),
      );
      await this.#store("rows and functions", blobs.take(), signal);
      const json = { ...request(stages), command, blobs: [...blobs.ids, ...retained] };
      return await jar.request<Json>(json, { signal, onProgress: onTasksEnded });
    } finally {
      driver.events.off("uploadProgressed", onUpload);
      for (const id of [...blobs.ids, ...retained]) jar.release(id);
    }
  }

  #broadcast(captured: CapturedBroadcast): SharedWork<Pieces> {
    const work =
      this.#broadcasts.get(captured) ??
      new SharedWork(async ({ signal }) => {
        const blobs = new BlobWriter(() => this.#parts.jar.newId());
        const pieces = blobs.add(serialize(captured.shipment));
        try {
          await this.#store("a broadcast", blobs.take(), signal);
        } catch (thrown) {
          this.#release(pieces);
          throw thrown;
        }
        this.#forgotten.register(captured, pieces, pieces);
        const stop = captured.onRelease(() => {
          stop();
          this.#broadcasts.delete(captured);
          this.#forgotten.unregister(pieces);
          // Jobs that have been waiting for the pieces retain them first.
          setImmediate(() => this.#release(pieces));
        });
        return pieces;
      });
    this.#broadcasts.set(captured, work);
    return work;
  }

  #release(pieces: Pieces): void {
    for (const { id } of pieces) this.#parts.jar.release(id);
  }

  async #store(name: string, blobs: readonly PackedBlob[], signal: AbortSignal | undefined): Promise<void> {
    const bytesTotal = blobs.reduce((sum, { bytes }) => sum + bytes.length, 0);
    let bytesDone = 0;
    for (const { id, bytes } of blobs) {
      await this.#parts.jar.store({ id, bytes }, signal);
      if (blobs.length > 1) this.#report(name, (bytesDone += bytes.length), bytesTotal);
    }
  }

  /** Resolves to the folder into which executors unpack the archive. */
  async #addArchive(name: string, archive: Uint8Array, signal: AbortSignal): Promise<string> {
    const { jar } = this.#parts;
    await jar.untilUploaded(signal);
    const folder = `tutti-${hashOf(archive).slice(0, 16)}`;
    const onSent = (bytesDone: number): void => this.#report(name, bytesDone, archive.length);
    await addArtifact(jar.session, `archives/${folder}.tar.gz#${folder}`, archive, { signal, onSent });
    return folder;
  }

  #report(name: string, bytesDone: number, bytesTotal: number): void {
    this.#parts.driver.events.emit("uploadProgressed", { name, bytesDone, bytesTotal, atMs: performance.now() });
  }
}
