import { createSecureContext, createServer, type Server, type TlsOptions } from "node:tls";
import { checkNumber, createMutex, isError, kinds, showValue, type OptionNames } from "@tutti/stdx";
import { checkOptions } from "../../call-checks.ts";
import { invalidOptions } from "../../topics-error.ts";
import { ClientLogin, type LoginListener, type LoginRules } from "./client-login.ts";
import type { PendingLimits } from "./pending-connections.ts";
import { keysOfPassword, parseKeys, type UserKeys } from "./scram-keys.ts";
import type { SaslMechanism, SecurityOptions, ServerSasl, ServerTls } from "./security-options.ts";

/** The checked options of a port with TLS or SASL. */
export interface Security extends PendingLimits {
  /** undefined: connections are not encrypted. The server does not listen; it gets its connections as events. */
  readonly tlsServer: Server | undefined;
  /** Replaces certificates for new connections. undefined: there is no TLS. */
  readonly reloadTls: ((tls: ServerTls) => void) | undefined;
  /** undefined: clients do not log in. */
  readonly beginLogin: ((listener: LoginListener) => ClientLogin) | undefined;
  readonly reloadUsers: ((users: ServerSasl["users"]) => Promise<void>) | undefined;
  /** True if clients need a password or a certificate. */
  readonly isAuthenticated: boolean;
  readonly hasClearPasswords: boolean;
}

const allMechanisms: readonly SaslMechanism[] = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"];
const tlsNames: OptionNames<ServerTls> = {
  cert: true,
  key: true,
  passphrase: true,
  ca: true,
  crl: true,
  minVersion: true,
  maxVersion: true,
  ciphers: true,
  clientAuth: true,
};
/** An ignored option could let strangers in. */
const strict = { toError: invalidOptions, isStrict: true };

function tlsOptionsOf(tls: ServerTls): TlsOptions {
  if (typeof tls !== "object") throw invalidOptions(`tls must be an object with cert and key, got a ${typeof tls}`);
  checkOptions("tls", tls, tlsNames, { ...strict, foreign: { requestCert: { use: "clientAuth" } } });
  const { clientAuth = tls.ca ? "need" : "none", ...context } = tls;
  if (!tls.cert || !tls.key) throw invalidOptions("tls requires cert and key, both in PEM format");
  if (clientAuth !== "need" && clientAuth !== "none")
    throw invalidOptions(`tls.clientAuth must be "need" or "none", got ${showValue(clientAuth)}`);
  // Otherwise each certificate of a public authority would count.
  if (clientAuth === "need" && !tls.ca) throw invalidOptions('tls.clientAuth "need" requires tls.ca');
  for (const name of ["cert", "key", "ca"] as const) {
    const value = tls[name];
    if (typeof value === "string" && !value.includes("-----BEGIN"))
      throw invalidOptions(`tls.${name} must be a PEM text; if it is a path, read the file first`);
  }
  try {
    createSecureContext(context);
  } catch (thrown) {
    // The message of an argument error may quote the key.
    const reason =
      isError(thrown) && thrown.name === "TypeError"
        ? "an option has a wrong type or value"
        : (thrown as Error).message;
    throw invalidOptions(`invalid tls certificate or key: ${reason}`);
  }
  return { ...context, requestCert: clientAuth === "need", rejectUnauthorized: true };
}

async function keysOf(name: string, secret: ServerSasl["users"][string]): Promise<readonly [string, UserKeys]> {
  if (typeof secret === "string" && parseKeys(secret) !== undefined)
    throw invalidOptions(`sasl.users: the password of ${name} is a result of hashPassword; pass it as { keys }`);
  const keys = typeof secret === "string" ? secret && (await keysOfPassword(secret)) : parseKeys(String(secret?.keys));
  if (keys) return [name, keys];
  throw invalidOptions(`sasl.users: ${name} must have a non-empty password, or { keys } with a result of hashPassword`);
}

async function loginRulesOf(sasl: ServerSasl): Promise<LoginRules> {
  if (typeof sasl !== "object") throw invalidOptions(`sasl must be an object with users, got a ${typeof sasl}`);
  const clientOption = { remedy: "use users: { name: password }" };
  const foreign = { mechanism: { use: "mechanisms" }, username: clientOption, password: clientOption } as const;
  checkOptions<ServerSasl>("sasl", sasl, { users: true, mechanisms: true }, { ...strict, foreign });
  const { users, mechanisms: given = allMechanisms } = sasl;
  const isRecord = typeof users === "object" && users !== null && !Array.isArray(users);
  if (!isRecord || Object.keys(users).length === 0)
    throw invalidOptions("sasl.users must be an object with at least one user, such as { ada: password }");
  const wanted: readonly unknown[] = Array.isArray(given) ? given : [];
  const mechanisms = wanted.flatMap((one) => allMechanisms.find((name) => name === String(one).toUpperCase()) ?? []);
  if (mechanisms.length === 0 || mechanisms.length < wanted.length)
    throw invalidOptions(`sasl.mechanisms must be a list of ${allMechanisms.join(", ")}, got ${showValue(given)}`);
  return {
    mechanisms,
    users: new Map(await Promise.all(Object.entries(users).map(([name, one]) => keysOf(name, one)))),
  };
}

/** Returns the logins of a port, whose users can be replaced. */
function loginsOf(first: LoginRules): Pick<Security, "beginLogin" | "reloadUsers"> {
  let rules = first;
  const reloads = createMutex();
  const sockets = new Map<ClientLogin, LoginListener["socket"]>();
  return {
    beginLogin(listener) {
      const login = new ClientLogin(rules, listener);
      sockets.set(
        login,
        listener.socket.once("close", () => sockets.delete(login)),
      );
      return login;
    },
    reloadUsers(users) {
      return reloads.run(async () => {
        rules = await loginRulesOf({ users, mechanisms: first.mechanisms });
        // A login in progress would be checked against the old users.
        for (const [{ user }, socket] of sockets) if (user === undefined || !rules.users.has(user)) socket.destroy();
      });
    },
  };
}

/** Checks the options, and derives the keys of passwords. */
export async function resolveSecurity(options: SecurityOptions): Promise<Security> {
  const { tls, sasl, loginTimeoutMs = 10_000, pendingLoginsMax = 512 } = options;
  for (const [name, value] of Object.entries({ loginTimeoutMs, pendingLoginsMax }))
    checkNumber(name, value, kinds.count(1, 2 ** 31 - 1), invalidOptions);
  const tlsOptions = tls ? tlsOptionsOf(tls) : undefined;
  const rules = sasl ? await loginRulesOf(sasl) : undefined;
  const tlsServer = tlsOptions && createServer(tlsOptions);
  const reloadTls = (next: ServerTls): void => {
    const context = tlsOptionsOf({ ...tls, ...next });
    if (context.requestCert !== tlsOptions?.requestCert)
      throw invalidOptions("reloadTls cannot change whether clients need a certificate; restart the server");
    tlsServer?.setSecureContext(context);
  };
  return {
    loginTimeoutMs,
    pendingLoginsMax,
    tlsServer,
    reloadTls: tlsServer && reloadTls,
    ...(rules === undefined ? { beginLogin: undefined, reloadUsers: undefined } : loginsOf(rules)),
    isAuthenticated: rules !== undefined || tlsOptions?.requestCert === true,
    hasClearPasswords: tlsOptions === undefined && rules?.mechanisms.includes("PLAIN") === true,
  };
}
