import { expect, test } from 'vitest'
import type { CheckName } from '../../../common/deliverability/checks.ts'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { statusOf } from '../../../coordinator/core/domains/status.ts'
import { type Tally, withResults } from '../../../coordinator/core/domains/tally.ts'

const seen = {
  good: { status: 'good' },
  bad: { status: 'bad', code: 'spf_duplicate' },
  lax: { status: 'bad', code: 'spf_allows_all' },
  shared: { status: 'bad', code: 'listed_shared' },
  newer: { status: 'bad', code: 'of_a_newer_probe' },
  absent: { status: 'absent', code: 'spf_missing' },
  unknown: { status: 'unknown' },
  failing: { status: 'unknown', code: 'lookup_failing' },
  tlsa: { status: 'unknown', code: 'dane_lookup_failing' },
  remark: { status: 'good', code: 'partly_ignored' },
} as const

/** `story`: `REGION:WHAT`, or `+HOURS`. Returns the status at its end. */
function after(regions: string, story: string, check: CheckName = 'spf'): string | undefined {
  const locations = regions.split(' ').map((region) => ({ region, probe_id: region }))
  let tallies = [] as Tally[]
  let now_ms = Date.parse('2026-11-23T12:00:00Z')
  for (const word of story.split(' ')) {
    now_ms += word.startsWith('+') ? Number(word) * hourMs : minuteMs
    const [region = '', what] = word.split(':')
    if (what === undefined) continue
    const result = { check, subject: '', detail: what, ...seen[what as keyof typeof seen] }
    tallies = withResults(tallies, [result], { by: { region, probe_id: region }, locations, now_ms })
  }
  return tallies.map((tally) => statusOf(tally).status)[0]
}

test.each([
  ['one observation is not enough', 'eu', 'eu:good eu:bad', 'suspected'],
  ['the only location confirms itself', 'eu', 'eu:bad eu:bad', 'bad'],
  ['but only twice in a row', 'eu', 'eu:bad eu:unknown eu:bad', 'suspected'],
  ['two locations confirm', 'eu us', 'eu:bad us:bad', 'bad'],
  ['one of two does not', 'eu us', 'eu:bad eu:bad eu:bad', 'suspected'],
  ['nor against the other', 'eu us', 'us:good eu:bad us:good eu:bad +2 us:good +2 eu:bad', 'suspected'],
  ['nor if the other was inconclusive once', 'eu us', 'eu:bad us:unknown eu:bad', 'suspected'],
  [
    'one is enough if the other is always inconclusive',
    'eu us',
    'eu:bad us:unknown eu:bad us:unknown',
    'bad',
  ],
  ['or is silent for hours', 'eu us', 'us:good eu:bad +3 eu:bad', 'bad'],
  ['and its old pass is no repair', 'eu us', 'us:good eu:bad +3 eu:bad eu:bad', 'bad'],
  [
    'a look-up that fails for minutes is no fault',
    'eu',
    'eu:failing eu:failing eu:failing eu:failing',
    'unknown',
  ],
  ['one that keeps failing is', 'eu', 'eu:failing eu:failing +1 eu:failing', 'bad'],
  [
    'also at two locations',
    'eu us',
    'eu:failing us:failing eu:failing us:failing +1 eu:failing us:failing',
    'bad',
  ],
  ['until it gets an answer', 'eu', 'eu:failing eu:failing +1 eu:failing eu:good', 'good'],
  ['not while another location gets one', 'eu us', 'eu:failing us:good eu:failing +4 eu:failing', 'good'],
  ['nor after hours of not applying', 'eu', 'eu:unknown eu:unknown +9 eu:unknown eu:failing', 'unknown'],
  ['an ignored part is advice', 'eu', 'eu:good eu:remark eu:remark', 'advice'],
  ['and its record counts as set up', 'eu', 'eu:remark eu:absent eu:absent', 'bad'],
  ['a DNS failure is no fault', 'eu us', 'eu:good us:unknown us:unknown us:unknown', 'good'],
  ['nor everywhere', 'eu us', 'eu:good eu:unknown us:unknown eu:unknown us:unknown', 'unknown'],
  ['and no repair', 'eu us', 'eu:bad us:bad eu:unknown us:unknown', 'bad'],
  ['until a week has passed', 'eu us', 'eu:bad us:bad us:unknown +200 eu:unknown', 'unknown'],
  ['a fault of last week confirms nothing', 'eu us', 'eu:bad +170 us:bad', 'suspected'],
  ['a repair clears it', 'eu us', 'eu:bad us:bad eu:good us:good', 'good'],
  ['but not while two still see it', 'eu us ap', 'eu:bad us:bad ap:bad eu:good', 'bad'],
  ['what was never set up is advice', 'eu us', 'eu:absent us:absent eu:absent', 'advice'],
  ['what was removed is a problem', 'eu us', 'eu:good eu:absent us:absent', 'bad'],
  ['removing a broken record repairs nothing', 'eu us', 'eu:bad us:bad eu:absent us:absent', 'bad'],
  ['a lesser fault that was always there is advice', 'eu us', 'eu:lax us:lax', 'advice'],
  ['and a problem if it is new', 'eu us', 'eu:good eu:lax us:lax', 'bad'],
  ['a shared address is only shown', 'eu us', 'eu:good eu:shared us:shared', 'advice'],
  ['an unknown code still counts', 'eu us', 'eu:good eu:newer us:newer', 'bad'],
])('%s', (_, regions, story, status) => {
  expect(after(regions, story)).toBe(status)
})

test('an optional record may be removed', () => {
  expect(after('eu us', 'eu:good eu:absent us:absent', 'mta_sts')).toBe('advice')
})

test('a failing look-up of an optional record counts if it was set up, or if it stops senders', () => {
  const lasting = 'eu:failing eu:failing +1 eu:failing'
  expect(after('eu', lasting, 'mta_sts')).toBe('unknown')
  expect(after('eu', `eu:good ${lasting}`, 'mta_sts')).toBe('bad')
  expect(after('eu', 'eu:tlsa eu:tlsa +1 eu:tlsa', 'dane')).toBe('bad')
})

test('a look-up that answers again clears its problem, though the record was never set up', () => {
  expect(after('eu', 'eu:absent eu:failing eu:failing +1 eu:failing eu:absent')).toBe('advice')
})
