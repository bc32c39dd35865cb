/** What the doctors of probe and coordinator both look at. They change nothing. */
import { accessSync, constants, statfsSync } from 'node:fs'
import { causeMessage, isMailscoutError } from '../errors.ts'
import { type Finding, fault, findingLines, passed } from './finding.ts'

export const answerMsMax = 10_000
const freeBytesMin = 1e9
const clockErrorMsMax = 2000

/** What `look` throws is the fault that `advice` is about. */
export async function examine(what: string, advice: string, look: () => Promise<string>): Promise<Finding> {
  try {
    return passed(`${what}: ${await look()}`)
  } catch (error) {
    return fault(`${what}: ${isMailscoutError(error) ? error.message : causeMessage(error)}`, advice)
  }
}

/** Prints them, and returns the exit status. */
export function tellFindings(findings: readonly Finding[], write: (text: string) => void): number {
  write(findings.map(findingLines).join(''))
  return findings.some(({ kind }) => kind === 'fault') ? 1 : 0
}

export const examineDisk = (dataDir: string): Promise<Finding> =>
  examine('disk', "Run this as the service's user with its DATA_DIR, and keep 1 GB free.", async () => {
    accessSync(dataDir, constants.W_OK)
    const { bavail, bsize } = statfsSync(dataDir)
    const words = `${((bavail * bsize) / 1e9).toFixed(1)} GB free in ${dataDir}`
    if (bavail * bsize < freeBytesMin) throw new Error(`only ${words}`)
    return words
  })

export function judgeClock(behindMs: number, by: string): Finding {
  if (Math.abs(behindMs) <= clockErrorMsMax) return passed(`clock: agrees with ${by}`)
  return fault(
    `clock: ${Math.round(Math.abs(behindMs) / 1000)} s ${behindMs > 0 ? 'behind' : 'ahead of'} ${by}`,
    'Enable NTP: timedatectl set-ntp true. A probe whose clock is a minute ahead is rejected.',
  )
}

/** Asks the coordinator at this address of the probe link. Returns its time, good to half a second. */
export async function reachCoordinator(link: string): Promise<number> {
  const signal = AbortSignal.timeout(answerMsMax)
  const answer = await fetch(new URL('readyz', link.replace(/^ws/, 'http')), { signal, redirect: 'manual' })
  // A proxy may pass nothing but the link.
  if (answer.status >= 500) throw new Error(`/readyz answers ${answer.status}`)
  const socket = new WebSocket(link)
  await new Promise((resolve, reject) => {
    const refuse = () => reject(new Error('it responds to HTTP, but WebSocket connections fail'))
    socket.onopen = resolve
    socket.onerror = refuse
    signal.onabort = refuse
  }).finally(() => socket.close())
  return Date.parse(answer.headers.get('date') ?? '') + 500
}
