/** Widens literal types: `1` becomes `number`. */
type WidenLiteral<V> = V extends number
  ? number
  : V extends string
    ? string
    : V extends bigint
      ? bigint
      : WidenBoolean<V>;
type WidenBoolean<V> = V extends boolean ? boolean : V;

/**
 * Widens the literals in a value, a tuple or an object. Otherwise `[word, 1] as const` would be a pair whose value can
 * only be 1. Widens one level only, because recursive types have no end. A class with private members stays as it is
 * if one of its methods with parameters takes or returns an instance.
 */
export type Widen<V> = V extends string | number | bigint | boolean
  ? WidenLiteral<V>
  : V extends
        | Date
        | ArrayBufferView
        | ReadonlyMap<unknown, unknown>
        | ReadonlySet<unknown>
        | ((...args: never[]) => unknown)
    ? V
    : ClassTest<V> extends { readonly needsClass: false }
      ? { [N in keyof V]: WidenLiteral<V[N]> }
      : V;

/** Hides the conditions of `NeedsClass` from the compiler's test of variance. They would make `Rdd` invariant. */
interface ClassTest<
  /** @ts-ignore The compiler cannot verify variance through conditional types. */
  out V,
> {
  readonly needsClass: NeedsClass<V>;
}

/** A mapped type has no private members. */
type PublicPart<V> = { [N in keyof V]: V[N] };

/** False if an object with the public members of `V` can replace an instance. Reducers may return such an object. */
type NeedsClass<V> = PublicPart<V> extends V ? false : { [N in keyof V]-?: MethodNeedsClass<V, V[N]> }[keyof V];

type MethodNeedsClass<V, Method> = Method extends (...args: infer Args) => infer Result
  ? OnlyMethodsAccept extends Method
    ? AcceptsOnlyClass<V, Args[number]> | AcceptsOnlyClass<V, Result>
    : false
  : false;

/**
 * A function in a field does not count, because `{ ...instance }` copies it. The compiler compares parameters loosely
 * only for methods, so this function is assignable to a method with parameters, but not to a field.
 */
type OnlyMethodsAccept = (first: never) => never;

type AcceptsOnlyClass<V, Target> = PublicPart<V> extends Target ? false : V extends Target ? true : false;
