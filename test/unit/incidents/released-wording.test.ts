/** The sentences here are those of released versions. They stay as they are when today's are reworded. */
import { describe, expect, test } from 'vitest'
import {
  type Cause,
  causeFactsOf,
  isRelayCap,
  withoutDoubt,
} from '../../../coordinator/core/incidents/cause.ts'
import type { CauseCode } from '../../../coordinator/core/incidents/cause-facts.ts'
import { causeText } from '../../../coordinator/core/incidents/cause-text.ts'
import { releasedCauseFacts, releasedCreation } from '../../../coordinator/core/text/released-wording.ts'

describe('a stored cause', () => {
  const stored = (text: string): Cause => ({ outcome: 'not_run', place: 'our_side', text })

  test.each([
    'probe not verified: ',
    'probe may be faulty: ',
    'probe may be greylisted: ',
    'responder may not know probe: ',
    'our probe unproven: ',
    'our probe fails widely: ',
    'our probe perhaps greylisted: ',
    '',
  ])('can be worded without the doubt %j', (doubt) =>
    expect(causeText(withoutDoubt(stored(`${doubt}mail rejected: 550 no`)))).toBe('mail rejected: 550 no'),
  )

  test.each([
    ['tests skipped at the relay cap of 6 messages an hour', { code: 'relay_cap', relay_per_hour: 6 }],
    ['connection refused by mx1', { code: 'no_connection', reason_code: 'connection_refused', host: 'mx1' }],
    [
      'probe may be faulty: outgoing: no route to mx1',
      {
        code: 'no_connection',
        doubt: 'may_be_faulty',
        direction: 'outgoing',
        reason_code: 'no_route',
        host: 'mx1',
      },
    ],
    ['mail bounced: 550 no', { code: 'verbatim', reason: 'mail bounced: 550 no' }],
  ])('"%s" has its facts', (text, facts) => expect(releasedCauseFacts(text)).toEqual(facts))

  test('with facts is taken at its facts, whatever its sentence says', () => {
    expect(isRelayCap({ ...stored('Lorem ipsum'), facts: { code: 'relay_cap' } })).toBe(true)
    const misleading = stored('tests skipped at the relay cap of 6 messages an hour')
    expect(isRelayCap({ ...misleading, facts: { code: 'not_run' } })).toBe(false)
  })

  test('keeps its sentence if its code is from a later version', () => {
    const cause = { ...stored('mail was eaten'), facts: { code: 'eaten' as CauseCode } }
    expect(causeText(causeFactsOf(cause))).toBe('mail was eaten')
  })
})

test.each([
  ['customer Acme', 'customer'],
  ['escalation policy Acme', 'escalation policy'],
  ['monitor MX acme.example', 'monitor'],
])('the import label "%s" is a %s', (label, type) => expect(releasedCreation(label).type).toBe(type))
