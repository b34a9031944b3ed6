/** An object of `@tutti/coord` that a program may pass as options, because one of its fields is an option. */
interface Lender {
  /** The option that it gives. */
  readonly option: string;
  /** Its other fields. */
  readonly fields: readonly string[];
}

const lenders: readonly Lender[] = [
  // Stat
  {
    option: "version",
    fields: [
      "czxid",
      "mzxid",
      "pzxid",
      "ctime",
      "mtime",
      "cversion",
      "aversion",
      "ephemeralOwner",
      "dataLength",
      "numChildren",
    ],
  },
  // Lease
  { option: "signal", fields: ["path", "fencingToken", "check", "release"] },
  // MultiLease
  { option: "signal", fields: ["leases", "release"] },
  // Tick
  { option: "signal", fields: ["time", "missed", "fencingToken", "check"] },
];

/**
 * True if `name` is a field of a `Stat` or a lease that gives the call one of its options. It goes by the fields,
 * so that a spread copy counts too. An object that lacks one of them is no such object.
 */
export function isLentField(name: string, options: object, names: object): boolean {
  return lenders.some(
    ({ option, fields }) =>
      fields.includes(name) &&
      Object.hasOwn(names, option) &&
      Object.hasOwn(options, option) &&
      fields.every((field) => Object.hasOwn(options, field)),
  );
}
