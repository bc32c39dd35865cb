/** `npm run sim -- --shared`: runs the seeds, and prints the totals. */
import { seedAt } from '../random.ts'
import { type SharedOptions, simulateShared } from './run.ts'

/** Returns whether there was no error. */
export function runShared(options: SharedOptions, seeds: number, say: (line: string) => void): boolean {
  const totals = { monitor_years: 0, outages: { due: 0, optional: 0 } }
  const errors: Record<string, number> = {}
  const counted: Record<string, number> = {}
  for (let index = 0; index < seeds; index++) {
    const seed = seedAt(options.seed, index)
    const { monitorYears, outages, violations } = simulateShared({ ...options, seed })
    totals.monitor_years += monitorYears
    for (const { must } of outages) totals.outages[must === null ? 'optional' : 'due'] += 1
    for (const { kind, what, excuse } of violations) {
      const [counts, key] = excuse ? [counted, excuse] : [errors, kind]
      counts[key] = (counts[key] ?? 0) + 1
      if (!excuse) say(`seed ${seed}: ${kind}: ${what}`)
    }
  }
  process.stdout.write(`${JSON.stringify({ ...totals, errors, counted })}\n`)
  return Object.keys(errors).length === 0
}
