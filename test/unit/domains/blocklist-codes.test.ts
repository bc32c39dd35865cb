import { expect, test } from 'vitest'
import { blocklistOf } from '../../../common/deliverability/blocklists.ts'
import { matchesPatterns, patternError } from '../../../common/deliverability/code-patterns.ts'
import { withoutFalseListing } from '../../../coordinator/core/text/released-wording.ts'

test.each(['127.0.0.[2;4]', '127.0.0.[2, 4]', ' 127.0.0.2;127.0.0.4 ', '127.0.0.2,\u00a0127.0.0.[4..9],'])(
  '%j matches the codes 2 and 4',
  (patterns) => {
    expect(patternError(patterns)).toBeUndefined()
    expect([1, 2, 3, 4, 24].filter((last) => matchesPatterns(`127.0.0.${last}`, patterns))).toEqual([2, 4])
  },
)

test.each(['', '2', '10.0.0.2', '127.0.0.256', '127.0.0.[9..2]', '127.0.0.[2', '127.0.0.2*3'])(
  '%j is refused',
  (text) => {
    expect(patternError(text)).toMatch(/^must be/)
  },
)

test.each([
  ['127.0.0.5', 'good'],
  ['127.0.0.2 and 127.0.0.3', 'bad'],
])('a listing on Hostkarma with %s, from a probe of 0.3, is %s', (codes, status) => {
  const zone = 'hostkarma.junkemailfilter.com'
  const detail = `192.0.2.1 is listed on ${zone}, which answers ${codes}.`
  const result = { check: 'blocklist', subject: `192.0.2.1 ${zone}`, status: 'bad', detail } as const
  expect(withoutFalseListing(result, [blocklistOf({ zone })]).status).toBe(status)
})
