import type { VertexId } from "./vertex-id.ts";

/** An edge with the values of its vertices. */
export interface Triplet<K extends VertexId, V, E> {
  /** Id of the source vertex. */
  readonly source: K;
  /** Id of the target vertex. */
  readonly target: K;
  /** The value of the edge. */
  readonly value: E;
  /** Value of the source vertex. */
  readonly sourceValue: V;
  /** Value of the target vertex. */
  readonly targetValue: V;
}

/** Sends messages to the vertices of an edge. */
export interface Mailbox<M> {
  /** Sends a message to the source vertex. */
  readonly toSource: (message: M) => void;
  /** Sends a message to the target vertex. */
  readonly toTarget: (message: M) => void;
}

/** Sends any number of messages for an edge. */
export type SendFunction<K extends VertexId, V, E, M> = (edge: Triplet<K, V, E>, mailbox: Mailbox<M>) => void;

/** Combines two messages to the same vertex. It must be associative and commutative. */
export type MergeFunction<M> = (left: M, right: M) => M;
