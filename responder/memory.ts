/**
 * What the responder remembers, on disk, shared by many short-lived processes without a lock: one line per
 * test in folders by day, and one counter per budget and hour. Every failure fails open: an answer matters
 * more than a memory.
 *
 *   seen/2026-11-23/<end of test id>  a line for each test: its id and its first stamp, in milliseconds
 *   budget/2026-11-23T15/<budget>     as many bytes as answers
 *   answered/2026-11-23/<end of id>   like `seen`: the tests whose answer a mailbox agent has sent
 */
import {
  accessSync,
  appendFileSync,
  constants,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { dayMs, hourMs } from '../common/durations.ts'
import { type Memory, probeAnswersPerHourMax } from './decide.ts'

/** A mail server gives up on a mail after days; by then the test has long been judged. */
const rememberMs = 3 * dayMs
/**
 * Ten times what 10,000 monitors leave in one file. Each mail reads the whole file, and a stolen probe could
 * make ids that all belong to the same one.
 */
const bucketBytesMax = 100_000
const stateDirDefault = '/var/lib/mailscout-responder'

/** The given directory or the default, then one in the home of the user that runs the delivery. */
export const stateDirs = (configured: string | undefined, home = homedir()): string[] => [
  configured ?? stateDirDefault,
  join(home, '.mailscout-responder'),
]

/**
 * The first of these directories that can be written, created if it is missing; undefined if there is none.
 */
export function openStateDir(directories: readonly string[]): string | undefined {
  return directories.find((directory) => {
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 })
      accessSync(directory, constants.W_OK | constants.X_OK)
      return true
    } catch {
      // The next one may do; without any the responder works from mail to mail.
      return false
    }
  })
}

export function createDiskMemory(stateDir: string | undefined): Memory {
  return {
    firstStamp: (tid, stampMs) =>
      failOpen(stateDir, (directory) => claimStamp(join(directory, 'seen'), tid, stampMs)) ?? stampMs,
    countAnswer: (budget, nowMs) =>
      failOpen(stateDir, (directory) => count(join(directory, 'budget'), budget, nowMs)) ?? 1,
  }
}

/** Says what `createDiskMemory` would, and leaves everything as it is. */
export function createReadingMemory(stateDir: string | undefined): Memory {
  return {
    firstStamp: (tid, stampMs) =>
      failOpen(stateDir, (directory) => knownStamp(join(directory, 'seen'), tid) ?? stampMs) ?? stampMs,
    countAnswer: (budget, nowMs) =>
      failOpen(stateDir, (directory) => sizeOf(join(directory, 'budget', hourOf(nowMs), budget)) + 1) ?? 1,
  }
}

export type AnsweredTests = { has(tid: string): boolean; add(tid: string, nowMs: number): void }

/** A mailbox shows a mail again and again, until it is removed. */
export const createAnsweredTests = (stateDir: string | undefined): AnsweredTests => ({
  has: (tid) => failOpen(stateDir, (directory) => knownStamp(join(directory, 'answered'), tid)) !== undefined,
  add: (tid, nowMs) => failOpen(stateDir, (directory) => claimStamp(join(directory, 'answered'), tid, nowMs)),
})

function failOpen<T>(stateDir: string | undefined, act: (directory: string) => T): T | undefined {
  if (stateDir === undefined) return undefined
  try {
    return act(stateDir)
  } catch {
    return undefined
  }
}

/** If two processes write the same test down at once, the first line counts for both. */
function claimStamp(seenDir: string, tid: string, stampMs: number): number {
  const today = new Date(stampMs).toISOString().slice(0, 10)
  makeFolder(seenDir, today, (name) => Math.abs(Date.parse(name) - Date.parse(today)) > rememberMs)
  const known = knownStamp(seenDir, tid)
  if (known !== undefined) return known
  const path = join(seenDir, today, bucketOf(tid))
  if (sizeOf(path) < bucketBytesMax) appendFileSync(path, `${tid} ${stampMs}\n`, { mode: 0o600 })
  return readStamp(join(seenDir, today), tid) ?? stampMs
}

function knownStamp(seenDir: string, tid: string): number | undefined {
  for (const day of readdirSync(seenDir)) {
    const known = readStamp(join(seenDir, day), tid)
    if (known !== undefined) return known
  }
  return undefined
}

/**
 * One file for each test would use up the inodes of a small disk. The random end of the id spreads tests over
 * 4096 files a day.
 */
const bucketOf = (tid: string): string => tid.slice(-3)

function readStamp(dayDir: string, tid: string): number | undefined {
  const line = new RegExp(`^${tid} (\\d{1,15})\n`, 'm').exec(readText(join(dayDir, bucketOf(tid))))
  return line?.[1] === undefined ? undefined : Number(line[1])
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    if (isCode(error, 'ENOENT') || isCode(error, 'ENOTDIR')) return ''
    throw error
  }
}

function count(budgetDir: string, budget: string, nowMs: number): number {
  const hour = hourOf(nowMs)
  makeFolder(
    budgetDir,
    hour,
    (name) => Math.abs(Date.parse(`${name}:00Z`) - Date.parse(`${hour}:00Z`)) > hourMs,
  )
  const path = join(budgetDir, hour, budget)
  // Appends of one byte do not get lost between processes, as rewriting a number would.
  if (sizeOf(path) <= probeAnswersPerHourMax) appendFileSync(path, '.', { mode: 0o600 })
  return sizeOf(path)
}

const hourOf = (nowMs: number): string => new Date(nowMs).toISOString().slice(0, 13)
const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0

/** Whoever makes the folder of a new day or hour removes the old ones, so that the state stays small. */
function makeFolder(parent: string, name: string, isOld: (name: string) => boolean): void {
  const made = mkdirSync(join(parent, name), { recursive: true, mode: 0o700 })
  if (made === undefined) return
  for (const other of readdirSync(parent)) {
    // A name that is no time compares as false, and stays: it is not ours.
    if (isOld(other)) rmSync(join(parent, other), { recursive: true, force: true })
  }
}

const isCode = (error: unknown, code: string): boolean =>
  error instanceof Error && 'code' in error && error.code === code
