import { expect, test } from 'vitest'
import type { CauseFacts } from '../../../coordinator/core/incidents/cause-facts.ts'
import type { OfReporter } from '../../../coordinator/core/incidents/reporter-explanation.ts'
import { shownCodeOf } from '../../../coordinator/core/incidents/shown-code.ts'

const stored = { outcome: 'timeout', place: null, text: 'mail accepted, not back in 10 min' } as const
const answer: CauseFacts = { code: 'deferred' }

const reported = (finding: Partial<OfReporter>): CauseFacts => ({
  code: 'nothing',
  finding: {
    source: 'reporter',
    host: 'mx1',
    system: 'postfix',
    is_outgoing: false,
    ...finding,
  } as OfReporter,
})

test.each<[string, CauseFacts, string | null]>([
  ["the test's own result", { code: 'nothing' }, 'nothing'],
  ['a doubted result', { code: 'no_tls', doubt: 'not_verified' }, 'no_tls'],
  ['a deferred login', { code: 'deferred', stage: 'auth' }, 'no_login'],
  ["a reporter's finding", reported({ code: 'held' }), 'reporter_held'],
  [
    'an address that a reporter misses',
    reported({ code: 'bounced', response: '550 5.1.1' }),
    'unknown_address',
  ],
  ["the MX's answer", { code: 'relayed', finding: { source: 'mx', answer, is_certain: true } }, 'deferred'],
  [
    'an answer that may be only for the probe',
    { code: 'relayed', finding: { source: 'mx', answer, is_certain: false } },
    'turned_away',
  ],
  ['a failing preferred MX', { code: 'nothing', preferred: { code: 'no_connection' } }, 'no_connection'],
  [
    'a hint from another monitor',
    { code: 'nothing', finding: { source: 'monitor', name: 'IMAP', failure: answer } },
    'nothing',
  ],
  ['a cause of which only the sentence is known', { code: 'verbatim', reason: stored.text }, null],
])('the code of %s', (_, facts, code) => expect(shownCodeOf({ ...stored, facts })).toBe(code))
