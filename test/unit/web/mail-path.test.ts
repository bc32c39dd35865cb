import { expect, test } from 'vitest'
import type { Monitor } from '../../../coordinator/web/api/resources.ts'
import { mailPath } from '../../../coordinator/web/path/mail-path.ts'
import type { Failure } from '../../../coordinator/web/path/steps.ts'
import { at, sampleMonitor } from '../../support/browser/web-samples.ts'

type Given = Partial<Monitor> & { failure?: Failure }

const host = 'mail.example.com'
const roundTrip: Given = {}
const mx: Given = { kind: 'smtp', target: { host, port: 25 } }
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

const signs = {
  working: '+',
  failed: 'X',
  failing: '!',
  suspect: '?',
  unreached: '-',
  unknown: '~',
  paused: 'p',
  untested: '.',
}

// DNS, MX, mailbox, responder, reply; then IMAP, POP3 if it is monitored, and submission.
test.each<[string, Given[], string]>([
  ['only what is tested passes', [mx, submission], '++... .+'],
  ['an IP address tests no DNS', [{ target: { host: '192.0.2.1' } }], '.++++ ..'],
  ['a failed look-up', [down(roundTrip, 'dns', 'name_resolution')], 'X---- ..'],
  ['a rejection, though the server greets', [down(roundTrip, 'refused', 'refused'), mx], '+X--- ..'],
  ['a bounce', [down(roundTrip, 'bounced', 'refused')], '++X-- ..'],
  ['a bounce from a relay', [down(roundTrip, 'bounced', 'refused', { relay: 'r' })], '???-- ..'],
  ['a silent responder', [down(roundTrip, 'echo', 'responder_silent')], '+++X- ..'],
  ['a lost message', [lost], '++??? ..'],
  ['a lost message, while others reach a mailbox', [lost, mailbox], '+++?? ++'],
  ['a lost message beside a passing round trip', [lost, roundTrip], '++??? ..'],
  ['a relay hides how far a message got', [down(roundTrip, 'timeout', null)], '????? ..'],
  ['another monitor explains it', [down(roundTrip, 'timeout', null), down(mx, 'tls', 'tls')], '+X--- ..'],
  ['a mailbox that cannot be read', [down(mailbox, 'auth', 'refused', { port: 993 })], '~~~.. X~'],
  ['outgoing mail', [down(mailbox, 'tls', 'tls', { port: 587, direction: 'outgoing' })], '~~~.. ~X'],
  ['the name of a POP3 server', [down(pop3, 'dns', 'name_resolution'), mx], '++... .X.'],
  ['a failure that is not confirmed', [{ ...down(mx, 'tls', 'tls'), decision: 'suspected' }], '+!... ..'],
  ['a fault of the probe', [down(mx, 'not_run', 'our_side')], '~~... ..'],
  ['no test yet', [{ decision: 'pending' }], '~~~~~ ..'],
  ['a pause', [{ ...mx, pause: { since: at(5), until: null, by: 'Ann' } }], 'pp... ..'],
])('%s', (_, given, expected) => {
  const steps = mailPath(
    given.map((one) => sampleMonitor(one)),
    (monitor: Given) => monitor.failure,
  )
  expect(
    steps
      .map(({ state }) => signs[state])
      .toSpliced(5, 0, ' ')
      .join(''),
  ).toBe(expected)
})
