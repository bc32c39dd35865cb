import { expect, test } from 'vitest'
import {
  needsBackup,
  outdatedUpgradeBackups,
  type Upgrade,
  upgradeBackupName,
} from '../../../coordinator/core/operations/upgrade-backups.ts'

const tried: Upgrade = { from: 10, to: 20, at_ms: 500, problem: null, files: [] }
const failed = { ...tried, problem: 'no space' }

test.each([
  ['an upgrade', {}, true],
  ['no migration is due', { applied: 20 }, false],
  ['an interrupted first start', { used_ms: null }, false],
  ['a retry', { latest: tried }, false],
  ['a retry after the backup failed', { latest: failed }, true],
  ['a retry after the previous release has run again', { latest: tried, used_ms: 600 }, true],
  ['a half-finished upgrade', { latest: failed, applied: 15, used_ms: 600 }, false],
  ['a half-finished upgrade, by a later release', { latest: tried, applied: 15, known: 30 }, false],
  ['the next upgrade', { latest: tried, applied: 20, known: 30 }, true],
])('whether %s needs a backup', (_, facts, expected) => {
  expect(needsBackup({ applied: 10, known: 20, latest: null, used_ms: 100, ...facts })).toBe(expected)
})

test('a name is never used twice', () => {
  const first = upgradeBackupName(132, 0, [])
  expect(first).toBe('before-upgrade-0132-1970-01-01T000000Z.backup')
  expect(upgradeBackupName(132, 0, [first])).toBe('before-upgrade-0132-1970-01-01T000001Z.backup')
})

test('the last three upgrades keep their first and their last backup', () => {
  const names = [1, 2, 3, 4, 4, 4, 4].map((applied, index) => upgradeBackupName(applied, index * 1000, []))
  expect(outdatedUpgradeBackups(names)).toEqual([names[0], names[4], names[5]])
})
