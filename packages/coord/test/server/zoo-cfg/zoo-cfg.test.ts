import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { describe, expect, test } from "vitest";
import { readConfig } from "../../../src/cli/read-config.ts";
import { parseZooCfg } from "../../../src/server/zoo-cfg/zoo-cfg.ts";

const minimal = "dataDir=/d\nclientPort=2181\n";

describe("a zoo.cfg", () => {
  test("of ZooKeeper's documentation is supported completely", () => {
    const config = parseZooCfg(
      [
        "# The number of milliseconds of each tick",
        "tickTime=2000",
        "initLimit=10",
        "syncLimit=5",
        "dataDir=/var/lib/zookeeper",
        "clientPort=2181",
        "maxClientCnxns=60",
        "autopurge.snapRetainCount=3",
        "autopurge.purgeInterval=1",
        "server.1=zoo1:2888:3888",
        "server.2=[2001:db8::1]:2888:3888:participant;2182",
        "server.3=zoo3:2888:3888:observer;0.0.0.0:2183",
      ].join("\n"),
    );
    expect(config.ignored).toEqual([]);
    expect(config.options).toMatchObject({
      tickTimeMs: 2000,
      port: 2181,
      connectionsPerAddressMax: 60,
    });
    const ports = { port: 2888, electionPort: 3888 };
    const none = { clientHost: undefined, clientPort: undefined };
    expect([...config.servers.values()]).toEqual([
      { id: 1, host: "zoo1", ...ports, isObserver: false, ...none },
      { id: 2, host: "2001:db8::1", ...ports, isObserver: false, clientHost: undefined, clientPort: 2182 },
      { id: 3, host: "zoo3", ...ports, isObserver: true, clientHost: "0.0.0.0", clientPort: 2183 },
    ]);
  });

  test("gives the limits between servers in ticks", () => {
    const { options, unused } = parseZooCfg(`${minimal}initLimit=10\nsyncLimit=5\ntickTime=500\nserver.1=a:1:2\n`);
    expect(options).toMatchObject({ joinTimeoutMs: 5000, silenceMs: 2500 });
    expect(unused).toEqual([]);
  });

  test.each([
    "syncLimit=5",
    "autopurge.purgeInterval=1",
    "tcpKeepAlive=true",
    "ssl.keyStore.location=/k",
    "ssl.quorum.clientAuth=need",
    "admin.serverAddress=127.0.0.1",
    "enforce.auth.schemes=sasl",
    "metricsProvider.className=com.example.Own",
    "4lw.commands.whitelist=ruok,hash",
  ])("names %s as without effect if nothing uses it", (line) => {
    expect(parseZooCfg(`${minimal}${line}\n`).unused.map((text) => text.split(" ")[0])).toEqual([line.split("=")[0]]);
  });

  test("is overridden by ZooKeeper's system properties", () => {
    const config = parseZooCfg(`${minimal}snapCount=5\n`, {
      "zookeeper.snapCount": "7",
      "jute.maxbuffer": "1000",
      "zookeeper.extendedTypesEnabled": "true",
    });
    expect(config.options).toMatchObject({ snapshotTxns: 7, frameBytesMax: 1000, extendedTypesEnabled: true });
  });

  test("may have a hexadecimal number", () => {
    expect(parseZooCfg(`${minimal}jute.maxbuffer=0xfffff\n`).options.frameBytesMax).toBe(1_048_575);
  });

  test("may have other settings of ZooKeeper, which are reported as ignored", () => {
    const { ignored } = parseZooCfg(`${minimal}authProvider.1=x\npreAllocSize=1\n`, { "zookeeper.log.dir": "logs" });
    expect(ignored).toEqual(["authProvider.1", "preAllocSize", "log.dir"]);
  });

  test.each([
    ["enforce.auth.enable=true", "(did you mean enforce.auth.enabled?)"],
    ["datadir=/data", "(did you mean dataDir?)"],
    ["zookeeper.sslQuorum=true", "(did you mean sslQuorum?)"],
    ["ssl.clientauth=need", "(did you mean ssl.clientAuth?)"],
    ["snapSizeLimitInKb=4GB", "must be an integer, got 4GB"],
    ["tickTime=2000 # ms", "tickTime must be an integer, got 2000 # ms"],
    ["foo=bar", "foo is no setting of ZooKeeper or Tutti"],
    ["sessionRequireClientSASLAuth=yes", "must be true or false, got yes"],
  ])("must not have the mistake %s", (line, message) => {
    expect(() => parseZooCfg(`${minimal}${line}\n`)).toThrow(message);
  });

  test("may name the Java classes whose work Tutti does anyway", () => {
    const lines = [
      "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
      "authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
      "authProvider.2=com.example.Own",
    ];
    expect(parseZooCfg(`${minimal}${lines.join("\n")}\n`).ignored).toEqual(["authProvider.2"]);
  });

  test("may ask for local sessions. They are global, which promises clients more", () => {
    expect(parseZooCfg(`${minimal}localSessionsEnabled=true\n`).ignored).toEqual(["localSessionsEnabled"]);
  });

  for (const line of [
    "forceSync=no",
    "group.1=1:2",
    "weight.1=3",
    "quorum.auth.enableSasl=true",
    "sslQuorum=true",
    "secureClientPort=2182",
  ]) {
    test(`is rejected with ${line}, which would change guarantees`, () => {
      expect(() => parseZooCfg(`${minimal}${line}\n`)).toThrow(line.split("=")[0]);
    });
  }

  test("is rejected with all its errors at once", () => {
    const broken = (): unknown => parseZooCfg("server.1=nowhere\nforceSync=no\n");
    expect(broken).toThrow(/server\.1 must be .*got nowhere.*forceSync.*dataDir is required/);
  });
});

test("ZK_SYSTEM_PROPERTIES has the system properties of ZooKeeper, also those without its prefix", async () => {
  const directory = scratchFolder();
  const file = join(directory, "zoo.cfg");
  await writeFile(file, `dataDir=${directory}\n`);
  const properties = ["znode.container.checkIntervalMs=7", "zookeeper.snapCount=9", "java.io.tmpdir=/elsewhere"];
  const { options, ignored } = await readConfig(file, { ZK_SYSTEM_PROPERTIES: properties.join("\n") });
  expect(options).toMatchObject({ reapIntervalMs: 7, snapshotTxns: 9 });
  expect(ignored).toEqual([]);
});

test("snapSizeLimitInKb is in kilobytes, and 0 or less means no limit", () => {
  const bytesOf = (value: string): number | undefined =>
    parseZooCfg(`${minimal}snapSizeLimitInKb=${value}\n`).options.snapshotBytes;
  expect(bytesOf("4096")).toBe(4 * 1024 * 1024);
  expect(bytesOf("0")).toBe(Number.MAX_SAFE_INTEGER);
});

describe("a zoo.cfg is read as ZooKeeper reads it", () => {
  const optionsOf = (lines: string): unknown => parseZooCfg(`${minimal}${lines}\n`).options;

  test("with the escapes and continued lines of Java's properties", () => {
    const { options } = parseZooCfg("dataDir=C\\:\\\\zoo\\u00e9\nclientPort : 21\\\n  81\n");
    expect(options).toMatchObject({ dataDir: "C:\\zoo\u00e9", port: 2181 });
  });

  test("with ZooKeeper's default of 3 s for a tick", () => {
    expect(optionsOf("")).toMatchObject({ tickTimeMs: 3000 });
  });

  test("with an observer in capitals, and throttle keys by their real names", () => {
    expect(parseZooCfg(`${minimal}server.1=a:1:2:OBSERVER\n`).servers.get(1)?.isObserver).toBe(true);
    const throttle = "connection_throttle_tokens=10\nconnection_throttle_fill_time=5\nconnection_throttle_fill_count=2";
    const expected = { tokensMax: 10, fillIntervalMs: 5, fillCount: 2 };
    expect(optionsOf(throttle)).toMatchObject({ connectionThrottle: expected });
  });

  test("without a port for the default metrics provider", () => {
    const named = (name: string): unknown =>
      optionsOf(`metricsProvider.className=org.apache.zookeeper.metrics.${name}`);
    expect(named("impl.DefaultMetricsProvider")).not.toHaveProperty("metrics");
    expect(named("prometheus.PrometheusMetricsProvider")).toHaveProperty("metrics.port", 7000);
  });
});

describe("a setting that protects", () => {
  const secure = `${minimal}secureClientPort=2182\nssl.keyStore.location=/k\n`;

  test("is honoured: required authentication, digests, TLS versions, ciphers and revoked certificates", () => {
    const { options, secure: tls } = parseZooCfg(
      [
        secure,
        "enforce.auth.enabled=true",
        "enforce.auth.schemes=sasl, x509",
        "DigestAuthenticationProvider.digestAlg=SHA3-256",
        "ensembleAuthName=blue,green",
        "ssl.enabledProtocols=TLSv1.2,TLSv1.3",
        "ssl.ciphersuites=TLS_AES_256_GCM_SHA384,TLS_AES_128_GCM_SHA256",
        "ssl.crl=true",
        "tutti.crlFile=/revoked.pem",
      ].join("\n"),
    );
    expect(options).toMatchObject({
      requiredSchemes: ["sasl", "x509"],
      digestAlgorithm: "sha3-256",
      ensembleNames: ["blue", "green"],
    });
    expect(tls).toMatchObject({
      policy: {
        minVersion: "TLSv1.2",
        maxVersion: "TLSv1.3",
        ciphers: "TLS_AES_256_GCM_SHA384:TLS_AES_128_GCM_SHA256",
      },
      crl: "/revoked.pem",
    });
  });

  for (const line of ["ssl.ocsp=true", "ssl.crl=true", "ssl.enabledProtocols=TLSv1.1,TLSv1.3"]) {
    test(`is refused where Node.js cannot honour it: ${line}`, () => {
      expect(() => parseZooCfg(`${secure}${line}\n`)).toThrow(line.split("=")[0]);
    });
  }
});
