import { readFile } from "node:fs/promises";
import type { Agent } from "node:https";
import { DatasetError } from "../../base/dataset-error.ts";
import { callHttp } from "../http/http-client.ts";
import { textIn } from "../text-in.ts";
import { unreachable } from "../unreachable.ts";
import type { AwsCredentials } from "./aws-settings.ts";

/** A role that a token in a file gives, as in the pods of Kubernetes. */
export interface WebIdentity {
  readonly role: string;
  readonly tokenFile: string;
  readonly session: string;
  /** The address of the Security Token Service. */
  readonly endpoint: string;
}

/** Exchanges the token for credentials. */
export async function assumeRole(
  { role, tokenFile, session, endpoint }: WebIdentity,
  secureAgent: Agent | undefined,
): Promise<AwsCredentials> {
  const what = `the credentials of the role ${role}`;
  // Others renew the token in the file.
  const token = await readFile(tokenFile, "utf8").catch((thrown: unknown) => {
    throw unreachable(what, thrown);
  });
  const body = new URLSearchParams({
    Action: "AssumeRoleWithWebIdentity",
    Version: "2011-06-15",
    RoleArn: role,
    RoleSessionName: session,
    WebIdentityToken: token.trim(),
  });
  const headers = { "content-type": "application/x-www-form-urlencoded" };
  const answer = await callHttp(endpoint, { method: "POST", headers, body: String(body), secureAgent }).catch(
    (thrown: unknown) => {
      throw unreachable(what, thrown);
    },
  );
  const text = answer.body.toString();
  if (answer.status !== 200) {
    const reason = [textIn(text, "Code"), textIn(text, "Message")].filter(Boolean).join(": ");
    throw new DatasetError(
      "unreadable",
      `the request for ${what} was rejected: ${endpoint} responded with ${answer.status} ${reason}`.trimEnd(),
    );
  }
  return {
    accessKeyId: textIn(text, "AccessKeyId"),
    secretAccessKey: textIn(text, "SecretAccessKey"),
    sessionToken: textIn(text, "SessionToken"),
    expiration: new Date(textIn(text, "Expiration")),
  };
}
