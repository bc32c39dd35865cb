/** Shows that the main oracle can fail: fixed histories, each with the expected verdict. */
import { describe, expect, test } from 'vitest'
import { hourMs, minuteMs } from '../../common/durations.ts'
import type { VoteView } from '../../coordinator/core/evaluation/evidence.ts'
import type { Notification } from './notifications.ts'
import { evaluateHistory } from './oracle.ts'
import type { Trouble } from './setting.ts'
import { promptWorld } from './sweep.ts'

const rules = {
  period_s: 1200,
  timeout_s: 600,
  slow_s: 120,
  retest_wait_s: 30,
  hard_confirm_s: 180,
  open_period_s: 300,
}
const setting = promptWorld({ ...rules, vantages: 3, quorum: 2, mode: 'fast' })
const { startMs } = setting
const trouble = { fromMs: startMs + hourMs, toMs: startMs + 3 * hourMs }
const healthy = setting.probes.map(({ id }, index) => ({ probeId: id, startsMs: index * 400_000 }))

/** An alert twenty minutes into the fault, based on failures at the first two probes. */
const notification: Notification = {
  atMs: trouble.fromMs + 20 * minuteMs,
  kind: 'down',
  sinceMs: trouble.fromMs + minuteMs,
  lastGoodMs: trouble.fromMs - minuteMs,
  votes: ['probe-0', 'probe-1'].map((probe_id): VoteView => {
    const seen = {
      region: probe_id.replace('probe', 'region'),
      reason: 'failed',
      outcome: 'timeout',
      test_id: `${probe_id}-1`,
    } as const
    return { probe_id, vote: 'fail', ...seen }
  }),
  resolvedMs: trouble.toMs + minuteMs,
}

const pageAfterwards: Notification = { ...notification, kind: 'past', atMs: trouble.toMs + minuteMs }

type Row = { what: string; troubles: Trouble[]; pages: Notification[]; lost?: string[]; says: string[] }

const everybody = { regions: null, ...trouble }
const one = { regions: ['region-0'], ...trouble }
const both = ['probe-0-1', 'probe-1-1']

const rows: Row[] = [
  {
    what: 'returns that are lost for all are an outage',
    troubles: [{ kind: 'mail', fault: 'return_lost', ...everybody }],
    pages: [notification],
    says: [],
  },
  {
    what: 'and must be reported',
    troubles: [{ kind: 'mail', fault: 'return_lost', ...everybody }],
    pages: [],
    says: ['missed'],
  },
  {
    what: 'so are returns that wait',
    troubles: [{ kind: 'mail', fault: 'return_held', ...everybody }],
    pages: [],
    says: ['missed'],
  },
  {
    what: 'and logins that are refused',
    troubles: [{ kind: 'mail', fault: 'auth', ...everybody }],
    pages: [],
    says: ['missed'],
  },
  {
    what: 'replies that only one region misses need not be reported',
    troubles: [{ kind: 'mail', fault: 'return_lost', ...one }],
    pages: [],
    says: [],
  },
  {
    what: 'nor may they',
    troubles: [{ kind: 'mail', fault: 'return_lost', ...one }],
    pages: [notification],
    lost: ['probe-0-1'],
    says: ['false_page'],
  },
  {
    what: "a quorum's failures are reported hours later if a wrong clock kept a probe offline until then",
    troubles: [
      {
        kind: 'mail',
        fault: 'swallowed',
        regions: ['region-0', 'region-1'],
        ...trouble,
        toMs: trouble.fromMs + hourMs,
      },
      { kind: 'clock', probe: 'probe-1', byMs: 10 * minuteMs, ...trouble },
    ],
    pages: [pageAfterwards],
    says: [],
  },
  {
    what: 'and not where nothing kept it',
    troubles: [
      {
        kind: 'mail',
        fault: 'swallowed',
        regions: ['region-0', 'region-1'],
        ...trouble,
        toMs: trouble.fromMs + hourMs,
      },
    ],
    pages: [pageAfterwards],
    says: ['false_page'],
  },
  {
    what: 'a brownout need not be reported',
    troubles: [{ kind: 'brownout', share: 0.9, ...trouble }],
    pages: [],
    says: [],
  },
  {
    what: 'it may be, if a quorum lost messages in it',
    troubles: [{ kind: 'brownout', share: 0.9, ...trouble }],
    pages: [notification],
    lost: both,
    says: ['in_brownout'],
  },
  {
    what: 'not where fewer did',
    troubles: [{ kind: 'brownout', share: 0.9, ...trouble }],
    pages: [notification],
    lost: ['probe-0-1'],
    says: ['false_page'],
  },
  {
    what: 'a quorum that lost messages without one is chance',
    troubles: [],
    pages: [notification],
    lost: both,
    says: ['coincidence'],
  },
  {
    what: 'a probe rejected by policy is not reported to the customer',
    troubles: [{ kind: 'blocked', way: 'refused', ...one }],
    pages: [notification],
    says: ['false_page'],
  },
  {
    what: 'all of them are',
    troubles: [{ kind: 'blocked', way: 'bounced', ...everybody }],
    pages: [notification],
    says: [],
  },
  {
    what: 'one that is refused makes a quorum with one that fails, while none passes',
    troubles: [
      { kind: 'blocked', way: 'deferred', regions: ['region-1'], ...trouble },
      { kind: 'mail', fault: 'swallowed', ...one },
    ],
    pages: [notification],
    lost: ['probe-0-1'],
    says: [],
  },
  {
    what: 'the operator may be notified',
    troubles: [{ kind: 'blocked', way: 'refused', ...everybody }],
    pages: [{ ...notification, kind: 'unconfirmed', votes: [] }],
    says: [],
  },
  {
    what: 'but not of nothing',
    troubles: [],
    pages: [{ ...notification, kind: 'unconfirmed', votes: [] }],
    says: ['baseless_operator_page'],
  },
]

describe('the oracle', () => {
  test.each(rows)('$what', ({ troubles, pages, lost = [], says }) => {
    const watches = [{ fromMs: startMs, coordinating: true, healthy }]
    const { violations } = evaluateHistory({ setting, troubles, pages, watches, failedMails: new Set(lost) })
    expect(violations.map(({ kind }) => kind)).toEqual(says)
  })
})
