import path from "node:path";
import type { Logger } from "@tutti/coord";
import { z } from "zod";

const port = z.coerce.number<string>().int().min(1).max(65_535);
const directory = z.string().transform((name) => path.resolve(name));

const parsed = z
  .object({
    SHOP_ID: z.coerce.number().int().positive(),
    SHOP_HOST: z.string().default("127.0.0.1"),
    SHOP_PORT: port,
    SHOP_MEMBERS: z
      .string()
      .transform((list) => list.split(",").map((member) => member.trim().split(":")))
      .pipe(z.array(z.tuple([z.string(), port, port, port])))
      .default([]),
    SHOP_SECRET: z.string().optional(),
    SHOP_KAFKA_PASSWORD: z.string().optional(),
    SHOP_DATA: directory.prefault("data"),
    SHOP_LAKE: directory.refine(
      (name) => !name.includes("`"),
      "must have no backtick, because it becomes a name in SQL",
    ),
    SHOP_REPORT_MS: z.coerce.number().positive().default(60_000),
    SHOP_RETENTION: z
      .string()
      .regex(/^\d+ (minute|hour|day)s?$/)
      .default("1 hour"),
    ZOOKEEPER: z.string().optional(),
    KAFKA_BROKERS: z.string().optional(),
    SPARK_REMOTE: z.string().optional(),
  })
  .refine(
    (all) => all.SHOP_ID <= all.SHOP_MEMBERS.length || (all.ZOOKEEPER && all.KAFKA_BROKERS),
    "SHOP_ID must be a position in SHOP_MEMBERS",
  )
  .safeParse(Object.fromEntries(Object.entries(process.env).filter(([, value]) => value !== "")));
if (!parsed.success) {
  console.error(z.prettifyError(parsed.error));
  process.exit(2);
}

/** The README describes the variables. */
export const settings = parsed.data;

export function loggerOf(part: string): Logger {
  const log = (level: string) => (message: string) =>
    console.error(`${new Date().toISOString()} ${level} ${part} ${settings.SHOP_ID}: ${message}`);
  return { debug() {}, info: log("info"), warn: log("warn"), error: log("error") };
}

export const logger: Logger = loggerOf("shop");
