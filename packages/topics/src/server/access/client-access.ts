import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { type ForeignOption, showValue } from "@tutti/stdx";
import { parseAclHost } from "../../broker/acl-checks.ts";
import type { AclTable } from "../../broker/acl-table.ts";
import { checkOptions } from "../../call-checks.ts";
import { principalNamed } from "../../client/acl-options.ts";
import { type Acl, type AclOperation, clusterName, coversName, coversOperation } from "../../core/acl.ts";
import type { Logger } from "../../ports/logger.ts";
import { errorNumbers } from "../../protocol/error-numbers.ts";
import { invalidOptions } from "../../topics-error.ts";
import type { Refusal } from "../request-context.ts";
import type { ClientLogin } from "../security/client-login.ts";
import type { ServerAcls } from "../security/security-options.ts";

/** Limits the memory of a client that asks for many names. */
const decisionsMax = 1000;
const loggedDenialsMax = 20;

const denialNumbers = {
  topic: errorNumbers.topicAuthorizationFailed,
  group: errorNumbers.groupAuthorizationFailed,
  cluster: errorNumbers.clusterAuthorizationFailed,
  "transactional-id": errorNumbers.transactionalIdAuthorizationFailed,
} as const;

export type CheckedResource = "topic" | "group" | "cluster" | "transactional-id";

const aclRemedy = { remedy: "use acls: { superUsers }" };
export const foreignAclOptions: Readonly<Record<string, Pick<ForeignOption<object>, "remedy">>> = {
  superUsers: aclRemedy,
  authorizer: aclRemedy,
};

/** Checks the option `acls`. undefined: ACLs are off. */
export function superUsersOf(acls: ServerAcls | undefined): ReadonlySet<string> | undefined {
  if (!acls) return undefined;
  if (typeof acls !== "object" || Array.isArray(acls))
    throw invalidOptions(
      `acls must be an object such as { superUsers: ["User:admin"] }, got ${showValue(acls)}; create rules with topics.createAcls`,
    );
  checkOptions("acls", acls, { superUsers: true });
  const names: unknown = acls.superUsers ?? [];
  if (
    !Array.isArray(names) ||
    !names.every((name) => typeof name === "string" && name !== "" && name !== "*" && name !== "User:*")
  )
    throw invalidOptions(`acls.superUsers must be an array of names, got ${showValue(names)}`);
  // Kafka's setting separates principals with semicolons.
  return new Set(names.flatMap((name: string) => name.split(/;\s*(?=User:)/)).map(principalNamed));
}

/** Returns the SASL user, or else the subject of the certificate in the order of RFC 2253, as Kafka does. */
export function principalOf(socket: Socket, login: ClientLogin | undefined): string {
  const subject = (socket as Partial<TLSSocket>).getPeerX509Certificate?.()?.subject;
  return `User:${login?.user ?? subject?.split("\n").toReversed().join(",") ?? "ANONYMOUS"}`;
}

interface AccessParts {
  readonly acls: AclTable;
  readonly superUsers: ReadonlySet<string>;
  readonly logger: Logger;
  readonly host: string;
  /** Called once, after the login. */
  readonly findPrincipal: () => string;
}

/** The permissions of one connection. */
export class ClientAccess {
  readonly #parts: AccessParts;
  #knownPrincipal: string | undefined;
  /** The version of the table to which the rules and decisions belong. */
  #version = -1;
  #rules: readonly Acl[] = [];
  readonly #decisions = new Map<string, boolean>();
  readonly #logged = new Set<string>();

  constructor(parts: AccessParts) {
    this.#parts = parts;
  }

  get #principal(): string {
    return (this.#knownPrincipal ??= this.#parts.findPrincipal());
  }

  get isSuperUser(): boolean {
    return this.#parts.superUsers.has(this.#principal);
  }

  #refresh(): void {
    const { acls, host } = this.#parts;
    if (this.#version === acls.version) return;
    this.#version = acls.version;
    this.#rules = acls.rulesOf(this.#principal).filter((acl) => parseAclHost(acl.host)?.(host));
    this.#decisions.clear();
  }

  #rulesFor(operation: AclOperation, type: CheckedResource): readonly Acl[] {
    return this.#rules.filter((acl) => acl.resourceType === type && coversOperation(acl, operation));
  }

  allows(operation: AclOperation, type: CheckedResource, name: string = clusterName): boolean {
    if (this.isSuperUser) return true;
    this.#refresh();
    const key = `${operation} ${type} ${name}`;
    const known = this.#decisions.get(key);
    if (known !== undefined) return known;
    const rules = this.#rulesFor(operation, type).filter((acl) => coversName(acl, name));
    const isAllowed = rules.length > 0 && rules.every(({ permission }) => permission === "allow");
    if (this.#decisions.size >= decisionsMax) this.#decisions.clear();
    this.#decisions.set(key, isAllowed);
    return isAllowed;
  }

  /** True if the operation is allowed for at least one possible name. */
  allowsAny(operation: AclOperation, type: CheckedResource): boolean {
    this.#refresh();
    // No literal rule is likely to name this extension of a prefix.
    const exampleOf = ({ patternType, resourceName }: Acl): string =>
      patternType === "prefixed" ? `${resourceName}\0` : resourceName;
    return (
      this.isSuperUser || this.#rulesFor(operation, type).some((acl) => this.allows(operation, type, exampleOf(acl)))
    );
  }

  /** Returns the error for a denied operation, and logs it. undefined: it is allowed. */
  check(operation: AclOperation, type: CheckedResource, name: string = clusterName): Refusal | undefined {
    return this.allows(operation, type, name)
      ? undefined
      : this.deny(type, `the permission ${operation} for ${type} ${JSON.stringify(name.slice(0, 300))}`);
  }

  deny(type: CheckedResource, missing: string): Refusal {
    const message = `${this.#principal} lacks ${missing}`;
    if (this.#logged.size < loggedDenialsMax && !this.#logged.has(message)) {
      this.#logged.add(message);
      this.#parts.logger.info(`denied a request from ${this.#parts.host}: ${message}`);
    }
    return { error: denialNumbers[type], message };
  }
}
