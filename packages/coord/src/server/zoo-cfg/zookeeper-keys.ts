const words = (text: string): readonly string[] => text.trim().split(/\s+/);
const below = (prefix: string, text: string): readonly string[] => words(text).map((name) => `${prefix}${name}`);

const tlsNames = `
  allowReverseDnsLookup authProvider ciphersuites clientAuth clientHostnameVerification context.supplier.class crl
  enabledProtocols handshakeDetectionTimeoutMillis hostnameVerification ocsp protocol sslProvider
  keyStore.location keyStore.password keyStore.passwordPath keyStore.type
  trustStore.location trustStore.password trustStore.passwordPath trustStore.type`;

/**
 * The settings of Apache ZooKeeper 3.4 to 3.9 that this server does not read, by the names in its administrator's guide
 * and by those of its system properties.
 */
export const otherZooKeeperKeys: readonly string[] = [
  ...below("ssl.", tlsNames),
  ...below("ssl.quorum.", tlsNames),
  ...below(
    "admin.",
    "commandURL httpVersion idleTimeout portUnification rateLimiterIntervalInMS restore.enabled snapshot.enabled",
  ),
  ...below("commitProcessor.", "maxCommitBatchSize maxReadBatchSize numWorkerThreads shutdownTimeout"),
  ...below("connection", "DecreaseRatio DropDecrease DropIncrease FreezeTime"),
  ...below("connection_throttle_", "decrease_ratio drop_decrease drop_increase freeze_time weight_enabled"),
  ...below("connection_throttle_", "global_session_weight local_session_weight renew_session_weight"),
  ...below("kerberos.", "canonicalizeHostNames minReLoginTimeMs removeHostFromPrincipal removeRealmFromPrincipal"),
  ...below(
    "leader.",
    "ackLoggingFrequency closeSocketAsync maxConcurrentDiffSyncs maxConcurrentSnapSyncs maxTimeToWaitForEpoch",
  ),
  ...below(
    "metricsProvider.",
    "exportJvmInfo httpsPort httpVersion maxQueueSize numWorkerThreads workerShutdownTimeoutMs",
  ),
  ...below("multiAddress.", "enabled reachabilityCheckEnabled reachabilityCheckTimeoutMs"),
  ...below(
    "netty.",
    "advancedFlowControl.enabled server.earlyDropSecureConnectionHandshakes server.outstandingHandshake.limit",
  ),
  ...below("nio.", "directBufferBytes numSelectorThreads numWorkerThreads sessionlessCnxnTimeout shutdownTimeout"),
  ...below("observer.", "election.DelayMs reconnectDelayMs syncEnabled"),
  ...below("pathStats.", "delay enabled initialDelay maxDepth sampleRate slotCapacity slotDuration topPathMax"),
  ...below("quorum.auth.", "enableSasl learnerRequireSasl serverRequireSasl kerberos.servicePrincipal"),
  ...below("quorum.auth.", "learner.loginContext learner.saslLoginContext server.loginContext server.saslLoginContext"),
  ...below("request", "StaleConnectionCheck StaleLatencyCheck ThrottleDropStale ThrottleLimit ThrottleStallTime"),
  ...below("request_", "stale_connection_check stale_latency_check throttler.shutdownTimeout"),
  ...below("request_throttle_", "drop_stale max_requests stall_time"),
  ...below("watcherClean", "IntervalInSeconds ThreadsNum Threshold"),
  ...words(`
    advancedFlowControlEnabled allowSaslFailedClients audit.impl.class bitHashCacheSize client.certReload
    client.portUnification client.secure clientCnxnSocket clientTcpKeepAlive closeSessionTxn.enabled cnxTimeout
    commitLogCount datadir.autocreate db.autocreate digest.enabled disableAutoWatchReset electionAlg
    electionPortBindRetry emulate353TTLNodes enableEagerACLCheck fastleader.maxNotificationInterval
    fastleader.minNotificationInterval fips-mode flushDelay follower.skipLearnerRequestToNextProcessor
    forceSnapshotSync forceSync forward_learner_requests_to_commit_processor_disabled intBufferStartingSizeBytes
    IPAuthenticationProvider.usexforwardedfor jaasLoginRenew jute.maxbuffer.extrasize kinit largeRequestMaxBytes
    largeRequestThreshold leaderConnectDelayDuringRetryMs leaderServes learner.asyncSending learner.closeSocketAsync
    letAnySaslUserDoX localSessionsEnabled localSessionsUpgradingEnabled maxBatchSize maxConcurrentDiffSyncs
    maxConcurrentSnapSyncs maxGetChildrenResponseCacheSize maxInProcessingDeadWatchers maxResponseCacheSize
    maxTimeToWaitForEpoch maxWriteQueuePollTime messageTracker.BufferSize messageTracker.Enabled
    observerMaster.sizeLimit observerMasterPort oraclePath outstandingHandshake.limit portUnification preAllocSize
    quorum.cnxn.threads.size quorumCnxnTimeoutMs request.timeout requireKerberosConfig
    SASLAuthenticationProvider.superPassword security.auth_to_local serializeLastProcessedZxid.enabled
    server.principal server.realm serverCnxnFactory skipACL snapshot.compression.method snapshot.trust.empty
    snapshotSizeFactor sslQuorumReloadCertFiles syncEnabled throttled_op_wait_time throttledOpWaitTime traceFile
    txnLogSizeLimitInKb version watchManagerName znode.container.maxNeverUsedIntervalMs znode.container.maxPerMinute`),
];

/** Families of keys whose names are free, or which ZooKeeper's scripts set for its logs. */
const families =
  /^(authProvider|superUser|sasl|jmx|log|root|console|tracelog|auditlog|metricsProvider\.(ssl|prometheus\w+))(\.|$)/;

export function isZooKeeperKey(key: string): boolean {
  return otherZooKeeperKeys.includes(key) || families.test(key);
}

/** The settings that this server reads as booleans. Java takes every word but `true` for false, also `yes`. */
export const flagKeys: ReadonlySet<string> = new Set([
  ...below("admin.", "enableServer forceHttps needClientAuth"),
  ...below("ssl.", "crl ocsp quorum.crl quorum.ocsp quorum.hostnameVerification quorum.clientHostnameVerification"),
  ...words(`
    audit.enable DigestAuthenticationProvider.enabled enforce.auth.enabled enforceQuota extendedTypesEnabled
    quorum.auth.enableSasl quorumListenOnAllIPs readonlymode.enabled reconfigEnabled sessionRequireClientSASLAuth
    sslQuorum tutti.networkTrusted`),
]);
