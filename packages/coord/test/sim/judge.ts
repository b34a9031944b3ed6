import { checkSessionOrder, type Model, type SessionReply } from "@tutti/consensus/check";
import { assert } from "@tutti/stdx";
import type { CoordMachine } from "../../src/core/coord-machine.ts";
import type { Txn } from "../../src/core/transactions/txn.ts";
import { statOf } from "../../src/core/tree/znode.ts";
import type { Request } from "../../src/protocol/requests.ts";
import { judgeRead, type ReadRequest } from "./judge-read.ts";
import { judgeWriteBody, type ReplyBody, shown } from "./judge-write.ts";
import {
  type ModelChange,
  modelStat,
  type ModelOutcome,
  type ModelSession,
  type ModelWrite,
  ok,
  textOf,
  TreeModel,
} from "./tree-model.ts";

/** A request of a client. */
export interface Asked {
  readonly sessionId: bigint;
  readonly xid: number;
  /** The server that it was sent to. */
  readonly serverId: number;
  readonly request: Request;
  readonly calledAt: number;
  /** The connection on which the request was sent. */
  readonly connection: { readonly isLeft: boolean; readonly number: number };
}

/** A server's reply to a request. */
export interface Answered {
  readonly zxid: bigint;
  readonly err: number;
  /** undefined for errors. */
  readonly body: ReplyBody | undefined;
  readonly returnedAt: number;
}

interface AppliedTxn {
  readonly txn: Txn;
  readonly asked: Asked | undefined;
  readonly outcome: ModelOutcome;
}

/** Replies are compared with the model when they arrive, so this model accepts all outputs. */
const anyOutput: Model<undefined, unknown, unknown> = {
  name: "any output",
  initial: undefined,
  step: () => ({ next: undefined }),
  identify: () => "",
};

/**
 * Compares what servers apply and what clients receive with a model. The log determines the order of the transactions.
 * The effect of each one follows from its request alone.
 */
export class Judge {
  readonly tree = new TreeModel();
  readonly counts = { txns: 0, writes: 0, reads: 0, refused: 0, expired: 0, multis: 0, restores: 0 };
  readonly #asked = new Map<string, Asked>();
  readonly #appliedTxns = new Map<bigint, AppliedTxn>();
  readonly #order: bigint[] = [];
  /** Index in `#order` by zxid. */
  readonly #indexes = new Map<bigint, number>();
  readonly #replies: SessionReply<unknown, unknown>[] = [];
  /** xid of the latest successful request, by session. */
  readonly #newest = new Map<bigint, number>();
  readonly #reportedExpired = new Set<bigint>();
  readonly #silent = new Set<bigint>();

  /** Called when the servers expire a session. */
  onExpired: (sessionId: bigint) => void = () => undefined;
  #connectionCount = 0;

  nextConnection(): number {
    this.#connectionCount += 1;
    return this.#connectionCount;
  }

  asked(asked: Asked): void {
    this.#asked.set(`${asked.sessionId} ${asked.xid}`, asked);
  }

  /** Records a transaction that a server applies. All other servers must apply the same one at this zxid. */
  applied(serverId: number, txn: Txn): void {
    const known = this.#appliedTxns.get(txn.zxid);
    if (known !== undefined) {
      const isSame = known.txn.sessionId === txn.sessionId && known.txn.xid === txn.xid;
      assert(isSame, `server ${serverId} applies the same transaction at ${shown(txn.zxid)} as the others`);
      return;
    }
    assert(txn.zxid > this.tree.zxid, `server ${serverId} applies ${shown(txn.zxid)} in order`);
    this.counts.txns += 1;
    const asked = txn.xid === 0 ? undefined : this.#askedFor(txn);
    const outcome = asked === undefined ? this.#perform(txn) : this.#performAsked(txn, asked);
    this.#appliedTxns.set(txn.zxid, { txn, asked, outcome });
    this.#indexes.set(txn.zxid, this.#order.length);
    this.#order.push(txn.zxid);
  }

  #askedFor({ sessionId, xid, zxid }: Txn): Asked {
    const asked = this.#asked.get(`${sessionId} ${xid}`);
    assert(asked !== undefined, `the transaction at ${shown(zxid)} belongs to a request: ${sessionId} ${xid}`);
    return asked;
  }

  #performAsked(txn: Txn, asked: Asked): ModelOutcome {
    const { zxid, timeMs, sessionId, body } = txn;
    const request = asked.request as ModelWrite;
    const outcome = this.tree.perform(request, { zxid, timeMs, sessionId, serverId: asked.serverId });
    const err = body.type === "error" ? body.err : 0;
    const at = `${request.type} of ${sessionId}/${asked.xid} at ${shown(zxid)}`;
    assert(outcome.errs.includes(err), `${at} returns ${outcome.errs.join(" or ")}, not ${err}`);
    const isRefused = err !== 0 || outcome.results?.some(({ errs }) => errs !== ok) === true;
    // A renewed session closes the old one on a new connection, whose xids begin again. The tree rejects a second close.
    if (!isRefused && request.type !== "closeSession") {
      const newest = this.#newest.get(sessionId) ?? 0;
      assert(asked.xid > newest, `${at} is applied once and in the order of its session, not after ${newest}`);
      this.#newest.set(sessionId, asked.xid);
    }
    if (request.type === "closeSession" && body.type === "closeSession") return inOrderOf(body.paths, outcome, at);
    if (request.type === "multi") this.counts.multis += 1;
    return outcome;
  }

  /** Applies a request that the servers make themselves. */
  #perform({ zxid, sessionId, body }: Txn): ModelOutcome {
    const { tree } = this;
    const at = `${body.type} of ${sessionId} at ${shown(zxid)}`;
    const nothing: ModelOutcome = { errs: [0], changes: [] };
    switch (body.type) {
      case "createSession":
      case "attachSession": {
        const session = tree.sessions.get(sessionId);
        const password = textOf(body.password);
        if (body.type === "createSession") {
          assert(!tree.knew(sessionId), `${at}: the id of a new session is unique`);
        } else assert(session?.password === password, `${at}: a session is attached with its password`);
        tree.setSession(sessionId, { timeoutMs: body.timeoutMs, password, serverId: body.serverId }, zxid);
        break;
      }
      case "closeSession": {
        assert(tree.sessions.has(sessionId), `${at}: a session ends once`);
        assert(this.#silent.has(sessionId), `${at}: the servers expire only silent sessions`);
        this.counts.expired += 1;
        this.onExpired(sessionId);
        return inOrderOf(body.paths, { errs: [0], changes: tree.close(sessionId, zxid) }, at);
      }
      case "delete": {
        const changes = tree.reap(body.path, zxid);
        assert(
          sessionId === 0n && changes !== undefined,
          `${at}: the reaper removes only empty containers, not ${body.path}`,
        );
        return { errs: [0], changes };
      }
      case "error":
        break;
      default:
        assert(false, `${at}: servers do not make this request`);
    }
    tree.reach(zxid);
    return nothing;
  }

  /** Returns the changes after one zxid up to another, in order. */
  *changesBetween(after: bigint, upTo: bigint): Generator<{ zxid: bigint; changes: readonly ModelChange[] }> {
    let index = this.#indexes.get(after);
    index = index === undefined ? this.#order.findIndex((zxid) => zxid > after) : index + 1;
    for (; index >= 0 && index < this.#order.length; index += 1) {
      const zxid = this.#order[index] ?? 0n;
      if (zxid > upTo) return;
      yield { zxid, changes: this.#appliedTxns.get(zxid)?.outcome.changes ?? [] };
    }
  }

  answered(asked: Asked, answered: Answered): void {
    const { request, sessionId, calledAt } = asked;
    const { zxid, err, body, returnedAt } = answered;
    const at = `${request.type} of ${sessionId}/${asked.xid}, answered at ${shown(zxid)}`;
    assert(zxid <= this.tree.zxid, `${at}: the zxid of a reply is in the log`);
    const appliedTxn = this.#appliedTxns.get(zxid);
    const kind = request.type === "sync" ? "sync" : isWrite(request) ? "write" : "read";
    const isExpired = err === -112 && kind !== "write";
    if (isExpired) this.#reportedExpired.add(sessionId);
    else if (kind === "write") {
      assert(appliedTxn?.asked === asked, `${at}: the transaction at this zxid belongs to the request`);
      assert(
        appliedTxn.outcome.errs.includes(err),
        `${at}: returns ${appliedTxn.outcome.errs.join(" or ")}, not ${err}`,
      );
      judgeWriteBody(request as ModelWrite, { outcome: appliedTxn.outcome, body, err, at });
    } else if (kind === "read") judgeRead(request as ReadRequest, { tree: this.tree, zxid, sessionId, err, body, at });
    this.counts[kind === "write" ? "writes" : "reads"] += 1;
    if (err !== 0) this.counts.refused += 1;
    if (isExpired) return;
    // Late replies on an old connection have their own order.
    const { isLeft, number } = asked.connection;
    const session = isLeft ? `${sessionId} over ${number}` : String(sessionId);
    this.#replies.push({ session, kind, zxid, calledAt, returnedAt, input: at, output: err });
  }

  /** Records that a leader expires a silent session. */
  silent(sessionId: bigint): void {
    this.#silent.add(sessionId);
  }

  /** Records that the owner of a session was told that it has expired. */
  reportedExpired(sessionId: bigint): void {
    this.#reportedExpired.add(sessionId);
  }

  /** Checks that the tree and the sessions of a server match its last transaction. */
  holds(serverId: number, { tree, sessions, lastZxid }: CoordMachine): void {
    const at = `server ${serverId} at ${shown(lastZxid)}`;
    let count = 0;
    for (const path of this.tree.paths) {
      const expected = this.tree.get(path, lastZxid);
      const node = tree.get(path);
      assert(
        (node === undefined) === (expected === undefined),
        `${at} agrees with the others about the existence of ${path}`,
      );
      if (node === undefined || expected === undefined) continue;
      count += 1;
      if (path === "/") continue;
      const stat = shown(statOf(node));
      assert(stat === shown(modelStat(expected)), `${at} holds ${path} as ${shown(modelStat(expected))}, not ${stat}`);
      assert(textOf(node.data) === expected.data, `${at} holds the data of ${path}`);
      const children = tree.childNamesOf(node).toSorted().join(" ");
      assert(children === [...expected.children].toSorted().join(" "), `${at} holds the children of ${path}`);
      if (node.kind.kind !== "ephemeral") continue;
      const { sessionId } = node.kind;
      assert(tree.ephemeralsOf(sessionId).has(path), `${at} lists ${path} as an ephemeral of ${sessionId}`);
      assert(sessions.get(sessionId) !== undefined, `${at}: the session of ${path} exists`);
    }
    const others = [...tree.entries()].filter(([path]) => !path.startsWith("/zookeeper")).length;
    assert(others === count, `${at} has no unknown nodes`);
    const own = [...sessions.all].map(([id, { password, ...rest }]) =>
      sessionText(id, { ...rest, password: textOf(password) }),
    );
    const known = [...this.tree.sessionsAt(lastZxid)].map(([id, session]) => sessionText(id, session));
    assert(
      own.toSorted().join() === known.toSorted().join(),
      `${at} has the sessions ${known.join()}, not ${own.join()}`,
    );
  }

  /** Checks everything that is known only at the end. */
  finish(): void {
    const [violation] = checkSessionOrder(anyOutput, this.#replies);
    if (violation !== undefined) {
      const { rule, reason, reply } = violation;
      assert(false, `${rule}: ${String(reply.input)}: ${reason}`);
    }
    for (const sessionId of this.#reportedExpired) {
      assert(!this.tree.sessions.has(sessionId), `session ${sessionId} has ended, because its owner was told so`);
    }
  }
}

function isWrite({ type }: Request): boolean {
  return ["create", "create2", "createContainer", "delete", "setData", "multi", "closeSession"].includes(type);
}

/** The leader chooses the order in which a session's ephemerals are deleted, and all servers use it. */
function inOrderOf(paths: readonly string[], outcome: ModelOutcome, at: string): ModelOutcome {
  const expected = outcome.changes.map(({ path }) => path).toSorted();
  assert([...paths].toSorted().join() === expected.join(), `${at} deletes ${expected.join()}, not ${paths.join()}`);
  return { ...outcome, changes: paths.map((path) => ({ kind: "deleted", path })) };
}

function sessionText(id: bigint, { timeoutMs, serverId, password }: ModelSession): string {
  return `${id} of ${timeoutMs} ms at ${serverId} by ${Buffer.from(password, "latin1").toString("hex")}`;
}
