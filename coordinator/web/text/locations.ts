/** Text on a monitor that is tested from fewer locations than it should be. */
import type { Monitor } from '../api/resources.ts'
import type { Mark } from './verdicts.ts'

/** A paused or pending monitor is described by its settings. */
export const locationsNow = ({ pause, decision, verdicts, vantages, working_vantages }: Monitor): number => {
  if (pause !== null) return vantages
  return Math.min(vantages, decision === 'pending' ? verdicts.length || vantages : working_vantages)
}

/** Null if all locations work, or none does: then the status says so. */
export function fewerLocationsMark(monitor: Monitor): Mark | null {
  const { vantages, quorum } = monitor
  const working = locationsNow(monitor)
  if (working === vantages || working === 0) return null
  return {
    tone: 'warn',
    shape: 'alert',
    word: `${working} of ${vantages} locations`,
    meaning:
      working < quorum
        ? 'Too few are working to confirm an outage, so it would be reported as MAYBE DOWN.'
        : 'The others are not testing it, so an alert may take longer.',
  }
}
