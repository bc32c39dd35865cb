/** The accounts of typical incidents. `REWRITE=1 npx vitest run incidents/account` writes the current ones. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { QuorumRecord, RecordedVote } from '../../../coordinator/core/evaluation/evidence.ts'
import { accountText, writeAccount } from '../../../coordinator/core/incidents/account/account.ts'
import type { AccountFacts, SentAlert } from '../../../coordinator/core/incidents/account/facts.ts'
import type { Cause } from '../../../coordinator/core/incidents/cause.ts'
import { causeText } from '../../../coordinator/core/incidents/cause-text.ts'

const at = (time: string, day = 23): number => Date.parse(`2026-11-${day}T${time}Z`)

const causeOf = (outcome: Cause['outcome'], facts: NonNullable<Cause['facts']>): Cause => ({
  outcome,
  place: null,
  text: causeText(facts),
  facts,
})
const refused = causeOf('unreachable', {
  code: 'no_connection',
  reason_code: 'connection_refused',
  host: 'mx.acme.example',
})
const lost = causeOf('timeout', { code: 'nothing', timeout_s: 180 })

const voteOf = (region: string, vote: RecordedVote['vote'], location: number): RecordedVote => ({
  probe_id: region,
  region,
  vote,
  reason: vote === 'pass' ? 'returned' : vote === 'fail' ? 'failed' : 'no_test_yet',
  outcome: vote === 'pass' ? 'ok' : vote === 'fail' ? 'unreachable' : null,
  location,
  offline: false,
  first: location === 1,
  failed_before: false,
  failing_since_ms: vote === 'pass' ? null : at('04:19:43'),
  failed_ms: null,
  retest_failed_ms: null,
  tested_ms: null,
})

function quorumOf(...cast: RecordedVote['vote'][]): QuorumRecord {
  const votes = cast.map((vote, index) => voteOf(['east', 'local', 'west'][index] ?? '', vote, index + 1))
  const count = (wanted: string) => cast.filter((vote) => vote === wanted).length
  const locations = cast.length
  return { needed: Math.min(2, locations), locations, failing: count('fail'), passing: count('pass'), votes }
}
const votesOf = (...cast: RecordedVote['vote'][]) =>
  quorumOf(...cast).votes.map((vote) => ({ ...vote, test_id: null }))

const alertTo = (name: string | null, changes: Partial<SentAlert> = {}): SentAlert => ({
  person_id: name ?? 'removed',
  name,
  side: 'customer',
  kind: 'down',
  has_failed: false,
  in_doubt: false,
  channel: 'sms',
  state: 'accepted',
  delivery: null,
  due_ms: at('04:23:14'),
  accepted_ms: at('04:23:15'),
  delivered_ms: null,
  ...changes,
})

const times = {
  last_good_ms: at('04:13:03'),
  since_ms: at('04:19:43'),
  last_fail_ms: at('04:32:13'),
  first_pass_ms: at('04:33:10'),
  resolved_ms: at('04:33:15'),
}
const open = { ending: null, times: { ...times, last_fail_ms: null, first_pass_ms: null, resolved_ms: null } }
const stopped: AccountFacts = {
  code: 'K7QX',
  monitor_name: 'Acme',
  monitor_kind: 'roundtrip',
  domain: 'acme.example',
  kind: 'down',
  may_be_down: false,
  times,
  opened_ms: at('04:23:14'),
  ending: 'resolved',
  is_past: false,
  flapping: false,
  cause: refused,
  first_cause: null,
  delay: null,
  quorum: quorumOf('fail', 'fail', 'fail'),
  votes: [],
  group: null,
  alerts: [alertTo('Ann Lee', { delivery: 'delivered', delivered_ms: at('04:23:19') })],
  holds: [],
  team_alerted_ms: null,
  acknowledged: [{ side: 'customer', at_ms: at('04:25:02'), by: 'Ann Lee' }],
  now_ms: at('04:26:00'),
}
const unanswered = { acknowledged: [] }
const unconfirmed = { ...unanswered, kind: 'unconfirmed', quorum: null } as const
const maybeDown = {
  ...unconfirmed,
  may_be_down: true,
  cause: lost,
  votes: votesOf('fail', 'missing', 'missing'),
}

const incidents: Record<string, Partial<AccountFacts> & { zone?: string }> = {
  'a stopped server': {},
  'the same while it is open, and a third location has no result yet': {
    ...open,
    ...unanswered,
    quorum: quorumOf('fail', 'fail', 'missing'),
  },
  'a stuck queue with one location, and an SMS that was rejected at first': {
    cause: lost,
    quorum: quorumOf('fail'),
    delay: { state: 'over', took_ms: 807_000 },
    alerts: [alertTo('Ann Lee', { accepted_ms: at('04:24:18') })],
    acknowledged: [{ side: 'customer', at_ms: at('04:25:02'), by: null }],
  },
  'MAYBE DOWN while it is open': { ...maybeDown, ...open },
  'MAYBE DOWN afterwards': maybeDown,
  'an unknown status': { ...unconfirmed, cause: causeOf('no_data', { code: 'no_results' }), alerts: [] },
  "a group that the operator's team handles, as the customer reads it": {
    group: { server: 'mx.host.example', count: 5, names: ['Acme IMAP', 'Acme Shop', 'Acme UK'] },
    alerts: [],
    team_alerted_ms: at('04:23:15'),
    acknowledged: [{ side: 'team', at_ms: at('04:24:00'), by: null }],
  },
  'the same as the operator reads it': {
    group: { server: 'mx.host.example', count: 1, names: ['Globex: Mail'] },
    alerts: [alertTo('Ben', { side: 'team', channel: 'ntfy' })],
    acknowledged: [{ side: 'team', at_ms: at('04:24:00'), by: 'Ben' }],
  },
  'a flap': {
    ...unanswered,
    flapping: true,
    times: { ...times, last_fail_ms: times.since_ms, first_pass_ms: at('04:24:01') },
    alerts: [alertTo('Ann Lee', { due_ms: at('04:08:00'), accepted_ms: at('04:08:01') })],
  },
  'a past outage': {
    ...unanswered,
    is_past: true,
    opened_ms: at('05:02:00'),
    alerts: [alertTo('Ann Lee', { channel: 'email', due_ms: at('05:02:00'), accepted_ms: at('05:02:01') })],
  },
  'a customer that was deleted during its outage': {
    ...unanswered,
    ending: 'monitor_deleted',
    times: { ...times, first_pass_ms: null },
    alerts: [alertTo(null)],
  },
  'an outage that was closed by hand after one test had passed': { ending: 'resolved_by_hand' },
  'a service check in maintenance, without a pass before it': {
    ...unanswered,
    monitor_kind: 'imap',
    times: { ...times, last_good_ms: null },
    quorum: quorumOf('fail', 'fail', 'pass'),
    alerts: [],
    holds: [{ type: 'page_suppressed_by_maintenance', at_ms: at('04:23:14') }],
  },
  'a failure that changed, and alerts that did not arrive': {
    ...unanswered,
    first_cause: lost.text,
    alerts: [
      alertTo('Ann Lee', { delivery: 'failed' }),
      alertTo('Bob', { channel: 'voice', delivery: 'unanswered' }),
      alertTo('Cy', { state: 'failed', accepted_ms: null }),
      alertTo('Cy', { channel: 'email' }),
      alertTo('Di', { state: 'cancelled', accepted_ms: null }),
      ...['Ed', 'Flo', 'Gus'].map((name) =>
        alertTo(name, { delivery: 'missing', due_ms: at('04:28:14'), accepted_ms: at('04:28:15') }),
      ),
    ],
  },
  'a notice of an unknown status, and then an alert whose gateway does not answer': {
    ...open,
    ...unanswered,
    opened_ms: at('04:20:00'),
    alerts: [
      alertTo('Ann Lee', { kind: 'unconfirmed', due_ms: at('04:20:00'), accepted_ms: at('04:20:01') }),
      alertTo('Ann Lee', { state: 'pending', accepted_ms: null, has_failed: true, in_doubt: true }),
      alertTo('Bob', { state: 'pending', accepted_ms: null, has_failed: true }),
    ],
  },
  'an alert that got through only after the recovery': {
    ...unanswered,
    alerts: [
      alertTo('Ann Lee', { state: 'cancelled', accepted_ms: null }),
      alertTo('Ann Lee', { kind: 'past', accepted_ms: at('04:38:14') }),
    ],
  },
  'maintenance that began after the first alert': {
    ...unanswered,
    holds: [{ type: 'page_suppressed_by_maintenance', at_ms: at('04:28:14') }],
  },
  "an outage over midnight in the customer's zone": {
    zone: 'America/Halifax',
    times: { ...times, last_good_ms: at('03:58:03') },
  },
  'an outage from before version 0.7, whose target was changed later': {
    domain: null,
    quorum: null,
    votes: votesOf('fail', 'fail', 'pass'),
    alerts: [alertTo('Ann Lee', { delivery: 'delivered' })],
  },
}

test('the accounts read as in testdata/accounts.txt', () => {
  const file = join(import.meta.dirname, 'testdata/accounts.txt')
  const transcript = Object.entries(incidents)
    .map(([name, { zone = 'UTC', ...facts }]) => {
      const text = accountText(writeAccount({ ...stopped, ...facts }, zone))
      return `# ${name}\n${text.replaceAll('\n\n', '\n')}\n`
    })
    .join('\n')
  if (process.env.REWRITE === '1') writeFileSync(file, transcript)
  expect(transcript).toBe(readFileSync(file, 'utf8'))
})

test('a name cannot add a paragraph', () => {
  const named = { ...stopped, monitor_name: 'Acme\n\nUP', alerts: [alertTo('Ann\r\n\r\nLee')] }
  expect(accountText(writeAccount(named, 'UTC')).split('\n\n')).toHaveLength(4)
})
