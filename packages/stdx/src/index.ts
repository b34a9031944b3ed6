export {
  formatAddress,
  isLoopback,
  parseAddress,
  problemOfHostHeader,
  withoutBrackets,
  type HostPort,
} from "./address.ts";
export { alignColumns } from "./align-columns.ts";
export { assert, InvariantError } from "./assert.ts";
export { BuilderStep } from "./builder-step.ts";
export { builtInClassNamed, builtInClassOf, hasBuiltInClasses, remedyForBuiltIn } from "./built-in-classes.ts";
export { callChecks, type CallChecks } from "./call-checks.ts";
export { isFromIteration } from "./check-arguments.ts";
export { type ForeignOption, type OptionNames, type OptionRules } from "./check-options.ts";
export { ChurningMap } from "./churning-map.ts";
export { copyBytes } from "./copy-bytes.ts";
export { copyDate, createDay, isMarkedDay, markDay, packDate, unpackDate } from "./days.ts";
export { pause, startDeadline, timerMsMax } from "./deadline.ts";
export { dialOptions } from "./dial-options.ts";
export { detailOf, detailsOf, hasRemedy, ownDetailsOf, withDetails, type ErrorDetail } from "./error-details.ts";
export { guardListeners, runGuarded, type EventNames } from "./guard-listeners.ts";
export { inParallel } from "./in-parallel.ts";
export { isError, messageOf } from "./is-error.ts";
export { isUnresolvedName } from "./is-unresolved-name.ts";
export { checkNumber, kinds, problemsOfValues, type Kind } from "./kinds.ts";
export { deadlineSignal, linkSignals, type LinkedSignal } from "./linked-signal.ts";
export { guardLogger, lineLogger, logWarnings, warnLate, withLogger, type LineLoggerOptions } from "./logger.ts";
export { createMutex, type Mutex } from "./mutex.ts";
export { editDistance, nearestName } from "./nearest-name.ts";
export { offAbort, onAbort } from "./on-abort.ts";
export { createPrng, mixSeed, type Prng } from "./prng.ts";
export { processClock, type ProcessClock } from "./process-clock.ts";
export { prometheusMetric, type MetricSample } from "./prometheus-metric.ts";
export { raceAbort } from "./race-abort.ts";
export { hideCredentials, hideLogins } from "./hide-credentials.ts";
export { reportLoss, type Loss } from "./report-loss.ts";
export { findRoundedInteger } from "./rounded-integers.ts";
export { createBackoff, retry, type Backoff, type RetryPolicy } from "./retry.ts";
export { showValue } from "./show-value.ts";
export {
  currentWarningSink,
  emitWarning,
  forgetWarnings,
  raiseAnyWarning,
  raiseWarning,
  type AdviceCode,
  warningCodes,
  warnOnce,
  withWarningSink,
  type Warning,
  type WarningCode,
  type WarningSink,
} from "./warnings.ts";
export { clientTlsNames } from "./tls-names.ts";
export { whenUnreachable } from "./when-unreachable.ts";
export { codeInMessage, withoutCode } from "./without-code.ts";
export { isOutOfSpace } from "./is-out-of-space.ts";
