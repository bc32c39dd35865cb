/** The label, icon and tone of every status. A status is never shown by colour alone. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { NotificationKind } from '../../core/notifications/alert.ts'
import type { Decision, Monitor, Notification, Outcome, Probe, VerdictWord } from '../api/resources.ts'
import { type KindText, textForKind } from './kinds.ts'

export type Tone = 'good' | 'warn' | 'bad' | 'unsure' | 'idle'
export type Shape =
  'check' | 'clock' | 'alert' | 'half' | 'cross' | 'question' | 'dash' | 'dots' | 'ring' | 'pause'
export type Mark = { tone: Tone; shape: Shape; word: string; meaning: string }

const mark = (tone: Tone, shape: Shape, word: string, meaning: string): Mark => ({
  tone,
  shape,
  word,
  meaning,
})
type MarkByKind = Omit<Mark, 'word' | 'meaning'> & { word: KindText; meaning: KindText }
const byKind = (tone: Tone, shape: Shape, word: KindText, meaning: KindText): MarkByKind => ({
  tone,
  shape,
  word,
  meaning,
})
const markOf = ({ word, meaning, ...shown }: MarkByKind, kind: Kind): Mark => ({
  ...shown,
  word: textForKind(word, kind),
  meaning: textForKind(meaning, kind),
})

/** For an unknown status from a newer coordinator. */
const unknownMark = (word: string): Mark => mark('idle', 'question', humanise(word), '')

const decisions: Record<Decision, MarkByKind> = {
  up: byKind('good', 'check', 'Up', {
    mail: 'Replies arrive on time.',
    service: 'The service responds on time.',
  }),
  slow: byKind('warn', 'clock', 'Slow', 'Tests pass, but exceed the latency threshold. No alert is sent.'),
  suspected: byKind(
    'warn',
    'alert',
    'Suspected',
    'A test failed. It must be confirmed before an alert is sent.',
  ),
  partial: byKind('warn', 'half', 'Partial', 'Tests pass from some locations and fail from others.'),
  down: byKind('bad', 'cross', 'Down', 'Tests are failing, and the failure is confirmed.'),
  unconfirmed: byKind(
    'unsure',
    'question',
    'Unconfirmed',
    'The status cannot be determined, usually because too few probes are healthy.',
  ),
  pending: byKind('idle', 'ring', 'Pending', 'Waiting for the first successful test. No alerts until then.'),
}

export type DisplayStatus = Decision | 'paused'

export const statusOf = ({ decision, pause }: Pick<Monitor, 'decision' | 'pause'>): DisplayStatus =>
  pause ? 'paused' : decision

const paused = mark('idle', 'pause', 'Paused', 'No tests run and no alerts are sent.')

const verdicts: Record<VerdictWord, MarkByKind> = {
  pass: byKind('good', 'check', 'pass', {
    mail: 'A valid reply arrived on time.',
    service: 'The service responded on time.',
  }),
  slow: byKind('warn', 'clock', 'slow', {
    mail: 'The reply was slow.',
    service: 'The service responded slowly.',
  }),
  fail: byKind('bad', 'cross', 'fail', 'The test failed, and the probe passed its self-check.'),
  abstain: byKind(
    'idle',
    'dash',
    'not counted',
    'This result does not count: the probe may be unhealthy, or the server blocks its address.',
  ),
  no_data: byKind('idle', 'dots', 'no data', 'No recent test from this location.'),
}

const outcomes: Record<Outcome, MarkByKind> = {
  ok: byKind('good', 'check', 'passed', {
    mail: 'A valid reply arrived on time.',
    service: 'The service responded on time.',
  }),
  slow: byKind('warn', 'clock', 'slow', 'The test passed, but exceeded the latency threshold.'),
  timeout: byKind(
    'bad',
    'cross',
    { mail: 'no reply', service: 'no response' },
    {
      mail: 'The message was accepted, but no reply arrived within the timeout.',
      service: 'The service did not respond within the timeout.',
    },
  ),
  echo: byKind(
    'bad',
    'cross',
    'plain forward',
    'The message was forwarded back without a responder’s timestamp.',
  ),
  bounced: byKind('bad', 'cross', 'bounced', 'The message was accepted, then bounced.'),
  refused: byKind('bad', 'cross', 'rejected', {
    mail: 'The mail server rejected the message permanently.',
    service: 'The server rejected the request.',
  }),
  deferred: byKind('bad', 'cross', 'deferred', {
    mail: 'The mail server kept deferring the message until the timeout.',
    service: 'The server reported a temporary failure.',
  }),
  unreachable: byKind('bad', 'cross', 'unreachable', 'Could not connect to the mail server.'),
  tls: byKind('bad', 'cross', 'TLS failed', 'The TLS handshake failed.'),
  dns: byKind('bad', 'cross', 'DNS failed', 'The mail server’s hostname could not be resolved.'),
  auth: byKind('bad', 'cross', 'login failed', 'The mail server rejected the login.'),
  over_limit: byKind('bad', 'cross', 'over limit', 'The mailbox exceeds a limit set on this monitor.'),
  blocked: byKind(
    'idle',
    'dash',
    'blocked',
    'The mail server blocks this probe’s address. The result does not count.',
  ),
  not_run: byKind('idle', 'dash', 'not run', 'The probe could not run this test. The result does not count.'),
}

const notificationStates: Record<Notification['state'], Mark> = {
  pending: mark('idle', 'ring', 'queued', 'Not yet submitted to the provider.'),
  sending: mark('idle', 'clock', 'sending', 'Being submitted to the provider.'),
  accepted: mark('good', 'check', 'accepted', 'Accepted by the provider.'),
  failed: mark('bad', 'cross', 'failed', 'It was not accepted, and is not retried.'),
  cancelled: mark('idle', 'dash', 'cancelled', 'No longer needed.'),
}

const deliveryStates: Record<NonNullable<Notification['delivery']>, Mark> = {
  awaited: mark('idle', 'clock', 'receipt awaited', 'The provider has not reported the delivery yet.'),
  delivered: mark('good', 'check', 'delivered', 'The provider reports that it reached the phone.'),
  failed: mark('bad', 'cross', 'not delivered', 'The provider reports that it did not reach the phone.'),
  unanswered: mark('warn', 'cross', 'not answered', 'Nobody took the call.'),
  missing: mark('warn', 'dash', 'no receipt', 'No delivery receipt came. It may or may not have arrived.'),
}

/** Labels for the notification kinds. */
const notificationKinds: Record<NotificationKind, string> = {
  down: 'Down',
  diagnosis: 'Diagnosis',
  resolved: 'Resolved',
  past: 'Past outage',
  fleet: 'Mass outage',
  fleet_over: 'Mass outage over',
  blind: 'Monitoring outage',
  blind_resolved: 'Monitoring restored',
  absence: 'Mailscout was down',
  acknowledged: 'Acknowledgement',
  reminder: 'Reminder',
  warning: 'Warning',
  warning_cleared: 'Warning cleared',
  destination_disabled: 'Destination disabled',
  destination_failing: 'Destination failing',
  test: 'Monthly test',
  drill: 'Drill',
  reply_answer: 'Answer to a reply',
  unreached: 'Alert not delivered',
  unreached_over: 'No undelivered alerts',
  fault: 'Fault in Mailscout',
  fault_over: 'Fault in Mailscout is over',
  probe_rejected: 'Probe rejected',
  relay_capped: 'Relay cap reached',
  probe_listed: 'Probe on a blocklist',
  sms_exceeded: 'Daily SMS limit exceeded',
  unconfirmed: 'Unconfirmed',
  unconfirmed_resolved: 'Unconfirmed incident resolved',
}

const probeStates: Record<Probe['state'], Mark> = {
  connected: mark('good', 'check', 'connected', 'Connected and testing.'),
  lost: mark(
    'bad',
    'cross',
    'offline',
    'Not connected. If it is running, it keeps testing and reports later.',
  ),
  pending: mark('idle', 'ring', 'not enrolled', 'Waiting for the probe to start with its enrollment token.'),
  retired: mark('idle', 'dash', 'retired', 'Taken out of service.'),
}

/** `kind` can be omitted if only the tone, shape or label is needed, as these are the same for all kinds. */
export const evaluatedStatusMark = (decision: Decision, kind: Kind = 'roundtrip'): Mark =>
  markOf(decisions[decision] ?? unknownMark(decision), kind)
export const statusMark = (status: DisplayStatus, kind: Kind = 'roundtrip'): Mark =>
  status === 'paused' ? paused : evaluatedStatusMark(status, kind)
/** For a domain or customer, which has the status of its worst monitor. */
export function standingMark(standing: DisplayStatus | 'maintenance' | null): Mark {
  if (standing === null) return { tone: 'idle', shape: 'ring', word: 'No monitors', meaning: '' }
  if (standing === 'maintenance') return { tone: 'idle', shape: 'pause', word: 'Maintenance', meaning: '' }
  return { ...statusMark(standing), meaning: '' }
}
export const verdictMark = (verdict: VerdictWord, kind: Kind = 'roundtrip'): Mark =>
  markOf(verdicts[verdict] ?? unknownMark(verdict), kind)
export const outcomeMark = (outcome: Outcome, kind: Kind = 'roundtrip'): Mark =>
  markOf(outcomes[outcome] ?? unknownMark(outcome), kind)
export const notificationMark = (state: Notification['state']): Mark =>
  notificationStates[state] ?? unknownMark(state)
export const deliveryMark = (state: NonNullable<Notification['delivery']>): Mark =>
  deliveryStates[state] ?? unknownMark(state)
export function notificationWord({ kind, ending }: Pick<Notification, 'kind' | 'ending'>): string {
  if (ending === 'closed') return 'Closed'
  if (ending === 'mixed') return 'Resolved or closed'
  return notificationKinds[kind as NotificationKind] ?? humanise(kind)
}
export const probeMark = (state: Probe['state']): Mark => probeStates[state] ?? unknownMark(state)

/** `responder_silent` → `Responder silent`; a sentence stays as it is. */
export function humanise(code: string): string {
  if (!/^[a-z0-9]+([_.-][a-z0-9]+)*$/.test(code)) return code
  const text = code.replace(/[_.-]+/g, ' ')
  return text.charAt(0).toUpperCase() + text.slice(1)
}
