/** The manual copies its samples, because a script cannot import those of the tests. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { shownCodeOf } from '../../../coordinator/core/incidents/shown-code.ts'
import { keywords } from '../../../coordinator/core/notifications/keywords.ts'
import { smsText } from '../../../coordinator/core/notifications/sms/alert-text.ts'
import {
  doubts,
  ofProbes,
  seenByReporter,
  seenByTests,
} from '../../../scripts/manual/lists/messages/cause-help.ts'
import { rowsOf } from '../../../scripts/manual/lists/messages/causes.ts'
import { keywordHelp } from '../../../scripts/manual/lists/messages/keywords.ts'
import { checkout } from '../../support/checkout.ts'
import { alertOn, keywordSamples, subjectWith } from '../../support/sms/alerts.ts'
import { outageCauses, ownCauses } from '../../support/sms/causes.ts'
import { link, sentText } from '../../support/sms/scene.ts'
import { warningSamples } from '../../support/sms/warnings.ts'

const read = (file: string) => readFileSync(join(checkout, file), 'utf8')
const page = read('docs/alerts/messages.md')

const longestFirst = keywords.toSorted((a, b) => b.length - a.length)
const keywordOf = (text: string) => longestFirst.find((keyword) => new RegExp(`^${keyword}[ :]`).test(text))

test('every SMS begins with a keyword, and only DIAGNOSIS begins none', () => {
  const begun = [...keywordSamples, ...warningSamples].map(([, alert]) => keywordOf(smsText(alert)))
  expect(new Set([...begun, 'DIAGNOSIS'])).toEqual(new Set(keywords))
})

test('the samples are from the transcript, and each is under its keyword', () => {
  const transcript = read('test/unit/notifications/testdata/every-sms.txt').split('\n')
  const samples = [...page.matchAll(/^> `(.+)`$/gm)].map(([, text = '']) => text)
  expect(samples.length).toBeGreaterThan(20)
  expect(samples.filter((text) => !transcript.includes(text))).toEqual([])
  for (const [keyword, help] of Object.entries(keywordHelp))
    if ('sample' in help && help.sample !== null) expect(keywordOf(help.sample)).toBe(keyword)
})

const causes = [...outageCauses, ...ownCauses].map(([, facts]) => ({
  code: shownCodeOf({ outcome: 'timeout', place: null, text: '', facts }) ?? 'verbatim',
  doubt: facts.doubt,
  // A link leaves room only for the shorter wording.
  sms: [null, link].map((one) => sentText(alertOn(subjectWith(facts)), one)).join('\n'),
}))

const rows = rowsOf({ ...seenByTests, ...seenByReporter, ...ofProbes, ...doubts })

test.each(rows)('the words in the row of $codes are those of its SMS', ({ codes, words }) => {
  const own = causes.filter(({ code, doubt }) => codes.includes(doubt ?? code))
  expect(words.filter((one) => !own.some(({ sms }) => sms.includes(one)))).toEqual([])
})

test("a cause's code leads to a row that has its words", () => {
  const fits = ({ code, sms }: (typeof causes)[number]) =>
    rows.some(({ codes, words }) => codes.includes(code) && words.some((one) => sms.includes(one)))
  expect(causes.filter((cause) => cause.code !== 'verbatim' && !fits(cause))).toEqual([])
})

test('no code is lost by pointing to another that has no row', () => {
  const codes = Object.keys({ ...seenByTests, ...seenByReporter, ...ofProbes, ...doubts })
  expect(codes.filter((code) => !page.includes(`<a id="cause-${code}">`))).toEqual([])
})
