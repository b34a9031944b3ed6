import { writeFile } from "node:fs/promises";
import { spawn } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { get } from "node:https";
import { connect as connectTls } from "node:tls";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, describe, expect, test } from "vitest";
import { type ClientTls, connect, type Session } from "../../../src/index.ts";
import { type CoordServer, type ServerOptions, startServer } from "../../../src/server/index.ts";
import { subjectNameOf } from "../../../src/server/shared/x500-name.ts";
import { hasOpenssl, makeCertificate, scratchFolder } from "@tutti/testkit";
import { codeOf } from "../../recipes/world.ts";

const closers: (() => Promise<unknown> | void)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

async function start(options: ServerOptions): Promise<CoordServer> {
  const server = await startServer({ ...options });
  closers.push(() => server.close());
  return server;
}

function secureAddressOf({ secureAddress }: CoordServer): string {
  return `${secureAddress?.host}:${secureAddress?.port}`;
}

async function open(target: string, tls?: ClientTls): Promise<Session> {
  const session = await connect(target, { connectTimeoutMs: 1000, backoffMs: 5, ...(tls && { tls }) });
  closers.push(() => session.close());
  return session;
}

const brief = { connectTimeoutMs: 200, backoffMs: 5 };

describe.skipIf(!hasOpenssl)("a server with a TLS port", () => {
  test("identifies clients and the superuser by the subject of their certificates", async () => {
    const own = makeCertificate();
    const ann = makeCertificate("/C=DE/O=Works, Inc/CN=ann");
    const root = makeCertificate("/CN=root");
    const server = await start({ port: 0, tls: { ...own, ca: [ann.cert, root.cert] }, superSubject: "CN=root" });
    const asAnn = await open(secureAddressOf(server), { ca: own.cert, ...ann });
    const subject = String.raw`CN=ann,O=Works\, Inc,C=DE`;
    expect((await asAnn.whoAmI()).map(({ authScheme, user }) => `${authScheme} ${user}`)).toContain(`x509 ${subject}`);
    await asAnn.create("/hers", "x", { acl: [{ perms: 31, scheme: "x509", id: subject }] });
    const plain = await open(server.connectString);
    expect(await codeOf(plain.get("/hers"))).toBe("no-auth");
    const asRoot = await open(secureAddressOf(server), { ca: own.cert, ...root });
    expect(Buffer.from((await asRoot.get("/hers")).data).toString()).toBe("x");
  });

  test("names a client as ZooKeeper does, which shows unknown attributes as numbers", () => {
    const nameOf = (subject: string): string => subjectNameOf(new X509Certificate(makeCertificate(subject).cert).raw);
    // Java's X500Principal.getName() returns these names for the certificates.
    expect(nameOf("/O=Works/CN=ann/emailAddress=ann@works.org")).toBe(
      "1.2.840.113549.1.9.1=#160d616e6e40776f726b732e6f7267,CN=ann,O=Works",
    );
    expect(nameOf('/O=Works/CN=a"b#<')).toBe(String.raw`CN=a\"b\#\<,O=Works`);
  });

  test("keeps its minimum version when certificates are reloaded, and the AdminServer can use HTTPS only", async () => {
    const own = makeCertificate();
    const tls = { ...own, clientAuth: "none", minVersion: "TLSv1.3" } as const;
    const server = await start({ tls, admin: { tls: own } });
    server.reloadTls(own);
    const { host = "", port = 0 } = server.secureAddress ?? {};
    const old = connectTls({ host, port, ca: own.cert, maxVersion: "TLSv1.2" });
    const failure = await new Promise<Error>((resolve) => old.once("error", resolve));
    expect(failure.message).toMatch(/version|alert/i);
    await open(secureAddressOf(server), { ca: own.cert });
    const admin = server.adminAddress ?? server.address;
    const status = await new Promise<number | undefined>((resolve, reject) => {
      get({ ...admin, path: "/commands/ruok", ca: own.cert }, (answer) => {
        answer.resume();
        resolve(answer.statusCode);
      }).once("error", reject);
    });
    expect(status).toBe(200);
    await expect(fetch(`http://${admin.host}:${admin.port}/commands/ruok`)).rejects.toThrow();
  });

  test("requires a trusted client certificate, unless clientAuth allows others", async () => {
    const own = makeCertificate();
    const known = makeCertificate();
    const stranger = makeCertificate();
    const strict = await start({ tls: { ...own, ca: known.cert } });
    expect(await codeOf(connect(secureAddressOf(strict), { ...brief, tls: { ca: own.cert } }))).toBe("timeout");
    expect(await codeOf(connect(secureAddressOf(strict), { ...brief, tls: { ca: own.cert, ...stranger } }))).toBe(
      "timeout",
    );
    expect(await codeOf(connect(secureAddressOf(strict), brief))).toBe("timeout");
    const lenient = await start({ tls: { ...own, ca: known.cert, clientAuth: "want" } });
    const unknown = await open(secureAddressOf(lenient), { ca: own.cert, ...stranger });
    expect((await unknown.whoAmI()).map(({ authScheme }) => authScheme)).not.toContain("x509");
    const open_ = await start({ tls: { ...own, clientAuth: "none" } });
    await open(secureAddressOf(open_), { ca: own.cert });
  });

  test("uses new certificates for new connections and keeps the existing ones", async () => {
    const first = makeCertificate();
    const second = makeCertificate();
    const server = await start({ tls: { ...first, clientAuth: "none", isOnly: true } });
    expect(server.address).toEqual(server.secureAddress);
    const early = await open(secureAddressOf(server), { ca: first.cert });
    expect(() => server.reloadTls({ cert: "nonsense", key: second.key })).toThrow("invalid-options");
    await open(secureAddressOf(server), { ca: first.cert });
    server.reloadTls(second);
    await open(secureAddressOf(server), { ca: second.cert });
    expect(await codeOf(connect(secureAddressOf(server), { ...brief, tls: { ca: first.cert } }))).toBe("timeout");
    await early.create("/still-here");
  });

  test("does not start with unusable certificates", async () => {
    const own = makeCertificate();
    const other = makeCertificate();
    expect(await codeOf(startServer({ tls: { cert: own.cert } }))).toBe("invalid-options");
    expect(await codeOf(startServer({ tls: { cert: own.cert, key: other.key } }))).toBe("invalid-options");
    const plain = await start({});
    expect(() => plain.reloadTls(own)).toThrow("without tls");
  });

  test("is configured by zoo.cfg, and reloads its files when they change", async () => {
    const directory = scratchFolder();
    const first = makeCertificate();
    const second = makeCertificate();
    const mine = makeCertificate();
    const store = join(directory, "server.pem");
    await writeFile(store, first.key + first.cert);
    await writeFile(join(directory, "clients.pem"), mine.cert);
    const lines = ["tickTime=100", `dataDir=${directory}`, "secureClientPort=0", "secureClientPortAddress=127.0.0.1"];
    lines.push("ssl.keyStore.location=server.pem", "ssl.trustStore.location=clients.pem", "ssl.clientAuth=need");
    await writeFile(join(directory, "zoo.cfg"), lines.join("\n"));
    const main = fileURLToPath(new URL("../../../src/cli/main.ts", import.meta.url));
    const child = spawn(
      process.execPath,
      ["--conditions=@tutti/source", main, "serve", "--config", join(directory, "zoo.cfg")],
      { stdio: ["ignore", "ignore", "pipe"] },
    );
    closers.push(() => void child.kill("SIGKILL"));
    let text = "";
    const says = (what: RegExp): Promise<string> =>
      new Promise((resolve, reject) => {
        const check = (): void => {
          const found = what.exec(text);
          if (found !== null) resolve(found[1] ?? "");
        };
        child.stderr.on("data", check);
        child.once("exit", () => reject(new Error(text)));
        check();
      });
    child.stderr.setEncoding("utf8").on("data", (more: string) => (text += more));
    const address = await says(/serving TLS on (\S+)/);
    await open(address, { ca: first.cert, ...mine });
    await writeFile(store, second.key + second.cert);
    await says(/certificates reloaded()/);
    await open(address, { ca: second.cert, ...mine });
  });
});
