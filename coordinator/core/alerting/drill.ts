/**
 * A drill is a subject of the alerting engine that has no problem behind it. It takes one round of a policy,
 * and nothing holds it or groups it with others.
 */
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { roundGapS } from './escalation.ts'
import { forecast } from './forecast.ts'
import type { AlertSubject, Policy, RunInput } from './inputs.ts'
import type { LadderAlert } from './ladder.ts'

export type Drill = {
  id: string
  /** The owner of the policy. */
  customer_id: string
  name: string
  code: string
  /** Null at the policy's own pace. */
  max_wait_s: number | null
  started_ms: number
  ends_ms: number
  ending: 'acknowledged' | 'stopped' | null
}

export const drillStatuses = ['running', 'acknowledged', 'unanswered', 'stopped'] as const

export const statusOfDrill = ({ ending, ends_ms }: Drill, nowMs: number): (typeof drillStatuses)[number] =>
  ending ?? (ends_ms <= nowMs ? 'unanswered' : 'running')

/** One round. A fast drill begins at once. */
function pacedPolicy({ id, steps }: Policy, maxWaitS: number | null): Policy {
  const waitS = (afterS: number, index: number) =>
    maxWaitS === null ? afterS : Math.min(afterS, index === 0 ? 0 : maxWaitS)
  return {
    id,
    steps: steps.map((step, index) => ({ ...step, after_s: waitS(step.after_s, index) })),
    repeat: 0,
    remind_after_s: null,
  }
}

export const fastAnswerMs = 5 * minuteMs

/** Its steps, and the time that the last person has to answer: until the next round would begin. */
export function drillLengthMs(policy: Policy, maxWaitS: number | null): number {
  const stepsS = pacedPolicy(policy, maxWaitS).steps.reduce((sum, { after_s }) => sum + after_s, 0)
  return stepsS * secondMs + (maxWaitS === null ? roundGapS * secondMs : fastAnswerMs)
}

/** `policy` is null if it has been deleted, or its customer is suspended. */
export function drillSubject(drill: Drill, policy: Policy | null, nowMs: number): AlertSubject {
  const { id, name, code, started_ms, ends_ms } = drill
  const isOver = statusOfDrill(drill, nowMs) !== 'running'
  return {
    id,
    customer: { id: drill.customer_id, name: '' },
    monitor_id: id,
    monitor_name: name,
    mail_system_id: null,
    mail_system_name: null,
    server: null,
    server_name: null,
    is_warning: false,
    was_unconfirmed: false,
    incident: null,
    warning: null,
    drill: { alert: { type: 'drill', name, code }, ends_ms },
    since_ms: started_ms,
    opened_ms: started_ms,
    is_failing: true,
    end: isOver ? { at_ms: ends_ms, recovered_ms: ends_ms, by: 'resolved', votes: [] } : null,
    acknowledged: null,
    policy: policy && pacedPolicy(policy, drill.max_wait_s),
    has_team: false,
    windows: [],
    maintenance: { current: null, ended_ms: null },
    grace_ms: 0,
    is_new: false,
    is_edited: false,
    progress: {},
    log: [],
  }
}

/** Enough for the longest policy, whose steps take two runs each, and for handovers between them. */
const forecastRunsMax = 60

/** The messages that are still to come if nobody acknowledges. */
export function plannedMessages(
  subject: AlertSubject,
  facts: Pick<RunInput, 'now_ms' | 'is_team' | 'contacts' | 'schedules'>,
): LadderAlert[] {
  const operator = { wait_ms: 0, reachable_until_ms: 0, unevaluated_systems: 0 }
  const input = { ...facts, subjects: [subject], mass_outage: null, operator }
  return forecast(input, subject, forecastRunsMax).alerts
}

export const paidMessagesIn = (messages: readonly Pick<LadderAlert, 'channel'>[]) => ({
  sms: messages.filter(({ channel }) => channel === 'sms').length,
  calls: messages.filter(({ channel }) => channel === 'voice').length,
})
