import { describeTemporal, temporalSamples } from "@tutti/testkit";
import { expect, test } from "vitest";
import { decodeValue, encodeValue } from "../../src/typed/value-bytes.ts";

/** This is a stored format, so never change it. */
const sample = JSON.stringify([
  1,
  ["Array"],
  8,
  ["Temporal.Instant", "1969-12-31T23:59:59.123456789Z"],
  ["Temporal.PlainDate", "2024-02-29[u-ca=hebrew]"],
  ["Temporal.PlainDateTime", "2024-03-10T02:30:00"],
  ["Temporal.PlainTime", "08:15:00.000000001"],
  ["Temporal.PlainYearMonth", "2024-02"],
  ["Temporal.PlainMonthDay", "02-29"],
  ["Temporal.ZonedDateTime", "1730615400000000000 America/New_York iso8601"],
  ["Temporal.Duration", "0 0 0 -1 0 0 0 -1500 0 0"],
]);

test("stored values of Temporal open, and get the same bytes again, which the hashes of outcomes cover", () => {
  const values = decodeValue(Buffer.from(sample)) as object[];
  expect(values.map(describeTemporal)).toEqual(temporalSamples().map(describeTemporal));
  expect(Buffer.from(encodeValue(values)).toString()).toBe(sample);
});
