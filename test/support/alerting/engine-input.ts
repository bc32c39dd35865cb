/** The input of one run of the engine: an outage whose policy alerts Ann by SMS. */
import { minuteMs } from '../../../common/durations.ts'
import type { AlertSubject, Policy, RunInput } from '../../../coordinator/core/alerting/inputs.ts'

export const nowMs = Date.UTC(2026, 10, 23, 3, 12)
export const phone = '+61491570156'
export const policy: Policy = {
  id: 'p',
  steps: [{ after_s: 0, contact_ids: ['ann'] }],
  repeat: 0,
  remind_after_s: null,
}

export const outage = (changes: Partial<Omit<AlertSubject, 'incident' | 'warning'>>): AlertSubject => ({
  id: 'i',
  monitor_id: 'm',
  monitor_name: 'Mail',
  customer: { id: 'c', name: 'Acme' },
  mail_system_id: null,
  mail_system_name: null,
  server: null,
  server_name: null,
  is_warning: false,
  was_unconfirmed: false,
  since_ms: nowMs - minuteMs,
  opened_ms: nowMs - 1,
  is_failing: true,
  end: null,
  acknowledged: null,
  policy,
  has_team: false,
  windows: [],
  maintenance: { current: null, ended_ms: null },
  grace_ms: 0,
  is_new: false,
  is_edited: false,
  progress: {},
  log: [],
  warning: null,
  incident: {
    status: 'down',
    code: 'K7QX',
    cause: {
      outcome: 'unreachable',
      place: 'connection',
      text: 'no connection',
      facts: { code: 'verbatim', reason: 'no connection' },
    },
    votes: [],
    monitor_kind: 'smtp',
    flapping: false,
    down_ms: nowMs - 1,
    corroborated_ms: null,
    put_off: null,
    monitor_status: 'down',
  },
  ...changes,
})

export function runOf(subject: AlertSubject, changes: Partial<RunInput> = {}): RunInput {
  const method = {
    recipient: 'sms',
    contact_method_id: 'sms',
    channel: 'sms',
    address: phone,
    contact_id: 'ann',
    contact_name: 'Ann',
    is_disabled: false,
  } as const
  return {
    now_ms: nowMs,
    is_team: false,
    subjects: [subject],
    contacts: new Map([['ann', { id: 'ann', name: 'Ann', methods: [method] }]]),
    schedules: new Map(),
    mass_outage: null,
    operator: { wait_ms: 0, reachable_until_ms: 0, unevaluated_systems: 0 },
    ...changes,
  }
}
