/** Adds the diagnosis to an incident's cause, once for the customer and once for the operator. */
import { hourMs } from '../../../common/durations.ts'
import { hasPassedDuring, type Member, partName } from '../monitors/mail-system.ts'
import type { ReporterEvidence } from './by-reporter.ts'
import type { Cause } from './cause.ts'
import { causeText } from './cause-text.ts'
import { diagnose, type FailedTest, type OtherMonitor, type Surroundings } from './diagnose.ts'

export type CauseEvidence = Omit<Surroundings, 'reporters'> & {
  /** `is_customers`: the incident's customer owns it. */
  reporters: readonly (Omit<ReporterEvidence, 'is_read_by_owner'> & { is_customers: boolean })[]
}

export const causeFor = (cause: Cause, isOperator: boolean): Cause =>
  (isOperator ? cause.for_operator : undefined) ?? cause

/** `plain`: the cause by the test's own result. `before`: the incident's cause so far. */
export function explainCause(plain: Cause, test: FailedTest, evidence: CauseEvidence, before?: Cause): Cause {
  const viewOf = (isOperator: boolean): Cause => {
    const reporters = evidence.reporters.map(({ is_customers, ...reporter }) => ({
      ...reporter,
      is_read_by_owner: isOperator || is_customers,
    }))
    const now = withDiagnosis(plain, test, { ...evidence, reporters })
    return before === undefined ? now : revised(causeFor(before, isOperator), now, evidence.now_ms)
  }
  const isSame = evidence.reporters.every(({ is_customers }) => is_customers) && !before?.for_operator
  return isSame ? viewOf(false) : { ...viewOf(false), for_operator: viewOf(true) }
}

function withDiagnosis(plain: Cause, test: FailedTest, around: Surroundings): Cause {
  const { finding, ...diagnosis } = diagnose(test, around)
  // If the probe is in doubt, only the server's own records show anything about the server.
  if (plain.place === 'our_side' && finding?.source !== 'reporter')
    return { ...plain, diagnosis: { direction: null, suspects: [], passed: [], test_id: test.id } }
  const facts = { ...plain.facts, finding }
  return { ...plain, text: causeText(facts), facts, diagnosis }
}

/** What a reporter has seen stays, also when the message has left the queue and the mail log. */
function revised(before: Cause, now: Cause, nowMs: number): Cause {
  const { diagnosis, facts } = before
  if (diagnosis === undefined || now.diagnosis === undefined) return now
  if (facts.finding?.source === 'reporter' && weightOf(now) < weightOf(before)) {
    const kept = { ...now.facts, finding: facts.finding }
    return { ...now, text: causeText(kept), facts: kept, diagnosis }
  }
  const found_ms = diagnosis.found_ms ?? (isNews(before, now) ? nowMs : undefined)
  return { ...now, diagnosis: { ...now.diagnosis, found_ms } }
}

const weightOf = ({ facts, diagnosis }: Cause): number =>
  facts.finding?.source === 'reporter' ? (diagnosis?.is_fault ? 2 : 1) : 0

/** It names one step, and a step or a reason that was not known before. */
export function isNews(before: Cause, now: Cause): boolean {
  if (now.facts.finding === undefined || now.diagnosis?.suspects.length !== 1) return false
  const knows = ({ facts, diagnosis }: Cause) => {
    const reporter = facts.finding?.source === 'reporter' ? facts.finding : undefined
    const response = reporter === undefined ? facts.response : reporter.response
    return {
      step: diagnosis?.suspects.join(),
      reason: Boolean(response),
      problem: Boolean(reporter?.problem),
    }
  }
  const then = knows(before)
  const since = knows(now)
  return since.step !== then.step || (since.reason && !then.reason) || (since.problem && !then.problem)
}

/** A monitor that has been down for longer than this before the outage is no part of it. */
const relatedMs = hourMs

/** `members`: all monitors of the mail system `name`. */
export function otherMonitors(
  system: { name: string; members: readonly Member[] },
  outage: { monitor_id: string; since_ms: number; now_ms: number },
): OtherMonitor[] {
  const { since_ms, now_ms } = outage
  return system.members.flatMap((member): OtherMonitor[] => {
    const { monitor_id, kind, incident } = member
    if (monitor_id === outage.monitor_id) return []
    const name = partName(system.name, member, system.members)
    if (incident === null)
      return hasPassedDuring(member, { since_ms, down_ms: now_ms }) ? [{ name, kind }] : []
    const { facts, diagnosis } = incident.cause ?? {}
    if (incident.kind !== 'down' || incident.since_ms < since_ms - relatedMs || !facts || !diagnosis)
      return []
    // Two monitors must not quote each other.
    const own = facts.finding?.source === 'monitor' ? { ...facts, finding: undefined } : facts
    return [{ name, kind, failure: { facts: own, suspects: diagnosis.suspects } }]
  })
}
