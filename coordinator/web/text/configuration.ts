import { calendarDay, dayMs } from '../../../common/durations.ts'
import { followUpTimes, relayWaitS } from '../../../common/follow-up.ts'
import { isService } from '../../../common/monitor-types/kinds.ts'
import { amount, several } from '../../core/text/numbers.ts'
import type { Monitor, MonitorCertificate } from '../api/resources.ts'
import { choiceLabel, labelOf } from '../forms/labels.ts'
import { modeHints, modeNames, targetName, tlsNote } from './kinds.ts'
import { locationsNow } from './locations.ts'
import { seconds, timeOf } from './time.ts'

export type Fact = { term: string; value: string; note: string | null }

export function monitorFacts(monitor: Monitor, nowMs: number): Fact[] {
  const { kind, target } = monitor
  return [
    {
      term: 'Target',
      value: targetName(monitor),
      note: isService(kind) ? connectionNote(target) : targetRoute(monitor),
    },
    ...serviceFacts(monitor),
    ...mailboxFacts(monitor),
    ...outgoingFacts(monitor),
    speedFact(monitor),
    intervalFact(monitor),
    ...(isService(kind) ? [] : [volumeFact(monitor)]),
    {
      term: 'Latency threshold',
      value: seconds(monitor.slow_s),
      note: 'slower tests are marked as slow; no alert is sent',
    },
    {
      term: 'Timeout',
      value: seconds(monitor.timeout_s),
      note: `re-test after ${seconds(monitor.retest_wait_s)}`,
    },
    ...(isService(kind) ? [] : [followUpFact(monitor)]),
    {
      term: 'Permanent errors',
      value: `must persist for ${seconds(monitor.hard_confirm_s)}`,
      note: `a rejection${isService(kind) ? '' : ' or bounce'} does not wait for the timeout`,
    },
    {
      term: 'Down',
      value: downRule(monitor),
      note: `${modeNames[monitor.mode]}: ${modeHints[monitor.mode].toLowerCase()}`,
    },
    {
      term: 'During an incident',
      value: `tested every ${seconds(monitor.open_period_s)}`,
      note: monitor.daily_budget ? 'limited by the daily budget' : 'to detect recovery sooner',
    },
    ...(kind === 'roundtrip' ? [unstampedFact(monitor)] : []),
    ...monitor.certificates.map((certificate) => certificateFact(certificate, nowMs)),
  ]
}

function speedFact({ preset, daily_budget, set_fields }: Monitor): Fact {
  const set = set_fields.filter((name) => name !== 'preset').map((name) => labelOf(name).toLowerCase())
  return {
    term: 'Speed',
    value: preset === null || daily_budget ? 'Standard' : choiceLabel(preset),
    note: set.length === 0 ? 'all timings are automatic' : `set by hand: ${set.join(', ')}`,
  }
}

const volumeText = ({ received, sent }: Monitor['messages_per_day']): string =>
  `${amount(received)} received, ${amount(sent)} sent`

const volumeFact = ({ messages_per_day, daily_budget }: Monitor): Fact => ({
  term: 'Messages a day',
  value: volumeText(messages_per_day),
  note: daily_budget
    ? `at most ${amount(daily_budget)}, by the daily budget`
    : 'by the mailbox; more during an incident',
})

function followUpFact(monitor: Monitor): Fact {
  const term = 'Follow-up tests'
  const times = followUpTimes(monitor)
  if (!monitor.follow_up) return { term, value: 'off', note: null }
  if (times === null)
    return {
      term,
      value: 'on, but not sent',
      note: 'the timeout leaves no room for them at the usual reply time',
    }
  const fails = `without a reply to either, it fails after ${seconds(times.timeoutS)}`
  const isRelayed = monitor.verdicts.some(({ relay }) => relay)
  return {
    term,
    value: `after ${seconds(times.sendS)} without a reply`,
    note: isRelayed
      ? `${fails}. A relay hides greylisting, so a message after ${seconds(relayWaitS(times))} must fail too`
      : `${fails}, unless greylisted`,
  }
}

const unstampedFact = ({ accept_echo }: Monitor): Fact => ({
  term: 'Plain forwards',
  value: accept_echo ? 'count as a reply' : 'do not count as a reply',
  note: accept_echo ? 'no responder is needed' : 'the reply must come from the responder',
})

function certificateFact(
  { host, port, issuer, valid_until, problem }: MonitorCertificate,
  nowMs: number,
): Fact {
  const endMs = timeOf(valid_until)
  const days = Math.max(0, Math.floor((endMs - nowMs) / dayMs))
  const left = `${amount(days)} ${days === 1 ? 'day' : 'days'} left, valid until ${calendarDay(endMs)}`
  return {
    term: 'Certificate',
    value: problem ?? left,
    note: `${host}:${port}${issuer === '' ? '' : `, issued by ${issuer}`}`,
  }
}

/** For a mailbox monitor: the mailbox in which the test message must arrive. */
function mailboxFacts({ target: { mailbox, submission } }: Monitor): Fact[] {
  if (mailbox === undefined) return []
  const { protocol } = mailbox
  const note = `${protocol.toUpperCase()}, ${tlsNote(mailbox)}`
  const value = targetName({ kind: protocol, target: mailbox })
  const outgoing = submission && {
    term: 'Outgoing server',
    value: targetName({ kind: 'smtp', target: submission }),
    note: `${tlsNote(submission)}; sends a message to the probe`,
  }
  return [{ term: 'Mailbox', value, note }, ...loginFacts(mailbox), ...(outgoing ? [outgoing] : [])]
}

/** A sending service in its trial mode delivers only to recipients that it has verified. */
function outgoingFacts({ kind, target, verdicts }: Monitor): Fact[] {
  if (kind !== 'outgoing') return []
  const value = verdicts.flatMap(({ return_address }) => return_address ?? []).join(', ')
  const recipients = {
    term: 'Recipients',
    value,
    note: 'the server must deliver to them: keep them off its suppression list',
  }
  return [...loginFacts(target), ...(value === '' ? [] : [recipients])]
}

const loginFacts = ({ auth, folder }: Pick<Monitor['target'], 'auth' | 'folder'>): Fact[] =>
  auth ? [{ term: 'Login', value: auth.user, note: loginNote(auth, folder) }] : []

function loginNote({ oauth, service_account }: NonNullable<Monitor['target']['auth']>, folder?: string) {
  const method = service_account
    ? 'Google service account'
    : oauth && `OAuth, ${oauth.tenant ?? oauth.token_url}`
  return [method, folder && `folder ${folder}`].filter(Boolean).join('; ') || null
}

const limitText = {
  messages: { term: 'Messages', value: (limit: number) => amount(limit) },
  oldest_s: { term: 'Oldest message', value: (limit: number) => seconds(limit) },
  quota_percent: { term: 'Quota used', value: (limit: number) => `${limit} %` },
}

/** What a service check tests beyond the greeting. */
function serviceFacts({ kind, target }: Monitor): Fact[] {
  if (!isService(kind)) return []
  const { address } = target
  const limits = (['messages', 'oldest_s', 'quota_percent'] as const).flatMap((what): Fact[] => {
    const { warn, fail } = target[what] ?? {}
    const { term, value } = limitText[what]
    const parts = [
      ...(warn === undefined ? [] : [`warning at ${value(warn)}`]),
      ...(fail === undefined ? [] : [`failure at ${value(fail)}`]),
    ]
    return parts.length === 0 ? [] : [{ term, value: parts.join(', '), note: null }]
  })
  return [
    ...(address
      ? [{ term: 'Recipient', value: address, note: 'checked with RCPT TO; no message is sent' }]
      : []),
    ...loginFacts(target),
    ...limits,
  ]
}

function intervalFact(monitor: Monitor): Fact {
  const { vantages, period_s } = monitor
  const working = locationsNow(monitor)
  const every = `every ${seconds(period_s)}`
  if (working < vantages)
    return {
      term: 'Interval',
      value: `${every} from ${working} of ${several(vantages, 'location')}`,
      note: null,
    }
  return {
    term: 'Interval',
    value: `${every} from ${vantages === 1 ? '1 location' : `each of ${vantages} locations`}`,
    note: vantages === 1 ? null : `staggered: one test every ${seconds(Math.round(period_s / vantages))}`,
  }
}

const connectionNote = (target: Monitor['target']): string =>
  target.dns_only ? 'DNS only: no server is contacted' : tlsNote(target)

function downRule(monitor: Monitor): string {
  if (monitor.vantages <= 1) return `when the ${monitor.follow_up ? 'follow-up or ' : ''}re-test also fails`
  return `when tests fail from ${several(monitor.quorum, 'location')}`
}

function targetRoute(monitor: Monitor): string {
  const { host, port } = monitor.target
  if (host === undefined) return 'via the domain’s MX records'
  return `via ${host}${port === undefined ? '' : `, port ${port}`}`
}
