import { checkConcurrentWrites, type Entry } from "../interop/concurrent-writes.ts";
import { connectPeer, type PostgresTrial } from "./postgres-trial.ts";

const stateSql = "SELECT coalesce(jsonb_agg(ARRAY[id, amount] ORDER BY id), '[]') FROM ledger";

export async function checkConcurrency(trial: PostgresTrial): Promise<void> {
  const { check, psql, seed, url, password } = trial;
  await check("concurrent writes with kills have a serial order", async () => {
    // The trigger runs at the end of each transaction, and its lock lasts until the commit. So it records the committed states in order.
    psql(`CREATE TABLE ledger (id int PRIMARY KEY, amount int); CREATE TABLE states (n serial, writer xid8 UNIQUE, state jsonb);
      CREATE FUNCTION record_state() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_advisory_xact_lock(1);
        INSERT INTO states (writer, state) VALUES (pg_current_xact_id(), (${stateSql})) ON CONFLICT DO NOTHING; RETURN NULL; END $$;
      CREATE CONSTRAINT TRIGGER recorded AFTER INSERT OR UPDATE OR DELETE ON ledger INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION record_state()`);
    await using peer = await connectPeer(trial);
    await checkConcurrentWrites({
      seed,
      writerArguments: [url, password, "ledger"],
      kinds: ["append", "append", "overwrite", "rewrite", "rewrite", "upsert", "upsert"],
      peerKinds: ["append", "append", "add", "add", "overwrite", "compact"],
      async runOnPeer({ kind, rows }) {
        const insert = `INSERT INTO ledger VALUES (${rows.join("), (")}) ON CONFLICT (id) DO UPDATE SET amount = ledger.amount + excluded.amount`;
        await peer.query(
          kind === "compact" ? "VACUUM FULL ledger" : kind === "overwrite" ? `TRUNCATE ledger; ${insert}` : insert,
        );
        return "acknowledged";
      },
      history: async () =>
        psql(`SELECT state FROM states ORDER BY n; ${stateSql}`).map((line) => JSON.parse(line) as Entry[]),
    });
  });
}
