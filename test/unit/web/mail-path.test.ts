import { expect, test } from 'vitest'
import { type Failure, positionByTest } from '../../../coordinator/core/incidents/by-test.ts'
import { isDelivery } from '../../../coordinator/core/incidents/steps.ts'
import type { Monitor } from '../../../coordinator/web/api/resources.ts'
import { failureToShow, mailPath } from '../../../coordinator/web/path/mail-path.ts'
import { at, sampleMonitor } from '../../support/browser/web-samples.ts'

type Given = Partial<Monitor> & { failure?: Failure }

const host = 'mail.example.com'
const roundTrip: Given = {}
const mx: Given = { kind: 'smtp', target: { host, port: 25 } }
const ofDomain: Given = { kind: 'smtp', target: { domain: 'example.com', port: 25 } }
const submission: Given = { kind: 'smtp', target: { host, port: 587 } }
const pop3: Given = { kind: 'pop3', target: { host, port: 995 } }
const mailbox = {
  kind: 'mailbox',
  target: { address: 'a@example.com', mailbox: { protocol: 'imap' }, submission: { host } },
} as Given
const down = (given: Given, outcome: Failure['outcome'], place: Failure['place'], detail = {}): Given => ({
  ...given,
  decision: 'down',
  failure: { outcome, place, detail },
})
const lost = down(roundTrip, 'timeout', 'accepted_then_lost')

const [verdict] = sampleMonitor().verdicts
const located = (changes: object) => ({ verdicts: [{ ...verdict, ...changes }] }) as Given
const viaRelay = located({ relay: 'r' })
const relayed = down(viaRelay, 'timeout', null, { relay: 'r' })

const signs = {
  working: '+',
  failed: 'X',
  failing: '!',
  suspect: '?',
  unreached: '-',
  unseen: '_',
  awaited: 'o',
  unknown: '~',
  paused: 'p',
  untested: '.',
}

// The relay if there is one, DNS, MX, queue, mailbox, responder, reply; then IMAP, POP3 if it is monitored,
// and submission.
test.each<[string, Given[], string]>([
  ['only what is tested passes', [mx, submission], '.+.... .+'],
  ['the check of a domain tests its DNS', [ofDomain], '++.... ..'],
  [
    'and perhaps only that',
    [{ ...ofDomain, target: { domain: 'example.com', dns_only: true } }],
    '+..... ..',
  ],
  ['the name of a fixed host', [down(mx, 'dns', 'name_resolution')], 'X-.... ..'],
  ['an IP address tests no DNS', [{ target: { host: '192.0.2.1' } }], '.+++++ ..'],
  ['a relay is a step', [viaRelay], '+++++++ ..'],
  ['a failed look-up', [down(roundTrip, 'dns', 'name_resolution')], 'X----- ..'],
  ['a rejection, though the server greets', [down(roundTrip, 'refused', 'refused'), mx], '+X---- ..'],
  ['a bounce', [down(roundTrip, 'bounced', 'refused')], '++???- ..'],
  ['a full mailbox', [down(roundTrip, 'bounced', 'refused', { dsn_status: '5.2.2' })], '+++X-- ..'],
  ['a bounce from a relay', [down(viaRelay, 'bounced', 'refused', { relay: 'r' })], '??????- ..'],
  ['a silent responder', [down(roundTrip, 'echo', 'responder_silent')], '++++X- ..'],
  ['a lost message', [lost], '++???? ..'],
  ['other mail that arrives clears no step', [lost, mailbox, roundTrip], '++???? ++'],
  ['a relay hides how far a message got', [relayed], '??????? ..'],
  ['an MX that greets has not passed a relayed message', [relayed, mx], '??????? ..'],
  ['another monitor shows a broken step', [relayed, down(mx, 'tls', 'tls')], '??X???? ..'],
  ['an overdue reply', [located({ overdue_since: at(40) }), submission], 'oooooo .+'],
  ['a mailbox that cannot be read', [down(mailbox, 'auth', 'refused', { port: 993 })], '~~~~.. X~'],
  ['outgoing mail', [down(mailbox, 'tls', 'tls', { port: 587, direction: 'outgoing' })], '~~~~.. ~X'],
  ['the name of a POP3 server', [down(pop3, 'dns', 'name_resolution'), mx], '.+.... .X.'],
  ['a failure that is not confirmed', [{ ...down(mx, 'tls', 'tls'), decision: 'suspected' }], '.!.... ..'],
  ['a fault of the probe', [down(mx, 'not_run', 'our_side')], '.~.... ..'],
  ['no test yet', [{ decision: 'pending' }], '~~~~~~ ..'],
  ['a pause', [{ ...mx, pause: { since: at(5), until: null, by: 'Ann', suspended: false } }], '.p.... ..'],
])('%s', (_, given, expected) => {
  const steps = mailPath(
    given.map((one) => sampleMonitor(one)),
    (monitor) => {
      const { failure } = monitor as Given
      return failure && { ...positionByTest(monitor, failure), text: '', response: null }
    },
  )
  const lane = (wanted: boolean) =>
    steps.flatMap(({ name, state }) => (isDelivery(name) === wanted ? signs[state] : [])).join('')
  expect(`${lane(true)} ${lane(false)}`).toBe(expected)
})

test("a relayed location's later timeout does not replace the failure that the incident names", () => {
  const [direct, relayed] = [{ outcome: 'no_connection' }, { outcome: 'timeout' }]
  expect(failureToShow([direct, relayed], 'no_connection')).toBe(direct)
  expect(failureToShow([direct, relayed], 'refused')).toBe(relayed)
  expect(failureToShow([direct, relayed], undefined)).toBe(relayed)
})
