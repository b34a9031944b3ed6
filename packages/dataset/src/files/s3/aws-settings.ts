import { readFile } from "node:fs/promises";
import type { Agent } from "node:https";
import { homedir } from "node:os";
import path from "node:path";
import { DatasetError } from "../../base/dataset-error.ts";
import { unreachable } from "../unreachable.ts";
import { findAwsAgent } from "./aws-agent.ts";
import { assumeRole, type WebIdentity } from "./web-identity.ts";
import { readEnvironment } from "../read-environment.ts";

export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
  /** Credentials of roles end, and are asked for again. */
  readonly expiration?: Date | undefined;
}

export interface AwsSettings {
  readonly region: string;
  /** The address of a store other than AWS. undefined: AWS. */
  readonly endpoint: string | undefined;
  readonly credentials: () => Promise<AwsCredentials>;
  /** True if the user has asked for requests without a signature. */
  readonly isAnonymous: boolean;
  /** undefined: there is no proxy, and no further authority. */
  readonly agent: Agent | undefined;
}

/** Credentials are renewed this long before their end. */
const renewMs = 60_000;

/**
 * Finds settings where the tools of AWS do: in the environment, then in the profile in `~/.aws`. A profile that is named wins over
 * the environment.
 */
export async function findAwsSettings(profile: string | undefined): Promise<AwsSettings> {
  const env = readEnvironment();
  const stored = await readProfile(profile ?? env["AWS_PROFILE"] ?? "default");
  if (profile !== undefined && stored.size === 0) {
    throw new DatasetError(
      "invalid-argument",
      `profile ${profile} does not exist in ~/.aws/config or ~/.aws/credentials`,
    );
  }
  const fromEnvironment = {
    region: env["AWS_REGION"] ?? env["AWS_DEFAULT_REGION"],
    endpoint: env["AWS_ENDPOINT_URL_S3"] ?? env["AWS_ENDPOINT_URL"],
  };
  const fromProfile = { region: stored.get("region"), endpoint: stored.get("endpoint_url") };
  const [first, second] = profile === undefined ? [fromEnvironment, fromProfile] : [fromProfile, fromEnvironment];
  const region = first.region ?? second.region ?? "us-east-1";
  const bundles = [env["AWS_CA_BUNDLE"], stored.get("ca_bundle")];
  const agent = await findAwsAgent((profile === undefined ? bundles : bundles.toReversed()).find(Boolean));
  return {
    region,
    agent,
    isAnonymous: profile === undefined && /^(1|true|yes)$/i.test(env["AWS_NO_SIGN_REQUEST"] ?? ""),
    endpoint: (first.endpoint ?? second.endpoint)?.replace(/\/$/, ""),
    credentials: renewing(() => findCredentials({ profile, stored, region }, agent)),
  };
}

interface CredentialSources {
  readonly profile: string | undefined;
  readonly stored: ReadonlyMap<string, string>;
  readonly region: string;
}

async function findCredentials(
  { profile, stored, region }: CredentialSources,
  agent: Agent | undefined,
): Promise<AwsCredentials> {
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret, AWS_SESSION_TOKEN: token } = readEnvironment();
  if (profile === undefined && id !== undefined && secret !== undefined) {
    return { accessKeyId: id, secretAccessKey: secret, sessionToken: token };
  }
  const [accessKeyId, secretAccessKey] = [stored.get("aws_access_key_id"), stored.get("aws_secret_access_key")];
  // A profile with a role has the keys only to ask for those of the role.
  if (accessKeyId !== undefined && secretAccessKey !== undefined && !stored.has("role_arn")) {
    return { accessKeyId, secretAccessKey, sessionToken: stored.get("aws_session_token") };
  }
  const identity = webIdentityOf({ profile, stored, region });
  return await (identity === undefined ? askProviders(profile) : assumeRole(identity, agent));
}

function webIdentityOf({ profile, stored, region }: CredentialSources): WebIdentity | undefined {
  const env = readEnvironment();
  const endpoint = env["AWS_ENDPOINT_URL_STS"] ?? env["AWS_ENDPOINT_URL"] ?? `https://sts.${region}.amazonaws.com`;
  const [role, tokenFile] = [stored.get("role_arn"), stored.get("web_identity_token_file")];
  const session = "tutti";
  if (role !== undefined && tokenFile !== undefined) {
    return { role, tokenFile, session: stored.get("role_session_name") ?? session, endpoint };
  }
  const { AWS_ROLE_ARN: other, AWS_WEB_IDENTITY_TOKEN_FILE: file } = env;
  if (profile !== undefined || role !== undefined || other === undefined || file === undefined) return undefined;
  return { role: other, tokenFile: file, session: env["AWS_ROLE_SESSION_NAME"] ?? session, endpoint };
}

interface ProviderModule {
  defaultProvider(options: { readonly profile?: string }): () => Promise<AwsCredentials>;
}

/** Other roles, single sign-on, programs and the metadata of machines are left to the library of AWS, if it is installed. */
async function askProviders(profile: string | undefined): Promise<AwsCredentials> {
  const library = "@aws-sdk/credential-provider-node";
  const found = (await import(library).catch(() => undefined)) as ProviderModule | undefined;
  if (found === undefined) {
    throw new DatasetError(
      "unreadable",
      `no S3 credentials found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a profile in ~/.aws/credentials; for roles and single sign-on, install ${library}`,
    );
  }
  try {
    return await found.defaultProvider({ ...(profile !== undefined && { profile }) })();
  } catch (thrown) {
    throw unreachable("the credentials for S3", thrown);
  }
}

function renewing(find: () => Promise<AwsCredentials>): () => Promise<AwsCredentials> {
  let known: Promise<AwsCredentials> | undefined;
  return async () => {
    const { expiration } = (await known?.catch(() => undefined)) ?? {};
    if (expiration !== undefined && expiration.getTime() - renewMs < Date.now()) known = undefined;
    known ??= find();
    known.catch(() => {
      known = undefined;
    });
    return await known;
  };
}

async function readProfile(profile: string): Promise<ReadonlyMap<string, string>> {
  const { AWS_CONFIG_FILE: config, AWS_SHARED_CREDENTIALS_FILE: credentials } = readEnvironment();
  const folder = path.join(homedir(), ".aws");
  const files = [config ?? path.join(folder, "config"), credentials ?? path.join(folder, "credentials")];
  const settings = new Map<string, string>();
  for (const file of files) {
    const text = await readFile(file, "utf8").catch(() => "");
    let section = "";
    for (const line of text.split(/\r?\n/)) {
      const [, title] = /^\s*\[\s*(?:profile\s+)?(.*?)\s*\]/.exec(line) ?? [];
      if (title !== undefined) section = title;
      const [, name, value] = /^([a-z_]+)\s*=\s*(.*?)\s*$/i.exec(line) ?? [];
      if (section === profile && name !== undefined && value !== undefined) settings.set(name.toLowerCase(), value);
    }
  }
  return settings;
}
