import { expect, test } from 'vitest'
import { matchesPatterns, patternError } from '../../../common/deliverability/code-patterns.ts'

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
