import type { KubernetesApi } from "./kubernetes-api.ts";
import type { LaunchProblem } from "./launcher.ts";

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly message?: string;
}

interface ContainerState {
  readonly waiting?: { readonly reason?: string; readonly message?: string };
  readonly terminated?: { readonly exitCode: number; readonly reason?: string; readonly message?: string };
}

export interface Described {
  readonly metadata: { readonly name: string };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly initContainerStatuses?: readonly { readonly state?: ContainerState }[];
    readonly containerStatuses?: readonly { readonly state?: ContainerState }[];
  };
}

/** Returns why a Job has too few running workers. */
export async function problemOfJob(api: KubernetesApi, name: string): Promise<LaunchProblem | undefined> {
  const job = await api<Described>("GET", `jobs/${name}`);
  if (job === undefined) return { reason: `the Job ${name} was deleted`, isFinal: true };
  const pods = (await api<{ items: Described[] }>("GET", `pods?labelSelector=job-name%3D${name}`))?.items ?? [];
  const ofPod = pods.flatMap((pod) => problemOfPod(pod) ?? []).at(-1);
  const failed = failureOf(job);
  if (failed !== undefined) return { reason: ofPod ?? `the Job ${name} failed: ${failed.message}`, isFinal: true };
  if (ofPod !== undefined) return { reason: ofPod, isFinal: false };
  // A policy or a quota that rejects a pod shows only in the events.
  const selector = encodeURIComponent(`involvedObject.name=${name},reason=FailedCreate`);
  const event = (await api<{ items: { message: string }[] }>("GET", `events?fieldSelector=${selector}`))?.items.at(-1);
  return event && { reason: event.message, isFinal: event.message.includes("violates PodSecurity") };
}

/** Returns the condition with which a Job has failed. undefined: it can still start pods. */
export function failureOf(job: Described): Condition | undefined {
  return job.status?.conditions?.find(({ type, status }) => type.startsWith("Fail") && status === "True");
}

function problemOfPod({ metadata, status }: Described): string | undefined {
  const unscheduled = status?.conditions?.find((one) => one.type === "PodScheduled" && one.status === "False");
  if (unscheduled !== undefined) return `the pod ${metadata.name} has no node: ${unscheduled.message}`;
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  for (const { state: { waiting, terminated } = {} } of containers) {
    if (waiting?.message !== undefined) return `the pod ${metadata.name} waits: ${waiting.reason}: ${waiting.message}`;
    if (terminated === undefined || terminated.exitCode === 0) continue;
    const { exitCode, reason, message = reason } = terminated;
    return `the pod ${metadata.name} ended with status ${exitCode}: ${message?.trim()}`;
  }
  return undefined;
}
