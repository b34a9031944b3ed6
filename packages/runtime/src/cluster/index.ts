/**
 * Executors whose workers are other processes.
 *
 * @module
 */
export { startClusterExecutor, type ClusterExecutor, type ClusterExecutorOptions } from "./master/cluster-executor.ts";
export { startWorker, type ClusterWorker } from "./worker/worker.ts";
export type { WorkerOptions, WorkerSettings } from "./worker/worker-options.ts";
export type { ClusterAddress, ClusterSecurity, ClusterTls } from "./wire/cluster-link.ts";
export { startMaster, type ClusterMaster, type MasterOptions } from "./master/master.ts";
export { connectCluster, type ClusterDriver, type ConnectClusterOptions } from "./driver/connect-cluster.ts";
export type { CoordOptions } from "./coordination/coord-place.ts";
export type { SpeculationSettings } from "./master/speculation.ts";
export type { LaunchedWorkers, Launcher, LaunchProblem, LaunchRequest } from "./launch/launcher.ts";
export { kubernetesLauncher, type KubernetesOptions } from "./launch/kubernetes-launcher.ts";
export type { KubernetesAccess } from "./launch/kubernetes-api.ts";
export type { PodContainer, PodTemplate } from "./launch/kubernetes-job.ts";
export { yarnLauncher, type YarnOptions } from "./launch/yarn-launcher.ts";
export type { ProgramOptions } from "./wire/driver-program.ts";
export { listProject, type ProjectListing } from "../shipping/project/list-project.ts";
export { packProject } from "../shipping/project/pack-project.ts";
export type { ProjectOptions } from "../shipping/project/project-options.ts";
export type { OmissionReason } from "../shipping/project/walk-project.ts";
