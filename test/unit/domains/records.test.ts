import { expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { changeBefore } from '../../../coordinator/core/domains/change-text.ts'
import { type KnownRecord, withRecords } from '../../../coordinator/core/domains/records.ts'

/** `story`: `REGION:VALUE,VALUE`. */
function changesIn(story: string, regions = 'eu us'): string[] {
  const locations = regions.split(' ').map((region) => ({ region, probe_id: region }))
  let known: KnownRecord[] = []
  return story.split(' ').flatMap((word, now_ms) => {
    const [region = '', values = ''] = word.split(':')
    const record = { kind: 'mx' as const, name: 'example.org', values: values.split(',').filter(Boolean) }
    const { records, changes } = withRecords(known, [record], {
      by: { region, probe_id: region },
      locations,
      now_ms,
    })
    known = records
    return changes.map(({ before, after }) => `${before}>${after}`)
  })
}

test.each([
  ['the first sight', 'eu:a us:a', []],
  ['another order', 'eu:a,b us:b,a eu:b,a', []],
  ['a change that both see', 'eu:a us:a eu:b us:b', ['a>b']],
  ['a cache that lags', 'eu:a us:a eu:b us:a eu:b us:a us:b', ['a>b']],
  ['answers that differ by location', 'eu:a us:b eu:a us:b', []],
  ['a removal and its repair', 'eu:a us:a eu: us: us:a eu:a', ['a>', '>a']],
  ['a change first seen by the successor of the only probe', 'old:a eu:b', ['a>b']],
])('%s', (_, story, changes) => {
  expect(changesIn(story)).toEqual(changes)
})

test('the key of a new selector is a change, but not the first key', () => {
  const by = { region: 'eu', probe_id: 'eu' }
  const key = (name: string) => [{ kind: 'dkim' as const, name, values: [`p=${name}`] }]
  const first = withRecords([], key('s1'), { by, locations: [by], now_ms: 1 })
  const second = withRecords(first.records, key('s2'), { by, locations: [by], now_ms: 2 })
  expect([...first.changes, ...second.changes]).toMatchObject([{ name: 's2', before: [], after: ['p=s2'] }])
})

test.each([
  [-72, -12, 'MX changed 12 minutes before'],
  [-400, -340, 'MX changed 6 hours before'],
  [-40, 2, 'MX changed at about the same time, or up to 40 minutes before'],
  [1, 3, 'MX changed at about the same time'],
])('last seen at %i and noticed at %i minutes', (lastSeen, noticed, text) => {
  expect(
    changeBefore({ kind: 'mx', last_seen_ms: lastSeen * minuteMs, noticed_ms: noticed * minuteMs }, 0),
  ).toBe(text)
})

test.each([
  ['spf', 'v=spf1 include:x.example mx -all', 'v=spf1 MX  +include:x.example -all', false],
  ['spf', 'v=spf1 mx -ip4:192.0.2.1 ~all', 'v=spf1 -ip4:192.0.2.1 mx ~all', true],
  [
    'dmarc',
    'v=DMARC1; p=none; rua=mailto:a@b,mailto:c@d',
    'v=DMARC1;rua=mailto:a@b, mailto:c@d ;p = none;',
    false,
  ],
  ['dmarc', 'v=DMARC1; p=reject', 'v=DMARC1;\\u0009p=reject', false],
  ['dmarc', 'v=DMARC1; p=reject', 'v=DMARC1; p=rej ect', true],
  ['dmarc', '" v=DMARC1; p=reject"', '"v=DMARC1 ; p=reject"', true],
  ['dkim', 'v=DKIM1; k=rsa; p=ABCD', 'v=DKIM1; p=AB CD; k=rsa', false],
] as const)('%s: from "%s" to "%s" is shown, and is a change: %s', (kind, before, after, isChange) => {
  const by = { region: 'eu', probe_id: 'eu' }
  const see = (known: KnownRecord[], value: string) =>
    withRecords(known, [{ kind, name: 'a.example', values: [value] }], { by, locations: [by], now_ms: 1 })
  const { records, changes } = see(see([], before).records, after)
  expect(records).toMatchObject([{ values: [after] }])
  expect(changes).toMatchObject(isChange ? [{ before: [before], after: [after] }] : [])
})
