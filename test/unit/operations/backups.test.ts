import { expect, test } from 'vitest'
import { dayMs, minuteMs } from '../../../common/durations.ts'
import {
  type BackupFile,
  dueBackup,
  extraName,
  isExtraDue,
  leftovers,
  outdated,
} from '../../../coordinator/core/operations/daily-backups.ts'
import { dailyBackups } from '../../../coordinator/core/operations/readiness/installation.ts'
import { readyFacts } from '../../support/samples/readiness-samples.ts'

const at = (minute: number) => Date.parse('2026-11-23T10:00:00Z') + minute * minuteMs
const file = (name: string, made_ms = at(0)): BackupFile => ({ name, made_ms, bytes: 1, is_encrypted: false })
const extra = (minute: number) => file(extraName(at(minute)), at(minute))
const daily = file('mailscout-2026-11-23.backup')

test.each<[string, BackupFile[], number, number, boolean]>([
  ['a probe enrolled after the only backup', [daily], 2, 3, true],
  ['more may follow', [daily], 2, 2.5, false],
  ['a backup has the change', [daily, extra(3)], 2, 60, false],
  ['an extra one was just made', [daily, extra(3)], 4, 12, false],
  ['the wait after that one is over', [daily, extra(3)], 4, 13, true],
  ['a wrong clock dated one far ahead', [daily, extra(dayMs / minuteMs)], 2, 3, true],
])('an extra backup, if %s', (_, files, changed, now, isDue) => {
  expect(isExtraDue(files, at(changed), at(now))).toBe(isDue)
})

test.each([
  [0.5, 1],
  [1.5, 8],
])('fifty probes, one every %d min, make %i backups, and the last has them all', (gap, count) => {
  const files = [daily]
  const enrolled = Array.from({ length: 50 }, (_, index) => 1 + index * gap)
  for (let now = 1; now < 120; now += 0.25)
    if (isExtraDue(files, at(enrolled.findLast((minute) => minute <= now) ?? 0), at(now)))
      files.push(extra(now))
  expect(files).toHaveLength(1 + count)
  expect(files.at(-1)?.made_ms).toBeGreaterThan(at(enrolled.at(-1) ?? 0))
})

test('extra and daily backups never displace or stand in for each other', () => {
  const extras = [1, 2, 3, 4].map(extra)
  const files = [file('mailscout-2026-11-22.backup'), daily, ...extras]
  expect(outdated(files, extra(4).name, 1)).toEqual(['mailscout-2026-11-23T100100Z.backup'])
  expect(outdated(files, daily.name, 2)).toEqual([])
  expect(dueBackup(extras, at(5))).toBe(daily.name)
  expect(leftovers([file(`${extra(1).name}.7.unfinished`), daily])).toHaveLength(1)
})

test.each([true, false])('readiness advises if the backups are on the disk of the data: %s', (isSame) => {
  const backups = {
    folder: '/b',
    newest: daily.name,
    problem: null,
    was_tried: true,
    is_on_data_disk: isSame,
  }
  expect(dailyBackups({ ...readyFacts, backups })).toMatchObject({ status: 'ok', suggestion: isSame })
})
