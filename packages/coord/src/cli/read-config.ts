import { access, readFile } from "node:fs/promises";
import { dirname, isAbsolute, join } from "node:path";
import type { TransportTls } from "@tutti/consensus";
import type { EnsembleTarget } from "@tutti/consensus/internal";
import { readTextSecret } from "@tutti/stdx/server";
import { parseJaasUsers } from "./jaas.ts";
import { CoordError } from "../coord-error.ts";
import type { EnsembleConfig } from "../core/tree/ensemble-config.ts";
import { locateConfiguredData } from "../server/state/locate-data.ts";
import type { MemberOptions } from "../server/start/start-member.ts";
import type { ServerOptions } from "../server/shared/server-options.ts";
import type { ServerCertificates, ServerTls } from "../server/shared/server-tls.ts";
import { parseZooCfg, type ZooCfg } from "../server/zoo-cfg/zoo-cfg.ts";
import type { SecurePart, TlsFiles } from "../server/zoo-cfg/zoo-cfg-tls.ts";
import { chooseHosts } from "./choose-hosts.ts";

/** A server's configuration from `zoo.cfg` and the environment. */
export type Configured =
  | (ConfiguredBase & { readonly kind: "alone"; readonly options: ServerOptions })
  | (ConfiguredBase & { readonly kind: "member"; readonly options: MemberOptions; readonly servers: EnsembleConfig });

interface ConfiguredBase {
  /** Settings that have no effect in Tutti. */
  readonly ignored: readonly string[];
  /** Known settings that have no effect in this configuration, each with the reason. */
  readonly unused: readonly string[];
  /** The ports that serve only loopback, because they have no address and no login. */
  readonly closedPorts: readonly string[];
  /** `dataDir` as in the file. The data may lie in a folder below it. */
  readonly zooDataDir: string;
  /** ZooKeeper's `dataLogDir`; undefined: the same as `dataDir`. */
  readonly dataLogDir: string | undefined;
  /** The certificate files of each port; undefined: it has no TLS. */
  readonly certificates: Readonly<Record<"clients" | "admin" | "links", CertificateFiles | undefined>>;
}

interface CertificateFiles {
  readonly paths: readonly string[];
  read(): Promise<ServerCertificates>;
}

async function read(path: string, what: string): Promise<string> {
  try {
    return await readFile(path, "utf8");
  } catch (cause) {
    throw new CoordError("invalid-options", `${what} ${path} is not readable`, { cause });
  }
}

function readSecret(path: string, key: string): Uint8Array {
  try {
    return readTextSecret(path);
  } catch (cause) {
    throw new CoordError("invalid-options", `${key} ${path} is not readable`, { cause });
  }
}

/** System properties of ZooKeeper. Others are Java's own. */
const propertyPattern = /^(zookeeper\.|znode\.container\.|jute\.maxbuffer$|readonlymode\.enabled$)/;

/**
 * Returns ZooKeeper's system properties from `ZK_SYSTEM_PROPERTIES`, with one `name=value` per line, and from
 * `ZK_SUPER_DIGEST`.
 */
function propertiesOf(environment: NodeJS.ProcessEnv): Record<string, string> {
  const properties: Record<string, string> = {};
  for (const line of (environment["ZK_SYSTEM_PROPERTIES"] ?? "").split("\n")) {
    const equals = line.indexOf("=");
    const name = line.slice(0, equals).trim();
    if (equals > 0 && propertyPattern.test(name)) properties[name] = line.slice(equals + 1).trim();
  }
  const superDigest = environment["ZK_SUPER_DIGEST"];
  if (superDigest !== undefined && superDigest !== "") {
    properties["zookeeper.DigestAuthenticationProvider.superDigest"] = superDigest;
  }
  return properties;
}

async function readZooCfg(
  path: string,
  environment: NodeJS.ProcessEnv,
): Promise<{ config: ZooCfg; resolvePath: (file: string) => string }> {
  const properties = propertiesOf(environment);
  const text = await read(path, "the configuration");
  const first = parseZooCfg(text, properties);
  const resolvePath = (file: string): string => (isAbsolute(file) ? file : join(dirname(path), file));
  const dynamicFile = first.dynamicConfigFile;
  const config =
    dynamicFile === undefined
      ? first
      : parseZooCfg(`${text}\n${await read(resolvePath(dynamicFile), "dynamicConfigFile")}`, properties);
  return { config, resolvePath };
}

/** Reads what the commands for ensembles need. They also run on a machine without `dataDir`. */
export async function readEnsembleTarget(path: string, environment: NodeJS.ProcessEnv): Promise<EnsembleTarget> {
  const { config, resolvePath } = await readZooCfg(path, environment);
  const { secret, linkTls } = await linkSecurityOf(config, resolvePath);
  const { servers, options, dataLogDir } = config;
  const id = await readFile(join(options.dataDir, "myid"), "utf8").then(Number, () => undefined);
  return { servers, secret, id, tls: linkTls, directory: await locateConfiguredData(options.dataDir, dataLogDir) };
}

async function linkSecurityOf(
  { secretFile, acceptedSecretFile, linkSecure }: ZooCfg,
  resolvePath: (file: string) => string,
): Promise<Pick<MemberOptions, "secret" | "acceptedSecret" | "linkTls">> {
  const secretIn = (file: string | undefined, key: string): Uint8Array | undefined =>
    file === undefined ? undefined : readSecret(resolvePath(file), key);
  const files = linkSecure && ((await certificateFiles(linkSecure, resolvePath).read()) as TransportTls);
  return {
    secret: secretIn(secretFile, "tutti.secretFile"),
    acceptedSecret: secretIn(acceptedSecretFile, "tutti.acceptedSecretFile"),
    linkTls: files && linkSecure && { ...files, ...linkSecure.policy, ...linkSecure.names },
  };
}

/**
 * Reads a `zoo.cfg` and the files that it refers to: the dynamic configuration, the secret, the certificates, and
 * `myid` in the data directory. `ZK_JAAS_CONFIG` names a file with SASL users.
 */
export async function readConfig(
  path: string,
  environment: NodeJS.ProcessEnv,
  { isNetworkTrusted = false }: Pick<ServerOptions, "isNetworkTrusted"> = {},
): Promise<Configured> {
  const { config: given, resolvePath } = await readZooCfg(path, environment);
  const config = isNetworkTrusted ? { ...given, options: { ...given.options, isNetworkTrusted } } : given;
  const { dataLogDir } = config;
  const dataDir = await locateConfiguredData(config.options.dataDir, dataLogDir);
  const { ignored, unused, secure } = config;
  const saslUsers = await saslUsersOf(environment["ZK_JAAS_CONFIG"]);
  const isOfEnsemble = await isMember(config);
  const filesOf = (part: TlsFiles | undefined): CertificateFiles | undefined =>
    part && certificateFiles(part, resolvePath);
  const certificates = {
    clients: filesOf(secure),
    admin: config.options.admin && filesOf(config.adminSecure),
    links: isOfEnsemble ? filesOf(config.linkSecure) : undefined,
  };
  const tls = {
    ...(secure !== undefined && { tls: { ...portOf(secure), ...(await certificates.clients?.read()) } }),
    ...(await adminTlsOf(config, resolvePath)),
  };
  const base = { ignored, unused, certificates, dataLogDir, zooDataDir: config.options.dataDir };
  if (isOfEnsemble) {
    const options = { ...(await memberOptionsOf(config, dataDir, resolvePath)), saslUsers, ...tls };
    const { hosts, closedPorts } = chooseHosts(options, config.servers);
    return { ...base, closedPorts, kind: "member", options: { ...options, ...hosts }, servers: config.servers };
  }
  const [own] = config.servers.values();
  const port = config.options.port ?? own?.clientPort;
  const host = config.options.host ?? own?.clientHost;
  const address = { ...(port !== undefined && { port }), ...(host !== undefined && { host }) };
  const options = { ...config.options, ...address, dataDir, saslUsers, ...tls };
  const { hosts, closedPorts } = chooseHosts(options, config.servers);
  return { ...base, closedPorts, kind: "alone", options: { ...options, ...hosts } };
}

/** As in ZooKeeper, a single `server.N` line without `myid` means a standalone server. HBase writes such files. */
async function isMember({ servers, options }: ZooCfg): Promise<boolean> {
  if (servers.size !== 1) return servers.size > 0;
  return access(join(options.dataDir, "myid")).then(
    () => true,
    () => false,
  );
}

function portOf({ port, host, clientAuth, isOnly, policy }: SecurePart): Omit<ServerTls, keyof ServerCertificates> {
  return { port, ...(host === undefined ? {} : { host }), clientAuth, isOnly, ...policy };
}

async function adminTlsOf(
  { adminSecure, options: { admin } }: ZooCfg,
  resolvePath: (file: string) => string,
): Promise<Pick<ServerOptions, "admin">> {
  if (adminSecure === undefined || admin === undefined) return {};
  const { needClientAuth, policy } = adminSecure;
  const files = await certificateFiles(adminSecure, resolvePath).read();
  return { admin: { ...admin, tls: { ...files, ...policy, needClientAuth } } };
}

async function readPem(path: string, what: string): Promise<string> {
  const text = await read(path, what);
  if (text.includes("-----BEGIN ")) return text;
  throw new CoordError("invalid-options", `${what} ${path} is not a PEM file; convert it with keytool and openssl`);
}

/** OpenSSL reads only the first list of a text. */
function listsIn(pem: string): string[] {
  return pem.match(/-----BEGIN X509 CRL-----[^]+?-----END X509 CRL-----/g) ?? [];
}

/** Like ZooKeeper's PEM stores, the file has the certificate and the key. */
function certificateFiles(
  { keyStore, keyStorePassword, keyStorePasswordFile, trustStore, crl }: TlsFiles,
  resolvePath: (file: string) => string,
): CertificateFiles {
  const trusted = trustStore === undefined ? undefined : resolvePath(trustStore);
  const revoked = crl === undefined ? undefined : resolvePath(crl);
  const passwordFile = keyStorePasswordFile === undefined ? undefined : resolvePath(keyStorePasswordFile);
  return {
    paths: [resolvePath(keyStore), trusted, revoked, passwordFile].filter((path) => path !== undefined),
    read: async () => {
      const pem = await readPem(resolvePath(keyStore), "ssl.keyStore.location");
      const ca = trusted === undefined ? undefined : await readPem(trusted, "ssl.trustStore.location");
      const crls = revoked === undefined ? undefined : await readPem(revoked, "tutti.crlFile");
      const passphrase =
        passwordFile === undefined ? keyStorePassword : (await read(passwordFile, "ssl.keyStore.passwordPath")).trim();
      return {
        ...(crls !== undefined && { crl: listsIn(crls) }),
        cert: pem,
        key: pem,
        ...(ca === undefined ? {} : { ca }),
        ...(passphrase === undefined ? {} : { passphrase }),
      };
    },
  };
}

async function saslUsersOf(path: string | undefined): Promise<Readonly<Record<string, string>>> {
  return path === undefined || path === "" ? {} : parseJaasUsers(await read(path, "ZK_JAAS_CONFIG"));
}

async function memberOptionsOf(
  config: ZooCfg,
  dataDir: string,
  resolvePath: (file: string) => string,
): Promise<MemberOptions> {
  const { servers, options, listensOnAll } = config;
  const text = (await read(join(options.dataDir, "myid"), "the server id file")).trim();
  const id = Number(text);
  const own = servers.get(id);
  if (own === undefined)
    throw new CoordError("invalid-options", `myid is "${text}", but the configuration has no server.${text}`);
  return {
    ...options,
    ...(own.clientPort === undefined ? {} : { port: own.clientPort }),
    ...(own.clientHost === undefined ? {} : { host: own.clientHost }),
    id,
    servers,
    dataDir,
    ...(listensOnAll && { listenHost: "0.0.0.0" }),
    ...(await linkSecurityOf(config, resolvePath)),
  };
}
