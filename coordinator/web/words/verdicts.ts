/** The words, shapes and tones of everything that has a state. A state never shows by colour alone. */
import type { PageKind } from '../../store/alerts/outbox.ts'
import type { Decision, Monitor, Outcome, Page, Probe, VerdictWord } from '../api/resources.ts'
import { type Kind, type Said, say } from './kinds.ts'

export type Tone = 'good' | 'warn' | 'bad' | 'unsure' | 'idle'
export type Shape =
  | 'check'
  | 'clock'
  | 'alert'
  | 'half'
  | 'cross'
  | 'question'
  | 'dash'
  | 'dots'
  | 'ring'
  | 'pause'
export type Mark = { tone: Tone; shape: Shape; word: string; meaning: string }

const mark = (tone: Tone, shape: Shape, word: string, meaning: string): Mark => ({
  tone,
  shape,
  word,
  meaning,
})
/** A mark whose words depend on the kind of the monitor. */
type MarkByKind = Omit<Mark, 'word' | 'meaning'> & { word: Said; meaning: Said }
const byKind = (tone: Tone, shape: Shape, word: Said, meaning: Said): MarkByKind => ({
  tone,
  shape,
  word,
  meaning,
})
const markOf = ({ word, meaning, ...shown }: MarkByKind, kind: Kind): Mark => ({
  ...shown,
  word: say(word, kind),
  meaning: say(meaning, kind),
})

/** For a state that only a newer coordinator knows. */
const unknownMark = (word: string): Mark => mark('idle', 'question', humanise(word), '')

const decisions: Record<Decision, MarkByKind> = {
  up: byKind('good', 'check', 'Up', {
    mail: 'Mail comes back in time.',
    service: 'The service answers in time.',
  }),
  slow: byKind('warn', 'clock', 'Slow', {
    mail: 'Mail comes back, but later than the slow mark. Nobody is paged for it.',
    service: 'The service answers, but later than the slow mark. Nobody is paged for it.',
  }),
  suspected: byKind(
    'warn',
    'alert',
    'Suspected',
    'A test failed. The other regions are testing now, before anybody is woken.',
  ),
  partial: byKind('warn', 'half', 'Partial', 'Some regions reach this system and some do not.'),
  down: byKind('bad', 'cross', 'Down', {
    mail: 'Probes in different regions agree that mail does not come back.',
    service: 'Probes in different regions agree that the service fails.',
  }),
  unconfirmed: byKind('unsure', 'question', 'Unconfirmed', {
    mail: 'Too few healthy probes can say whether mail works. The operator is paged.',
    service: 'Too few healthy probes can say whether the service works. The operator is paged.',
  }),
  pending: byKind('idle', 'ring', 'Pending', {
    mail: 'Waiting for the first verified return. Nobody is paged before that.',
    service: 'Waiting for the first test that passes. Nobody is paged before that.',
  }),
}

/** How a monitor is shown: once mail is back it is `recovering`, though its decision is still `down`. */
export type Standing = Decision | 'recovering' | 'paused'

export const standingOf = ({
  decision,
  recovery,
  pause,
}: Pick<Monitor, 'decision' | 'recovery' | 'pause'>): Standing =>
  pause ? 'paused' : recovery === null ? decision : 'recovering'

const paused = mark('idle', 'pause', 'Paused', 'Nothing is tested, and nobody is paged.')

const recovering = byKind('warn', 'clock', 'Recovering', {
  mail: 'Mail is back. The incident closes once it has stayed for a while.',
  service: 'The service works again. The incident closes once that has lasted for a while.',
})

const verdicts: Record<VerdictWord, MarkByKind> = {
  pass: byKind('good', 'check', 'pass', {
    mail: 'The mail came back in time, verified.',
    service: 'The service answered in time.',
  }),
  slow: byKind('warn', 'clock', 'slow', {
    mail: 'The mail came back late.',
    service: 'The service answered late.',
  }),
  fail: byKind('bad', 'cross', 'fail', {
    mail: 'The mail did not come back, and the probe proved its own health.',
    service: 'The service failed, and the probe proved its own health.',
  }),
  abstain: byKind(
    'idle',
    'dash',
    'abstains',
    'This probe has no vote now: its own health is in doubt, or the target refuses its address.',
  ),
  no_data: byKind('idle', 'dots', 'no data', 'No recent test from here.'),
}

const outcomes: Record<Outcome, MarkByKind> = {
  ok: byKind(
    'good',
    'check',
    { mail: 'back in time', service: 'well' },
    {
      mail: 'The mail came back in time, verified.',
      service: 'The service answered in time.',
    },
  ),
  slow: byKind(
    'warn',
    'clock',
    { mail: 'back, slow', service: 'slow' },
    { mail: 'The mail came back after the slow mark.', service: 'The service answered after the slow mark.' },
  ),
  timeout: byKind(
    'bad',
    'cross',
    { mail: 'not back', service: 'no answer' },
    {
      mail: 'The mail was accepted and did not come back within the timeout.',
      service: 'The service did not answer within the timeout.',
    },
  ),
  echo: byKind('bad', 'cross', 'unstamped', 'The mail came back without the stamp of a responder.'),
  bounced: byKind('bad', 'cross', 'bounced', 'The mail was accepted and then returned as undeliverable.'),
  refused: byKind('bad', 'cross', 'refused', {
    mail: 'The mail server refused the mail for good.',
    service: 'The server refused what it was asked.',
  }),
  deferred: byKind('bad', 'cross', 'deferred', {
    mail: 'The mail server kept asking to try later until the timeout.',
    service: 'The server asked to try again later.',
  }),
  unreachable: byKind('bad', 'cross', 'unreachable', 'No connection to the mail server.'),
  tls: byKind('bad', 'cross', 'TLS failed', 'The encrypted connection could not be made.'),
  dns: byKind('bad', 'cross', 'DNS failed', 'The name of the mail server could not be resolved.'),
  auth: byKind('bad', 'cross', 'login failed', 'The mail server did not accept the login.'),
  over_limit: byKind('bad', 'cross', 'over a limit', 'The mailbox holds more than the monitor allows.'),
  blocked: byKind(
    'idle',
    'dash',
    'blocked',
    'The mail server refuses the address of this probe by policy. This does not count.',
  ),
  not_run: byKind('idle', 'dash', 'not run', 'The probe could not run this test. This does not count.'),
}

const pageStates: Record<Page['state'], Mark> = {
  pending: mark('idle', 'ring', 'waiting', 'Due, and not yet handed to a gateway.'),
  sending: mark('idle', 'clock', 'sending', 'Being handed to a gateway.'),
  accepted: mark('good', 'check', 'accepted', 'A gateway has taken it.'),
  failed: mark('bad', 'cross', 'failed', 'No gateway took it.'),
  cancelled: mark('idle', 'dash', 'cancelled', 'No longer needed.'),
}

/** What a page is about. `resolved` includes incidents that a person has closed. */
const pageKinds: Record<PageKind, string> = {
  down: 'Down',
  resolved: 'Resolved',
  past: 'Was down',
  fleet: 'Fleet',
  blind: 'Blind',
  blind_resolved: 'Blind over',
  sms_exceeded: 'Daily SMS allowance exceeded',
  unconfirmed: 'Unconfirmed',
  unconfirmed_resolved: 'Unconfirmed over',
}

const probeStates: Record<Probe['state'], Mark> = {
  connected: mark('good', 'check', 'connected', 'Connected and testing.'),
  lost: mark('bad', 'cross', 'lost', 'Not connected. It keeps testing on its own and reports later.'),
  pending: mark('idle', 'ring', 'not enrolled', 'Waiting for its first start with the enrolment token.'),
  retired: mark('idle', 'dash', 'retired', 'Taken out of service.'),
}

/** Without a kind, for what is the same of all: tone, shape, and the words of states. */
export const decisionMark = (decision: Decision, kind: Kind = 'roundtrip'): Mark =>
  markOf(decisions[decision] ?? unknownMark(decision), kind)
export const standingMark = (standing: Standing, kind: Kind = 'roundtrip'): Mark =>
  standing === 'paused'
    ? paused
    : standing === 'recovering'
      ? markOf(recovering, kind)
      : decisionMark(standing, kind)
export const verdictMark = (verdict: VerdictWord, kind: Kind = 'roundtrip'): Mark =>
  markOf(verdicts[verdict] ?? unknownMark(verdict), kind)
export const outcomeMark = (outcome: Outcome, kind: Kind = 'roundtrip'): Mark =>
  markOf(outcomes[outcome] ?? unknownMark(outcome), kind)
export const pageMark = (state: Page['state']): Mark => pageStates[state] ?? unknownMark(state)
export const pageWord = ({ kind }: Pick<Page, 'kind'>): string =>
  pageKinds[kind as PageKind] ?? humanise(kind)
export const probeMark = (state: Probe['state']): Mark => probeStates[state] ?? unknownMark(state)

/** `responder_silent` → `Responder silent`; a sentence stays as it is. */
export function humanise(code: string): string {
  if (!/^[a-z0-9]+([_.-][a-z0-9]+)*$/.test(code)) return code
  const words = code.replace(/[_.-]+/g, ' ')
  return words.charAt(0).toUpperCase() + words.slice(1)
}
