import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { recipientHash } from '../../../common/mail/token.ts'
import { repliesPerHourDefault } from '../../../responder/config.ts'
import { createFileJournal } from '../../../responder/journal.ts'
import {
  busiestHour,
  createDiskMemory,
  createReadingMemory,
  openStateDir,
} from '../../../responder/memory.ts'
import { nowMs, probeId, target, tid } from '../../support/responder/mails.ts'

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'responder-'))
})
afterEach(() => rmSync(directory, { recursive: true, force: true }))

const dayMs = 86_400_000
const other = tid.replace('ab', 'ac')

test("a test's first timestamp is kept for three days, and is visible to other processes", () => {
  expect(createDiskMemory(directory).firstStamp(tid, nowMs)).toBe(nowMs)
  expect(createDiskMemory(directory).firstStamp(tid, nowMs + 60_000)).toBe(nowMs)
  expect(createDiskMemory(directory).firstStamp(tid, nowMs + 3 * dayMs)).toBe(nowMs)
  expect(createDiskMemory(directory).firstStamp(other, nowMs + 5)).toBe(nowMs + 5)
})

test('older days are removed when a new day begins', () => {
  const memory = createDiskMemory(directory)
  memory.firstStamp(tid, nowMs)
  memory.firstStamp(other, nowMs + 4 * dayMs)
  expect(readdirSync(join(directory, 'seen'))).toEqual(['2026-11-27'])
  expect(memory.firstStamp(tid, nowMs + 4 * dayMs)).toBe(nowMs + 4 * dayMs)
})

test('a clock that was years ahead leaves nothing behind', () => {
  const memory = createDiskMemory(directory)
  memory.firstStamp(tid, nowMs + 10_000 * dayMs)
  expect(memory.firstStamp(tid, nowMs)).toBe(nowMs)
  expect(readdirSync(join(directory, 'seen'))).toEqual(['2026-11-23'])
})

test('replies are counted per budget and hour, across processes', () => {
  const memory = createDiskMemory(directory)
  for (let n = 1; n <= 601; n++) expect(memory.countAnswer(probeId, nowMs, repliesPerHourDefault)).toBe(n)
  expect(createDiskMemory(directory).countAnswer(probeId, nowMs, repliesPerHourDefault)).toBe(602)
  expect(memory.countAnswer(`${probeId}.${recipientHash(target)}`, nowMs, repliesPerHourDefault)).toBe(1)
  expect(memory.countAnswer(probeId, nowMs + 3_600_000, repliesPerHourDefault)).toBe(1)
  memory.countAnswer(probeId, nowMs + 3 * 3_600_000, repliesPerHourDefault)
  expect(readdirSync(join(directory, 'budget'))).toEqual(['2026-11-23T18'])
})

test('a higher limit is counted up to, and the doctor sees the busiest probe of the last hour', () => {
  const memory = createDiskMemory(directory)
  memory.countAnswer(`${probeId}.${recipientHash(target)}`, nowMs, 600)
  appendFileSync(join(directory, 'budget/2026-11-23T15', probeId), '.'.repeat(40_000))
  expect(memory.countAnswer(probeId, nowMs, 120_000)).toBe(40_001)
  expect([0, 1, 2].map((hours) => busiestHour(directory, nowMs + hours * 3_600_000))).toEqual([
    40_001, 40_001, 0,
  ])
})

test('read-only access sees the same state, and writes nothing', () => {
  const reading = createReadingMemory(directory)
  expect([
    reading.firstStamp(tid, nowMs),
    reading.countAnswer(probeId, nowMs, repliesPerHourDefault),
  ]).toEqual([nowMs, 1])
  expect(readdirSync(directory)).toEqual([])
  const memory = createDiskMemory(directory)
  memory.firstStamp(tid, nowMs)
  memory.countAnswer(probeId, nowMs, repliesPerHourDefault)
  for (let n = 0; n < 2; n++) {
    expect(reading.firstStamp(tid, nowMs + 5)).toBe(nowMs)
    expect(reading.countAnswer(probeId, nowMs + 5, repliesPerHourDefault)).toBe(2)
  }
  expect(createReadingMemory(undefined).countAnswer(probeId, nowMs, repliesPerHourDefault)).toBe(1)
})

test('the file of a spent budget stops growing', () => {
  const file = join(directory, 'budget', '2026-11-23T15', probeId)
  createDiskMemory(directory).countAnswer(probeId, nowMs, repliesPerHourDefault)
  writeFileSync(file, '.'.repeat(repliesPerHourDefault + 1))
  expect(createDiskMemory(directory).countAnswer(probeId, nowMs, repliesPerHourDefault)).toBe(
    repliesPerHourDefault + 1,
  )
})

test('tests share files, so that many of them do not use up the inodes of the disk', () => {
  const memory = createDiskMemory(directory)
  const tests = Array.from({ length: 20 }, (_, n) => tid.replace('01234', String(10_000 + n)))
  for (const [n, test] of tests.entries()) expect(memory.firstStamp(test, nowMs + n)).toBe(nowMs + n)
  for (const [n, test] of tests.entries()) expect(memory.firstStamp(test, nowMs + 60_000)).toBe(nowMs + n)
  expect(readdirSync(join(directory, 'seen', '2026-11-23'))).toEqual(['9ab'])
})

test('a full file accepts no more entries, and every further message counts as the first copy', () => {
  const memory = createDiskMemory(directory)
  memory.firstStamp(tid, nowMs)
  const file = join(directory, 'seen', '2026-11-23', '9ab')
  appendFileSync(file, 'x'.repeat(100_000))
  const { size } = statSync(file)
  expect(memory.firstStamp(tid.replace('0123', '9999'), nowMs + 1)).toBe(nowMs + 1)
  expect(memory.firstStamp(tid, nowMs + 2)).toBe(nowMs)
  expect(statSync(file).size).toBe(size)
})

test.each<[string, () => string | undefined]>([
  ['without a directory', () => undefined],
  ['with a file where the directory should be', () => join(directory, 'file')],
  ['with files where its folders should be', () => join(directory, 'broken')],
])('unusable state fails open: %s', (_, stateDir) => {
  writeFileSync(join(directory, 'file'), '')
  mkdirSync(join(directory, 'broken'))
  writeFileSync(join(directory, 'broken', 'seen'), '')
  writeFileSync(join(directory, 'broken', 'budget'), '')
  const memory = createDiskMemory(stateDir())
  expect(memory.firstStamp(tid, nowMs)).toBe(nowMs)
  expect(memory.firstStamp(tid, nowMs + 1)).toBe(nowMs + 1)
  expect(memory.countAnswer(probeId, nowMs, repliesPerHourDefault)).toBe(1)
})

test('an unreadable timestamp is treated as missing', () => {
  const memory = createDiskMemory(directory)
  memory.firstStamp(tid, nowMs)
  writeFileSync(join(directory, 'seen', '2026-11-23', tid.slice(-3)), `garbage\n${tid} 17`)
  expect(memory.firstStamp(tid, nowMs + 1)).toBe(nowMs + 1)
})

test('the first writable directory is used', () => {
  writeFileSync(join(directory, 'file'), '')
  expect(openStateDir([join(directory, 'file'), join(directory, 'a', 'b')])).toBe(join(directory, 'a', 'b'))
  expect(openStateDir([join(directory, 'file', 'x')])).toBeUndefined()
})

test('the journal stays within its size, and never prevents a reply', () => {
  const journal = createFileJournal(directory, () => nowMs)
  writeFileSync(join(directory, 'responder.log'), 'x'.repeat(1024 * 1024 + 1))
  journal({ msg: 'answered' })
  expect(readdirSync(directory).sort()).toEqual(['responder.log', 'responder.log.1'])
  createFileJournal(join(directory, 'nowhere'), () => nowMs)({ msg: 'answered' })
})
