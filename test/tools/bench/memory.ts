/** The proportional set size (PSS), which counts pages that processes share once. */
import { globSync } from 'node:fs'
import { readOrNothing } from '../../support/processes.ts'

/** The process and its descendants. */
export const family = (pid: number): number[] => [
  pid,
  ...globSync(`/proc/${pid}/task/*/children`)
    .flatMap((path) => readOrNothing(path).match(/\d+/g) ?? [])
    .flatMap((child) => family(Number(child))),
]

export const pssMb = (pid: number): number =>
  (Number(/^Pss: +(\d+)/m.exec(readOrNothing(`/proc/${pid}/smaps_rollup`))?.[1] ?? 0) * 1024) / 1e6

export const familyMb = (pid: number): number => family(pid).reduce((sum, one) => sum + pssMb(one), 0)

/** The PSS, split into PostgreSQL and Node. */
export function partsMb(pid: number): { postgres: number; node: number } {
  const parts = { postgres: 0, node: 0 }
  for (const one of family(pid))
    parts[readOrNothing(`/proc/${one}/comm`).startsWith('postgres') ? 'postgres' : 'node'] += pssMb(one)
  return parts
}
