/**
 * Finds the state of each step during a failed test. The first source with something to say decides, so their
 * order is the table of docs/internals/self-checks.md. rule.ts draws the conclusion.
 */
import { minuteMs } from '../../../../common/durations.ts'
import { dnsCacheMs } from '../../../../common/limits.ts'
import { isPossibleFailure } from '../../../../common/outcomes.ts'
import {
  certainImpairments,
  type Impairment,
  type ImpairmentsSeen,
  impairmentCodes,
} from '../../fleet/impairments.ts'
import {
  expiredCertificate,
  type FailedTestContext,
  hasStartedSince,
  type NewestReturn,
  type OwnTest,
} from './record.ts'
import { selfChecksAround, stepByReferences, tookStep } from './references.ts'
import {
  assumedSteps,
  type ProbeStep,
  portStepOf,
  type StepFinding,
  type StepSource,
  type StepState,
  stepsBrokenBy,
  stepsOfFailure,
  wasRelayed,
} from './steps.ts'
import { failsAlike, referencesFailAlike } from './witnesses.ts'

type Look = (step: ProbeStep, failure: FailedTestContext) => StepFinding | false | undefined

const works = (source: StepSource): StepFinding => ({ state: 'works', source })

/** The steps that need another server to show that they work. */
const networkSteps: readonly ProbeStep[] = ['resolving', 'port_25', 'port', 'tls', 'inbox']

const impairedBy =
  (codes: readonly Impairment[]): Look =>
  (step, { test, record }) => {
    const spans = record.impaired.filter(
      ({ code, noticed_ms, until_ms }) =>
        codes.includes(code) &&
        stepsBrokenBy[code].includes(step) &&
        noticed_ms - (unnoticedMs[code] ?? 0) <= test.finished_ms &&
        (until_ms ?? Number.POSITIVE_INFINITY) >= test.started_ms,
    )
    if (spans.length === 0) return false
    // A server that still takes mail long after the sender's domain went missing does not check it.
    const cleared_from_ms = Math.min(...spans.map(({ noticed_ms }) => noticed_ms)) + dnsCacheMs
    return { state: 'broken', source: 'impairment', ...(step === 'sender' && { cleared_from_ms }) }
  }

/** How long these can have spoiled results before anything shows them. */
const unnoticedMs: ImpairmentsSeen = { return_domain_missing: 6 * minuteMs, clock_wrong: minuteMs }

/** Reads a missing return domain from the result, because no coordinator may be running to notice it. */
const ownDomainMissing: Look = (step, { test }) =>
  test.reason_code === 'own_domain_missing' &&
  stepsBrokenBy.return_domain_missing.includes(step) && { state: 'broken', source: 'impairment' }

/** Doubts the sender after its domain's repair, until a pass. Servers remember a missing name for a while. */
const missingDomainCached: Look = (step, { test, record }) => {
  const repairsMs = record.impaired.flatMap(({ code, until_ms }) =>
    code === 'return_domain_missing' && until_ms !== null && until_ms < test.started_ms ? until_ms : [],
  )
  const cleared_from_ms = Math.max(...repairsMs)
  return (
    step === 'sender' &&
    test.started_ms <= cleared_from_ms + dnsCacheMs && {
      state: 'broken',
      source: 'dns_cache',
      cleared_from_ms,
    }
  )
}

/** Marks the step at which the test failed, because nothing shows which is at fault. */
const contradictedWidely: Look = (step, { test, record, monitor }) =>
  record.fails_widely === true &&
  step === stepsOfFailure(test, monitor).at(-1) && { state: 'broken', source: 'contradiction' }

const peerSteps: readonly ProbeStep[] = ['resolving', 'port_25', 'inbox']

const peerAnswered: Look = (step, { test }) =>
  test.peer_check === 'passed' && peerSteps.includes(step) && works('peer')

/** Clears the steps that the probe checks before it reports a failure (probe/runner/held-steps.ts). */
const controlMessageArrived: Look = (step, { test }) =>
  (step === 'forward_mailbox' || (wasRelayed(test) && (step === 'relay' || step === 'inbox'))) &&
  works('control_message')

/** Clears every port but 25, which providers block on its own. */
const lookupWorked: Look = (step, { test }) =>
  test.network_ok === true && (step === 'resolving' || step === 'port') && works('control_lookup')

/** Stages from common/smtp/client.ts. Until EHLO is answered, it may not be a mail server. */
const beforeDialogue: readonly (string | null)[] = [null, 'connect', 'banner', 'ehlo']

const wasSilent = ({ outcome, stage }: OwnTest): boolean =>
  outcome === 'unreachable' && beforeDialogue.includes(stage)

/** Clears the steps before the server's answer. */
const serverAnswered: Look = (step, failure) => {
  const { test } = failure
  const hasFoundServer = test.outcome !== 'dns' && (!wasSilent(test) || Boolean(test.mx))
  const isProven: Partial<Record<ProbeStep, boolean>> = {
    resolving: hasFoundServer || test.reason_code === 'no_such_server',
    port_25: !wasSilent(test),
    port: !wasSilent(test),
    tls: step === 'tls' && (test.stage === expiredCertificate || !distrustsReferences(failure)),
    mailbox: true,
  }
  return isProven[step] && works('answer')
}

/** The probe does not trust the reference servers either, so its list of authorities may be at fault. */
const distrustsReferences = (failure: FailedTestContext): boolean => {
  const reached = selfChecksAround(failure).filter((selfCheck) => tookStep('port_25', selfCheck))
  return reached.length > 0 && !reached.some((selfCheck) => tookStep('tls', selfCheck))
}

const isSinceElsewhere = (other: NewestReturn, { test, monitor }: FailedTestContext): boolean =>
  other.domain !== monitor.domain && hasStartedSince(test, other)

const tookStepSince = (
  step: ProbeStep,
  others: readonly NewestReturn[],
  failure: FailedTestContext,
): boolean =>
  others.some((other) => isSinceElsewhere(other, failure) && tookStep(step, { ...other, outcome: 'ok' }))

const greetingsOnPort = ({ test, record, monitor }: FailedTestContext) =>
  record.greetings.filter(({ port }) => port === (test.port ?? monitor.port))

/** Clears a service's port if another server answered on it. Reference servers use only port 25. */
const serviceAnsweredElsewhere: Look = (step, failure) =>
  networkSteps.includes(step) &&
  portStepOf(failure.test, failure.monitor) === 'port' &&
  step !== 'inbox' &&
  tookStepSince(step, greetingsOnPort(failure), failure) &&
  works('pass_elsewhere')

/** Relayed messages do not use port 25. */
const ignoresMessages = (step: ProbeStep, { record }: FailedTestContext): boolean =>
  step === 'port_25' && record.has_relay === true

const references: Look = (step, failure) =>
  networkSteps.includes(step) && !ignoresMessages(step, failure) && stepByReferences(step, failure)

/** Marks the step as broken, but voids no failure, because the peers may have stopped themselves. */
const peersStopped: Look = (step, { test }) =>
  test.peer_check === 'stopped' && peerSteps.includes(step) && { state: 'broken', source: 'peer' }

/** Takes a refusal as an answer if no peer can tell. Providers block port 25 by dropping packets. */
const connectionRefused: Look = (step, { test: { network_ok, peer_check, reason_code } }) =>
  step === 'port_25' &&
  network_ok === true &&
  !peer_check &&
  reason_code === 'connection_refused' &&
  works('answer')

/** Marks port 25 as broken if the silent server has since taken a message from the probe's relay. */
const relayGotThrough: Look = (step, { test, record, monitor }) =>
  step === 'port_25' &&
  record.has_relay === true &&
  record.returns.some((back) => back.domain === monitor.domain && hasStartedSince(test, back)) && {
    state: 'broken',
    source: 'relayed_pass',
  }

const passedElsewhere: Look = (step, failure) => {
  const returns = ignoresMessages(step, failure) ? [] : failure.record.returns
  const others = [...returns, ...(step === 'inbox' ? [] : greetingsOnPort(failure))]
  return (
    networkSteps.includes(step) &&
    tookStepSince(step, others, failure) && { ...works('pass_elsewhere'), is_later: true }
  )
}

const looks: readonly Look[] = [
  impairedBy(certainImpairments),
  contradictedWidely,
  peerAnswered,
  controlMessageArrived,
  lookupWorked,
  serverAnswered,
  serviceAnsweredElsewhere,
  impairedBy(impairmentCodes),
  ownDomainMissing,
  missingDomainCached,
  references,
  peersStopped,
  connectionRefused,
  relayGotThrough,
  passedElsewhere,
]

function findingOf(step: ProbeStep, failure: FailedTestContext): StepFinding {
  for (const look of looks) {
    const finding = look(step, failure)
    if (finding) return finding
  }
  return { state: assumedSteps.includes(step) ? 'works' : 'unknown', source: 'none' }
}

/** The step that would explain it if others fail too. None if something has got through it since. */
function suspectStepOf(failure: FailedTestContext): ProbeStep | undefined {
  const { test, record, monitor } = failure
  const isForwardLost = monitor.kind === 'forward' && test.outcome === 'timeout'
  if (test.peer_check === 'passed' || wasRelayed(test) || isForwardLost) return undefined
  const port = portStepOf(test, monitor)
  if (port === 'port_25' && referencesFailAlike(failure)) return port
  const messagesStopped = port === 'port_25' && (record.intercepted_ms ?? 0) >= test.started_ms
  if (!messagesStopped && !failsAlike(failure)) return undefined
  const isMessage = (test.port ?? monitor.port) === null
  const hasReturned =
    record.peer_message_ms >= test.started_ms ||
    record.returns.some((back) => isSinceElsewhere(back, failure))
  const wasGreeted = (step: ProbeStep) => tookStepSince(step, greetingsOnPort(failure), failure)
  if (test.outcome === 'dns')
    return test.network_ok || hasReturned || wasGreeted('resolving') ? undefined : 'resolving'
  if (test.outcome === 'tls' && test.stage !== expiredCertificate)
    return (isMessage && hasReturned) || wasGreeted('tls') ? undefined : 'tls'
  if (wasSilent(test) && wasGreeted(port)) return undefined
  // Nothing intercepts a service's port and then speaks its protocol.
  if (port === 'port' && !isMessage) return wasSilent(test) ? port : undefined
  // A host that intercepts port 25 can answer EHLO, but it cannot make a message come back.
  return hasReturned ? undefined : port
}

export const needsSteps = ({ outcome }: Pick<OwnTest, 'outcome'>): boolean => isPossibleFailure(outcome)

/** The state of each step that the test depended on. Empty unless the test failed. */
export function readSteps(failure: FailedTestContext): StepState[] {
  const { test, monitor } = failure
  if (!needsSteps(test)) return []
  const suspect = suspectStepOf(failure)
  return stepsOfFailure(test, monitor).map((step): StepState => {
    const found = { step, ...findingOf(step, failure) }
    // With a working uplink, servers that fail together are as likely as a firewall.
    return step === suspect ? { ...found, if_alone: test.network_ok ? 'unknown' : 'broken' } : found
  })
}
