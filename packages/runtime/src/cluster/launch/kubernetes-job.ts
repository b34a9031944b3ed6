import { formatAddress } from "@tutti/stdx";
import { exitCodes } from "@tutti/stdx/server";
import { noMasterStatus, type LaunchRequest } from "./launcher.ts";

/** A container of a pod, as in Kubernetes' API. */
export interface PodContainer {
  /** Name of the container. */
  readonly name?: string;
  /** The container image. */
  readonly image: string;
  /** The program to run. */
  readonly command?: readonly string[];
  /** Arguments of the program. */
  readonly args?: readonly string[];
  /** Environment variables, as `{ name, value }` or `{ name, valueFrom }`. */
  readonly env?: readonly object[];
  readonly [field: string]: unknown;
}

/** A `PodTemplateSpec` of Kubernetes' API. Its first container is the worker. */
export interface PodTemplate {
  /** Labels and annotations of the pods. */
  readonly metadata?: object;
  /** A `PodSpec`. */
  readonly spec: { readonly containers: readonly PodContainer[]; readonly [field: string]: unknown };
}

/** The object with which Kubernetes removes another one. */
export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

export interface JobParts extends LaunchRequest {
  readonly name: string;
  readonly owner: OwnerReference | undefined;
  readonly masterWaitMs: number;
}

/** A worker drains for up to a minute. */
const graceSeconds = 70;

/** Returns how many pods may fail before Kubernetes ends the Job with all its workers. */
export function backoffLimitOf(count: number): number {
  return 6 + 3 * count;
}

/** Returns the Job of the workers. They read the secret from the Secret with the Job's name. */
export function jobOf({ metadata, spec }: PodTemplate, parts: JobParts): object {
  const { name, master, count, owner, masterWaitMs, tls, env = {} } = parts;
  const [given, ...others] = spec.containers as [PodContainer, ...PodContainer[]];
  const command = given.command ?? ["node_modules/.bin/tutti", "worker"];
  // Another command, such as a shell, would take the flags for its own. Its worker reads the variables.
  const takesFlags = command.at(-1) === "worker";
  const flags = takesFlags ? ["--master", formatAddress(master), "--master-wait-ms", String(masterWaitMs)] : [];
  const variables = [
    { name: "TUTTI_MASTER", value: formatAddress(master) },
    { name: "TUTTI_MASTER_WAIT_MS", value: String(masterWaitMs) },
    { name: "TUTTI_SECRET", valueFrom: { secretKeyRef: { name, key: "secret" } } },
    ...(tls === undefined ? [] : [{ name: "TUTTI_TLS", valueFrom: { secretKeyRef: { name, key: "tls" } } }]),
    ...Object.entries(env).flatMap(([variable, value]) =>
      setsVariable(given, variable) ? [] : { name: variable, value },
    ),
  ];
  const worker = {
    name: "worker",
    terminationMessagePolicy: "FallbackToLogsOnError",
    ...given,
    command,
    args: [...flags, ...(given.args ?? [])],
    env: [...(given.env ?? []), ...variables],
  };
  const pod = { terminationGracePeriodSeconds: graceSeconds, automountServiceAccountToken: false, ...spec };
  const fatal = { containerName: worker.name, operator: "In", values: [exitCodes.usage, noMasterStatus] };
  return {
    metadata: { name, ...(owner && { ownerReferences: [owner] }) },
    spec: {
      parallelism: count,
      // A worker that was drained exits with 0. Without this number, the Job would then start no more pods.
      completions: 2 ** 31 - 1,
      backoffLimit: backoffLimitOf(count),
      podFailurePolicy: {
        rules: [
          { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] },
          { action: "FailJob", onExitCodes: fatal },
        ],
      },
      ttlSecondsAfterFinished: 300,
      template: { metadata, spec: { ...pod, restartPolicy: "Never", containers: [worker, ...others] } },
    },
  };
}

/** True if the template may set a variable. `LC_ALL` would override the other variables of the locale. */
function setsVariable({ env = [], envFrom, volumeMounts = [] }: PodContainer, variable: string): boolean {
  if (Array.isArray(envFrom) && envFrom.length > 0) return true;
  if (variable === "TZ" && JSON.stringify(volumeMounts).includes('"/etc/localtime"')) return true;
  return env.some((one) => String(Reflect.get(one, "name")).replace(/^(?:LANG|LC_\w+)$/, "LC_ALL") === variable);
}
