import type { AclAdmin, CallScope } from "../client/backend.ts";
import type { Acl, AclFilter } from "../core/acl.ts";
import { fromWireAcl, toWireAcl } from "../protocol/acl-requests.ts";
import type { Requests } from "../protocol/requests.ts";
import { checkResponse, type Cluster } from "./cluster.ts";
import type { ClientRequest } from "./connection-set.ts";
import type { Deadline } from "./deadline.ts";

/** Manages the ACLs of a cluster with Kafka's three requests. */
export function remoteAcls(cluster: Cluster): AclAdmin {
  const call = async <N extends ClientRequest>(
    name: N,
    request: Requests[N][0],
    deadline: Deadline,
  ): Promise<Requests[N][1]> => cluster.shared.call(await cluster.controller(), name, request, deadline);
  const find = (filter: AclFilter, scope?: CallScope): Promise<readonly Acl[]> =>
    cluster.retrying(
      "describing ACLs at",
      async (deadline) => {
        const { error, message, resources } = await call("describeAcls", toWireAcl(filter), deadline);
        checkResponse(error, message);
        return resources.flatMap((resource) =>
          resource.rules.map((rule) => fromWireAcl({ ...resource, ...rule }) as Acl),
        );
      },
      { scope },
    );
  const change = (name: "createAcls" | "deleteAcls", acls: readonly Acl[], scope?: CallScope): Promise<void> =>
    cluster.retrying(
      "changing ACLs at",
      async (deadline) => {
        const { outcomes } = await call(name, { acls: acls.map(toWireAcl) }, deadline);
        const isPartial = outcomes.some(({ error }) => error !== outcomes[0]?.error);
        for (const { error, message } of outcomes) checkResponse(error, message, isPartial);
      },
      { scope },
    );
  return {
    find,
    create: (acls) => change("createAcls", acls),
    delete: (acls, scope) => change("deleteAcls", acls, scope),
  };
}
