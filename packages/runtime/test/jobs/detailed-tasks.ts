import { withDetails } from "@tutti/stdx";

export function denied(): never {
  const cause = withDetails(new Error("no right"), { kind: "denied", by: "bucket" });
  throw withDetails(new TypeError("cannot list", { cause }), { kind: "no-topic", topic: "orders" });
}
