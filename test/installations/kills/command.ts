/** What the commands of test/installations/kills and test/installations/cluster share: options, progress and the report. */
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Fault } from './checks.ts'
import type { History } from './history.ts'

export const commonOptions = {
  seed: { type: 'string' },
  json: { type: 'boolean', default: false },
  keep: { type: 'boolean', default: false },
} as const

export const seedOf = (text: string | undefined): bigint => BigInt(text ?? randomBytes(6).readUIntBE(0, 6))

export function positive(name: string, text: string): number {
  const number = Number(text)
  if (number > 0) return number
  process.stderr.write(`--${name} must be a number above 0, not ${text}\n`)
  process.exit(2)
}

export function say(line: string): void {
  process.stderr.write(`${process.uptime().toFixed(0).padStart(5)} s  ${line}\n`)
}

type Report = { directory: string; history: History; faults: Fault[]; figures: object; isCompact: boolean }

export function report({ directory, history, faults, figures, isCompact }: Report): void {
  for (const { check, what } of faults.slice(0, 100)) say(`FAULT ${check}: ${what}`)
  process.stdout.write(`${JSON.stringify(figures, null, isCompact ? 0 : 2)}\n`)
  writeFileSync(join(directory, 'history.json'), JSON.stringify(history))
}
