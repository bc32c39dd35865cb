import { expect, test } from 'vitest'
import { dayMs, minuteMs } from '../../../common/durations.ts'
import { type Owners, withOwners } from '../../../coordinator/core/operations/backup-owners.ts'
import {
  type BackupFile,
  type DailyBackups,
  dueBackup,
  extraName,
  isExtraDue,
  leftovers,
  outdated,
} from '../../../coordinator/core/operations/daily-backups.ts'
import { dailyBackups } from '../../../coordinator/core/operations/readiness/installation.ts'
import { readyFacts } from '../../support/samples/readiness-samples.ts'

const at = (minute: number) => Date.parse('2026-11-23T10:00:00Z') + minute * minuteMs
const file = (name: string, made_ms = at(0)): BackupFile => ({
  name,
  made_ms,
  bytes: 1,
  is_encrypted: false,
  is_own: true,
})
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

// The installation began on 20 November, and has listed its backups since its upgrade at minute 5.
const installation = { began_ms: Date.parse('2026-11-20T10:00:00Z'), listed_since_ms: at(5) }

test.each<[string, BackupFile, Owners, boolean]>([
  ['one that version 0.8 made', daily, {}, true],
  ['one from before it began', file('mailscout-2026-11-20.backup', installation.began_ms - 1), {}, false],
  ['a copy of such a one', file('mailscout-2026-11-19.backup'), {}, false],
  ['an unlisted one from after the upgrade', file(daily.name, at(6)), {}, false],
  ['one that another has listed', daily, { 1: [daily.name] }, false],
  ['one that it has listed', file(daily.name, at(6)), { [installation.began_ms]: [daily.name] }, true],
  ['one that its list lacks', daily, { [installation.began_ms]: [] }, false],
])('whether a backup belongs to the installation: %s', (_, found, owners, is_own) => {
  expect(withOwners([found], owners, installation)).toMatchObject([{ is_own }])
})

const backups: DailyBackups = {
  host: null,
  folder: '/b',
  has_passphrase: false,
  is_on_data_disk: true,
  files: [daily],
  was_tried: true,
  is_writing: false,
  problem: null,
  commands: [],
  requests: 0,
  requests_served: 0,
}

test.each<[Partial<DailyBackups>, string[]]>([
  [{}, ['First set MAILSCOUT_BACKUP_PASSPHRASE', 'Copy the backups']],
  [{ has_passphrase: true }, ['Copy the backups']],
  [{ is_on_data_disk: false }, []],
])('readiness advises a copy of backups on the disk of the data: %o', (changes, steps) => {
  expect(dailyBackups({ ...readyFacts, backups: { ...backups, ...changes } })).toMatchObject({
    status: 'ok',
    suggestion: steps.length > 0,
    steps: steps.map((text) => ({ text: expect.stringContaining(text) })),
  })
})
