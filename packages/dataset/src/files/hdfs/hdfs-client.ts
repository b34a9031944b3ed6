import { Readable } from "node:stream";
import { userInfo } from "node:os";
import { createBackoff, type RetryPolicy } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";
import {
  bodyOf,
  openHttp,
  startUpload,
  type HttpAnswer,
  type HttpStream,
  type HttpUpload,
} from "../http/http-client.ts";
import { unreachable } from "../unreachable.ts";
import { findDelegationToken } from "./delegation-token.ts";
import { reachableUrl } from "./host-map.ts";

/** Rounds over all NameNodes while none is active, as during a failover. They take 6 to 11 seconds. */
const failoverRetries: RetryPolicy = { attemptsMax: 8, firstDelayMs: 100, delayMsMax: 5000 };

export interface HdfsOptions {
  /** The scheme of names, for messages. */
  readonly scheme: string;
  /** Returns the web addresses of the NameNodes behind a host, such as `http://namenode:9870`. */
  readonly nameNodesOf: (host: string) => readonly string[] | Promise<readonly string[]>;
}

export interface Question {
  readonly method: "GET" | "PUT" | "DELETE";
  readonly operation: string;
  readonly options?: Readonly<Record<string, string>>;
  /** Returns undefined instead of an error if the name does not exist. */
  readonly isOptional?: boolean;
  /** Ends the retries. */
  readonly signal?: AbortSignal | undefined;
}

/** Requests to the WebHDFS interface of clusters. */
export interface HdfsClient {
  /** Returns the answer before its body. Throws for a refusal. */
  readonly open: (name: string, question: Question) => Promise<HttpStream>;
  /** Returns the answer in JSON. Throws for a refusal. */
  readonly ask: (name: string, question: Question) => Promise<unknown>;
  /** Starts the upload of a file to an address that the NameNode gave. Its end throws for a refusal. */
  readonly upload: (name: string, location: string) => HttpUpload;
}

export function createHdfsClient({ scheme, nameNodesOf }: HdfsOptions): HdfsClient {
  /** NameNodes by host. The one that answered last is the first. */
  const nameNodes = new Map<string, readonly string[]>();

  /** Returns the answer of the first NameNode that is active. undefined: none is. */
  const openActive = async (
    host: string,
    { method, operation }: Question,
    pathAndQuery: string,
  ): Promise<HttpStream | undefined> => {
    const origins = nameNodes.get(host) ?? (await nameNodesOf(host));
    let last: unknown;
    for (const origin of origins) {
      const call = { method, isOnce: method !== "GET", isLarge: operation === "OPEN", route: reachableUrl };
      const answer = await openHttp(`${origin}${pathAndQuery}`, call).catch((thrown: unknown) => {
        last = thrown;
      });
      if (answer === undefined) continue;
      const refusal = answer.status === 403 ? await bodyOf(answer.body) : undefined;
      // A NameNode that is starting, or in safe mode after a failover, asks for a retry.
      if (/StandbyException|RetriableException/.test(String(refusal))) continue;
      nameNodes.set(host, [origin, ...origins.filter((one) => one !== origin)]);
      return refusal === undefined ? answer : { ...answer, body: Readable.from([refusal]) };
    }
    // The cluster may have moved, and its configuration with it.
    nameNodes.delete(host);
    if (last !== undefined && origins.length === 1) throw last;
    return undefined;
  };

  const openAny = async (name: string, question: Question): Promise<HttpStream> => {
    const { operation, options = {} } = question;
    const [, host = ""] = partsOf(name);
    const file = pathOf(name).split("/").map(encodeURIComponent).join("/");
    const query = new URLSearchParams({ op: operation, ...(await identityFor(host)), ...options });
    const backoff = createBackoff(failoverRetries, question);
    for (;;) {
      const answer = await openActive(host, question, `/webhdfs/v1${file}?${String(query)}`);
      if (answer !== undefined) return answer;
      if (!(await backoff.wait())) throw new Error("no NameNode is active");
    }
  };
  /** A delegation token tells who the user is. */
  const identityFor = async (host: string): Promise<Readonly<Record<string, string>>> => {
    const origins = nameNodes.get(host) ?? (await nameNodesOf(host));
    const hosts = origins.map((origin) => new URL(origin).hostname);
    const token = await findDelegationToken([host.replace(/:\d+$/, ""), ...hosts]);
    if (token !== undefined) return { delegation: token };
    return { "user.name": process.env["HADOOP_USER_NAME"] || userInfo().username };
  };

  const checked = <T extends HttpAnswer>(name: string, answer: T, isWrite: boolean): T => {
    if (answer.status === 200 || answer.status === 201) return answer;
    throw refusalOf(`${scheme}:/${name}`, answer, isWrite);
  };

  const client: HdfsClient = {
    async open(name, question) {
      const isWrite = question.method !== "GET";
      try {
        const answer = await openAny(name, question);
        if (answer.status === 200) return answer;
        throw refusalOf(`${scheme}:/${name}`, { ...answer, body: await bodyOf(answer.body) }, isWrite);
      } catch (thrown) {
        throw unreachable(`${scheme}:/${name}`, thrown, isWrite);
      }
    },
    async ask(name, question) {
      try {
        const text = (await bodyOf((await client.open(name, question)).body)).toString();
        return text === "" ? {} : JSON.parse(text);
      } catch (thrown) {
        if (question.isOptional === true && thrown instanceof DatasetError && thrown.code === "not-found")
          return undefined;
        throw unreachable(`${scheme}:/${name}`, thrown, question.method !== "GET");
      }
    },
    upload(name, location) {
      const upload = startUpload(reachableUrl(location), "PUT");
      const naming = async <T>(work: Promise<T>): Promise<T> => {
        try {
          return await work;
        } catch (thrown) {
          throw unreachable(`${scheme}:/${name}`, thrown, true);
        }
      };
      return {
        write: (content) => naming(upload.write(content)),
        end: async () => checked(name, await naming(upload.end()), true),
      };
    },
  };
  return client;
}

function refusalOf(name: string, { status, headers, body }: HttpAnswer, isWrite: boolean): DatasetError {
  const text = body.toString();
  const [, exception = ""] = /"exception":"(\w+)"/.exec(text) ?? [];
  const [, message = ""] = /"message":"((?:[^"\\]|\\.)*)"/.exec(text) ?? [];
  let code: DatasetErrorCode = isWrite ? "write-failed" : "unreadable";
  if (status === 404) code = "not-found";
  if (exception === "FileAlreadyExistsException") code = "output-exists";
  const what = `HDFS responded with ${status} ${exception} ${message.split("\\n")[0]}`.trimEnd();
  const isKerberos = status === 401 && /negotiate/i.test(String(headers["www-authenticate"]));
  const advice = isKerberos
    ? "; the cluster uses Kerberos, so a delegation token is required: fetch one with `hdfs fetchdt token-file`, and set HADOOP_TOKEN_FILE_LOCATION to that file"
    : "";
  return new DatasetError(code, `${name}: ${what}${advice}`);
}

/** Returns the path in the cluster of a name such as `/host/path`. */
export function pathOf(name: string): string {
  return `/${partsOf(name).slice(2).join("/")}`;
}

function partsOf(name: string): string[] {
  return name.replaceAll("\\", "/").split("/");
}
