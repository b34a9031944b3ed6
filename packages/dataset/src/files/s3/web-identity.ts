import { readFile } from "node:fs/promises";
import { withDetails } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { askService } from "../http/ask-service.ts";
import { bodyOf, openHttp, type HttpCall } from "../http/http-client.ts";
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

/** The service sends these with the status 400. */
const transientCodes: readonly string[] = [
  "Throttling",
  "ThrottlingException",
  "RequestLimitExceeded",
  "IDPCommunicationError",
];

/** Exchanges the token for credentials. */
export async function assumeRole(
  { role, tokenFile, session, endpoint }: WebIdentity,
  call: Pick<HttpCall, "secureAgent" | "signal">,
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
  const answer = await askService({
    address: endpoint,
    signal: call.signal,
    // Readers of public buckets must not wait for a service that they cannot reach.
    attemptsMin: 1,
    send: () =>
      openHttp(endpoint, { ...call, method: "POST", headers, body: String(body), follows: "within the origin" }),
    review: (response) => (transientCodes.includes(textIn(String(response.body), "Code")) ? "later" : undefined),
  }).catch((thrown: unknown) => {
    throw unreachable(what, thrown);
  });
  const text = String(await bodyOf(answer.body));
  if (answer.status !== 200) {
    const reason = [textIn(text, "Code"), textIn(text, "Message")].filter(Boolean).join(": ");
    const error = new DatasetError(
      "unreadable",
      `the request for ${what} was rejected: ${endpoint} responded with ${answer.status} ${reason}`.trimEnd(),
    );
    throw answer.status === 401 || answer.status === 403 ? withDetails(error, { kind: "denied", by: "login" }) : error;
  }
  return {
    accessKeyId: textIn(text, "AccessKeyId"),
    secretAccessKey: textIn(text, "SecretAccessKey"),
    sessionToken: textIn(text, "SessionToken"),
    expiration: new Date(textIn(text, "Expiration")),
  };
}
