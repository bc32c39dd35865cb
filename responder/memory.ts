/**
 * The responder's state on disk, shared by many short-lived processes without a lock: one line per test in
 * folders by day, and one counter per budget and hour. Every operation fails open, because sending the reply
 * matters more than the state.
 *
 *   seen/2026-11-23/<end of test id>  a line for each test: its id and first timestamp, in milliseconds
 *   budget/2026-11-23T15/<budget>     one byte per reply
 *   answered/2026-11-23/<end of id>   like `seen`: the tests that a mailbox agent has replied to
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
import { join } from 'node:path'
import { dayMs, hourMs } from '../common/durations.ts'
import { homeFolder } from '../common/host/user.ts'
import type { Memory } from './decide.ts'

/** A mail server gives up on a message after some days. By then the test has long been evaluated. */
const rememberMs = 3 * dayMs
/**
 * Ten times what 10,000 monitors write to one file. The limit is needed because each message reads the whole
 * file, and a stolen probe could choose ids that all map to the same one.
 */
const bucketBytesMax = 100_000
const stateDirDefault = '/var/lib/mailscout-responder'

/** The given directory or the default, then one in the home of the user that runs the delivery. */
export const stateDirs = (configured: string | undefined, home = homeFolder()): string[] => [
  configured ?? stateDirDefault,
  ...(home === undefined ? [] : [join(home, '.mailscout-responder')]),
]

/** Returns the first writable directory, creating it if needed, or undefined if there is none. */
export function openStateDir(directories: readonly string[]): string | undefined {
  return directories.find((directory) => {
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 })
      accessSync(directory, constants.W_OK | constants.X_OK)
      return true
    } catch {
      // Try the next one. Without any, the responder works statelessly.
      return false
    }
  })
}

export function createDiskMemory(stateDir: string | undefined): Memory {
  return {
    firstStamp: (tid, stampMs) =>
      failOpen(stateDir, (directory) => claimStamp(join(directory, 'seen'), tid, stampMs)) ?? stampMs,
    countAnswer: (budget, nowMs, limit) =>
      failOpen(stateDir, (directory) => count(join(directory, 'budget'), budget, nowMs, limit)) ?? 1,
  }
}

/** A read-only variant of `createDiskMemory` that returns the same results. */
export function createReadingMemory(stateDir: string | undefined): Memory {
  return {
    firstStamp: (tid, stampMs) =>
      failOpen(stateDir, (directory) => knownStamp(join(directory, 'seen'), tid) ?? stampMs) ?? stampMs,
    countAnswer: (budget, nowMs) =>
      failOpen(stateDir, (directory) => sizeOf(join(directory, 'budget', hourOf(nowMs), budget)) + 1) ?? 1,
  }
}

/** The most replies that one probe got in this hour or the last. */
export function busiestHour(stateDir: string, nowMs: number): number {
  const counts = [nowMs - hourMs, nowMs].flatMap((atMs) => {
    const folder = join(stateDir, 'budget', hourOf(atMs))
    // The budgets of single addresses have a dot in their name.
    const probes = failOpen(folder, (path) => readdirSync(path).filter((name) => !name.includes('.')))
    return (probes ?? []).map((name) => sizeOf(join(folder, name)))
  })
  return Math.max(0, ...counts)
}

export type AnsweredTests = { has(tid: string): boolean; add(tid: string, nowMs: number): void }

/** Records which tests have had a reply, because a mailbox lists a message until it is removed. */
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

/** If two processes record the same test at once, both use the first line. */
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

function count(budgetDir: string, budget: string, nowMs: number, limit: number): number {
  const hour = hourOf(nowMs)
  makeFolder(
    budgetDir,
    hour,
    (name) => Math.abs(Date.parse(`${name}:00Z`) - Date.parse(`${hour}:00Z`)) > hourMs,
  )
  const path = join(budgetDir, hour, budget)
  // Unlike rewriting a number, appending one byte loses no update between processes.
  if (sizeOf(path) <= limit) appendFileSync(path, '.', { mode: 0o600 })
  return sizeOf(path)
}

const hourOf = (nowMs: number): string => new Date(nowMs).toISOString().slice(0, 13)
const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0

/** Creating the folder for a new day or hour also removes the old ones, so that the state stays small. */
function makeFolder(parent: string, name: string, isOld: (name: string) => boolean): void {
  const made = mkdirSync(join(parent, name), { recursive: true, mode: 0o700 })
  if (made === undefined) return
  for (const other of readdirSync(parent)) {
    // A name that is not a time parses as NaN, so entries that are not ours are kept.
    if (isOld(other)) rmSync(join(parent, other), { recursive: true, force: true })
  }
}

const isCode = (error: unknown, code: string): boolean =>
  error instanceof Error && 'code' in error && error.code === code
