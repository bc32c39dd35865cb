/** Mutations of the flows: what is committed when, who is told, once, and what stops it. */
import type { Mutant } from './mutant.ts'

const pages = 'test/flow/alerts/judge-pages.test.ts'
const votes = 'test/flow/incidents/judge-votes.test.ts'

export const commitMutants: Mutant[] = [
  {
    name: 'page-before-commit',
    file: 'coordinator/flow/incidents/judge.ts',
    find: 'await carryOut(tx, monitor, judgement)',
    replace: 'await inTransaction(tx as never, (own) => carryOut(own, monitor, judgement))',
    why: 'Incident, pages and the new state commit in one transaction.',
    caughtBy: {
      file: votes,
      test: 'from results to an incident > a judgement that cannot be committed has paged nobody',
    },
  },
  {
    name: 'acknowledged-before-commit',
    file: 'coordinator/flow/fleet/ingest.ts',
    find: 'await system.begin(async (sql) => {',
    replace: 'system.begin(async (sql) => {',
    why: 'A result is acknowledged after it is durable.',
    caughtBy: { file: votes, test: 'what is not taken > a batch that cannot be written is not acknowledged' },
  },
  {
    name: 'judged-twice-at-once',
    file: 'coordinator/store/incidents/judging.ts',
    find: 'order by judge_at limit 1 for update skip locked',
    replace: 'order by judge_at limit 1',
    why: 'Whoever judges a monitor holds it.',
    caughtBy: {
      file: 'test/flow/db/contract.test.ts',
      test: 'the store on PostgreSQL > judging > a marked monitor is claimed once: who comes meanwhile finds nothing due',
    },
  },
  {
    name: 'page-not-unique',
    file: 'coordinator/store/migrations/0042-channels.sql',
    find: 'unique (customer_id, incident_id, kind, step, round, recipient, address)',
    replace: 'check (true)',
    why: 'An alert is unique by incident, kind, step, round, recipient and address.',
    caughtBy: {
      file: 'test/flow/alerts/store-outbox.test.ts',
      test: 'a page is written once, however often its step is taken',
    },
  },
]

export const pagingMutants: Mutant[] = [
  {
    name: 'unconfirmed-pages-the-customer',
    file: 'coordinator/flow/alerts/escalate.ts',
    find: "if (incident.kind !== 'down')",
    replace: 'if (incident.kind === null)',
    why: 'Too few healthy vantages are the affair of the operator.',
    caughtBy: { file: pages, test: 'too few healthy vantages > page the operator and nobody else' },
  },
  {
    name: 'acknowledged-and-paged-on',
    file: 'coordinator/store/incidents/incidents.ts',
    find: ', next_step = null, next_round = null, next_step_at = null',
    replace: '',
    why: 'Whoever acknowledges stops the escalation.',
    caughtBy: { file: pages, test: 'steps > end when somebody acknowledges' },
  },
  {
    name: 'all-clear-to-who-was-not-told',
    file: 'coordinator/store/alerts/outbox.ts',
    find: `and (\${isHeard(sql)} or`,
    replace: 'and (true or',
    why: 'The all-clear goes to those who were told of the trouble, and to nobody else.',
    caughtBy: {
      file: pages,
      test: 'the end of an incident > cancels what has not been sent, and says nothing to who was told nothing',
    },
  },
  {
    name: 'all-clear-to-who-was-being-told',
    file: 'coordinator/core/alerts/relevance.ts',
    find: '!known.trouble_heard || ',
    replace: '',
    why: 'Whoever was being told as the trouble ended, and was not told after all, hears nothing of its end.',
    caughtBy: {
      file: pages,
      test: 'the end of an incident > while the first page is being sent, and the gateway refuses: no phone rings',
    },
  },
  {
    name: 'all-clear-after-newer-trouble',
    file: 'coordinator/core/alerts/relevance.ts',
    find: ' || known.newer_heard',
    replace: '',
    why: 'Whoever has heard that mail is gone again is not told afterwards that it is back.',
    caughtBy: {
      file: pages,
      test: 'the end of an incident > is told to nobody who has heard since that mail is gone again',
    },
  },
  {
    name: 'all-clear-beside-newer-trouble',
    file: 'coordinator/flow/alerts/outgoing.ts',
    find: 'if (page.premature) {',
    replace: "if (page.premature && page.kind === 'fleet') {",
    why: 'While a phone is being told that mail is gone again, nobody knows whether it still wants the all-clear before.',
    caughtBy: {
      file: pages,
      test: 'the end of an incident > waits while newer trouble is being told of, and is told where that reaches no phone before it is over',
    },
  },
  {
    name: 'given-up-while-awaited',
    file: 'coordinator/core/alerts/retries.ts',
    find: '!awaited && (inDoubt',
    replace: '(inDoubt',
    why: 'What tells of an open incident is tried until somebody acknowledges.',
    caughtBy: {
      file: 'test/flow/alerts/judge-pages.test.ts',
      test: 'sending > a gateway that never answers is asked further and further apart, and once an hour for as long as nobody acknowledges',
    },
  },
  {
    name: 'refused-page-given-up',
    file: 'coordinator/flow/alerts/send-sms.ts',
    find: 'const delayMs = retryInMs(',
    replace: "const delayMs = attempts.every(({ outcome }) => outcome === 'refused') ? null : retryInMs(",
    why: 'An account without credit is topped up within the outage.',
    caughtBy: {
      file: 'test/scenarios/paging-transcripts.test.ts',
      test: 'repeat > both refuse: they are asked again, and the next step comes all the same',
    },
  },
  {
    name: 'given-up-at-the-first-doubt',
    file: 'coordinator/core/alerts/retries.ts',
    find: 'isDoubtfulForLong(page) : attempts',
    replace: 'attempts >= doubtsMax : attempts',
    why: 'Attempts in which no gateway was there do not count as doubts.',
    caughtBy: {
      file: 'test/flow/alerts/judge-pages.test.ts',
      test: 'sending > an all-clear that found no gateway for long is not given up at the first doubt',
    },
  },
  {
    name: 'repeat-not-marked',
    file: 'coordinator/flow/alerts/send-sms.ts',
    find: 'await attempt(context, others(first.gateway), page, true)',
    replace: 'await attempt(context, others(first.gateway), page, false)',
    why: 'A page that a gateway may have sent already is marked as a repeat.',
    caughtBy: {
      file: pages,
      test: 'sending > a gateway that falls silent may have it: once more through another, marked as a repeat',
    },
  },
  {
    name: 'repeat-after-a-crash-not-marked',
    file: 'coordinator/store/alerts/claim.ts',
    find: "doubts = doubts + (state = 'sending')::int",
    replace: 'doubts = doubts',
    why: 'What a vanished coordinator was sending may have been sent.',
    caughtBy: {
      file: pages,
      test: 'sending > a coordinator that vanished in the middle: another sends it again, marked as a repeat',
    },
  },
  {
    name: 'maintenance-ignored',
    file: 'coordinator/flow/alerts/steps.ts',
    find: 'if (hold === null) return null',
    replace: 'if (hold === null || nowMs > 0) return null',
    why: 'In maintenance nobody is paged.',
    caughtBy: {
      file: 'test/flow/monitors/maintenance.test.ts',
      test: 'an incident that opens in maintenance > pages nobody before the window ends, and starts its escalation then',
    },
  },
  {
    name: 'no-look-after-maintenance',
    file: 'coordinator/flow/alerts/steps.ts',
    find: '?? (await lookedAtMs(tx, incident, nowMs))',
    replace: '?? null',
    why: 'Maintenance that is over just in time wakes nobody.',
    caughtBy: {
      file: 'test/flow/monitors/maintenance.test.ts',
      test: 'an incident that opens in maintenance > and ends as the window does: the look after it finds so, and nobody hears of it',
    },
  },
]

const silence = 'test/scenarios/paging-transcripts.test.ts'
const told = (story: string) => ({ file: silence, test: `unconfirmed > ${story}` })

export const unconfirmedMutants: Mutant[] = [
  {
    name: 'customer-waits-for-a-deaf-operator',
    file: 'coordinator/core/judgement/unconfirmed.ts',
    find: 'if (!operator_hears)',
    replace: 'if (operator_hears === null)',
    why: 'Where no gateway takes the page to the operator, the customer is told at once.',
    caughtBy: told("and where no gateway takes the operator's page"),
  },
  {
    name: 'operator-spares-the-customer',
    file: 'coordinator/core/judgement/unconfirmed.ts',
    find: 'put_off_ms + patienceMs',
    replace: 'put_off_ms + 24 * patienceMs',
    why: 'The word of the operator delays that of the customer by an hour at most.',
    caughtBy: told("the operator's word delays it by an hour"),
  },
  {
    name: 'everybody-woken-for-our-fault',
    file: 'coordinator/core/judgement/unconfirmed.ts',
    find: '|| unjudged_systems >= systemsMin',
    replace: '',
    why: 'Five mail systems that cannot be judged at once are our trouble, and wake no customer.',
    caughtBy: told(
      'five mail systems at once are our trouble: the customers hear after an hour that they are not watched',
    ),
  },
  {
    name: 'second-first-page',
    file: 'coordinator/flow/alerts/escalate.ts',
    find: 'if (last === null) return false\n  const policy',
    replace: 'if (last === null || incident.id !== null) return false\n  const policy',
    why: 'Whoever was told of what may be has no second first page as it is confirmed.',
    caughtBy: told('what is confirmed meanwhile goes on, and no phone has a second first page'),
  },
]
