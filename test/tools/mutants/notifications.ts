/** Mutations of the notification flows: commit order, recipients, deduplication and cancellation. */
import type { Mutant } from './mutant.ts'

const pages = 'test/flow/alerting/notifications.slow.test.ts'
const votes = 'test/flow/evaluation/votes.test.ts'

export const commitMutants: Mutant[] = [
  {
    name: 'fault-repeated',
    file: 'coordinator/flow/warnings/audience.ts',
    find: 'isOpeningDue(openings.get(to.address), nowMs)',
    replace: 'isOpeningDue(undefined, nowMs)',
    why: "Each of the operator's destinations gets a warning once.",
    caughtBy: {
      file: 'test/flow/warnings/faults.test.ts',
      test: 'each lost probe is reported after five minutes, once, and so is its return',
    },
  },
  {
    name: 'page-before-commit',
    file: 'coordinator/flow/evaluation/evaluate.ts',
    find: 'await applyEffects(tx, all)',
    replace: 'await tx.database.system.begin((sql) => applyEffects({ ...tx, sql }, all))',
    why: 'Incident, pages and the new state commit in one transaction.',
    caughtBy: {
      file: votes,
      test: 'from results to an incident > an evaluation that cannot be committed alerts nobody',
    },
  },
  {
    name: 'acknowledged-before-commit',
    file: 'coordinator/flow/ingest/ingest.ts',
    find: 'await system.begin(async (sql) => {',
    replace: 'system.begin(async (sql) => {',
    why: 'A result is acknowledged after it is durable.',
    caughtBy: {
      file: votes,
      test: 'rejected and duplicate records > a batch that cannot be written is not acknowledged',
    },
  },
  {
    name: 'judged-twice-at-once',
    file: 'coordinator/store/evaluation/evaluation-queue.ts',
    find: 'is true\n    for update skip locked',
    replace: 'is true',
    why: 'An evaluation locks its monitor.',
    caughtBy: {
      file: 'test/flow/evaluation/store-evaluation.test.ts',
      test: 'a marked monitor is claimed once, and a concurrent worker finds nothing due',
    },
  },
]

export const notificationMutants: Mutant[] = [
  {
    name: 'unconfirmed-pages-the-customer',
    file: 'coordinator/core/alerting/holds.ts',
    find: "kind === 'escalation' ? at_ms : null",
    replace: "kind === 'escalation' ? at_ms : input.now_ms",
    why: 'Too few healthy locations are reported to the operator only.',
    caughtBy: {
      file: 'test/flow/alerting/transcripts.slow.test.ts',
      test: 'unconfirmed > five mail systems at once are our trouble: the customers hear after an hour that they are not watched',
    },
  },
  {
    name: 'all-clear-to-who-was-not-told',
    file: 'coordinator/core/alerting/notified.ts',
    find: 'countsAsSent(entry) || entry.in_doubt',
    replace: "entry.state !== 'failed'",
    why: 'The recovery notification goes only to those who were alerted.',
    caughtBy: {
      file: pages,
      test: 'the end of an incident > cancels unsent alerts, and reports the outage instead of a recovery',
    },
  },
  {
    name: 'all-clear-after-newer-trouble',
    file: 'coordinator/core/alerting/updates.ts',
    find: '= withoutSuperseded(members)',
    replace: '= members',
    why: 'After an alert about a new outage, the earlier recovery is not sent.',
    caughtBy: {
      file: 'test/flow/alerting/transcripts.slow.test.ts',
      test: 'flapping > the UP is that of the last flap',
    },
  },
  {
    name: 'given-up-while-awaited',
    file: 'coordinator/core/notifications/retries.ts',
    find: '!awaited && (inDoubt',
    replace: '(inDoubt',
    why: 'An alert about an open incident is retried until somebody acknowledges.',
    caughtBy: {
      file: 'test/flow/alerting/notifications.slow.test.ts',
      test: 'sending > unresponsive gateways are retried with backoff, then hourly until somebody acknowledges',
    },
  },
  {
    name: 'refused-page-given-up',
    file: 'coordinator/channels/sms/channel.ts',
    find: "'gone' : 'unavailable'",
    replace: "'gone' : 'refused'",
    why: 'An account without credit is topped up within the outage.',
    caughtBy: {
      file: 'test/flow/alerting/transcripts.slow.test.ts',
      test: 'repeat > both refuse: they are asked again, and the next step comes all the same',
    },
  },
  {
    name: 'given-up-at-the-first-doubt',
    file: 'coordinator/core/notifications/retries.ts',
    find: 'hasTooManyDoubts(notification) : attempts',
    replace: 'attempts >= doubtsMax : attempts',
    why: 'Attempts in which no gateway was there do not count as doubts.',
    caughtBy: {
      file: 'test/flow/alerting/notifications.slow.test.ts',
      test: 'sending > a recovery notification that long had no gateway is not abandoned at the first unknown outcome',
    },
  },
  {
    name: 'repeat-not-marked',
    file: 'coordinator/channels/sms/channel.ts',
    find: "outcome === 'queued' || outcome === 'unknown'",
    replace: "outcome === 'queued'",
    why: 'A notification that a gateway may have sent already is marked as a repeat.',
    caughtBy: {
      file: pages,
      test: 'sending > after an unknown outcome, the alert is resent through another gateway, marked as a repeat',
    },
  },
  {
    name: 'repeat-after-a-crash-not-marked',
    file: 'coordinator/store/notifications/claim.ts',
    find: "doubts = doubts + (state = 'sending')",
    replace: 'doubts = doubts + (false)',
    why: 'What a vanished coordinator was sending may have been sent.',
    caughtBy: {
      file: pages,
      test: 'sending > if a coordinator dies while sending, another resends the alert, marked as a repeat',
    },
  },
]

const silence = 'test/flow/alerting/transcripts.slow.test.ts'
const told = (story: string) => ({ file: silence, test: `unconfirmed > ${story}` })

export const unconfirmedMutants: Mutant[] = [
  {
    name: 'customer-waits-for-a-deaf-operator',
    file: 'coordinator/core/evaluation/unconfirmed.ts',
    find: 'if (!operator_reachable)',
    replace: 'if (operator_reachable === null)',
    why: "If no gateway accepts the operator's alert, the customer is alerted at once.",
    caughtBy: told("and where no gateway takes the operator's page"),
  },
  {
    name: 'operator-spares-the-customer',
    file: 'coordinator/core/evaluation/unconfirmed.ts',
    find: 'put_off_ms + postponementMs',
    replace: 'put_off_ms + 24 * postponementMs',
    why: 'The word of the operator delays that of the customer by an hour at most.',
    caughtBy: told("the operator's word delays it by an hour"),
  },
  {
    name: 'everybody-woken-for-our-fault',
    file: 'coordinator/core/evaluation/unconfirmed.ts',
    find: '|| unevaluated_systems >= unevaluatedSystemsMin',
    replace: '',
    why: 'Five mail systems that cannot be evaluated at once are our problem, and alert no customer.',
    caughtBy: told(
      'five mail systems at once are our trouble: the customers hear after an hour that they are not watched',
    ),
  },
  {
    name: 'second-first-page',
    file: 'coordinator/core/alerting/due.ts',
    find: 'progress.asked?.[to.address] ?? 0',
    replace: 'Math.max(progress.asked?.[to.address] ?? 0, incident?.down_ms ?? 0)',
    why: 'After MAYBE DOWN, the confirmation sends no second first alert.',
    caughtBy: told('what is confirmed meanwhile goes on, and no phone has a second first page'),
  },
]
