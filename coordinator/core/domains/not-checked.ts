/** Which checks every domain should have, and why some have no verdict. */
import { type CheckName, messageChecks, type SummaryCheck } from '../../../common/deliverability/checks.ts'
import { problemOf } from '../../../common/deliverability/problems.ts'
import { statusOf } from './status.ts'
import type { Tally } from './tally.ts'

export const expectedChecks: readonly CheckName[] = ['mx', 'spf', 'dmarc', ...messageChecks]

type Why = { reason: string; fix: string | null }

const noMessage: Why = {
  reason: 'No message from this domain has been checked yet.',
  fix: 'That needs a responder that replies, or a mailbox check with an outgoing server.',
}

function whyOf(check: SummaryCheck, tallies: readonly Tally[], hasRun: boolean): Why {
  const own = tallies.filter((tally) => tally.check === check).map(statusOf)
  const seen = own.find(({ status }) => status === 'unknown')?.seen
  if (seen !== undefined) return { reason: seen.detail, fix: problemOf(seen.code)?.fix ?? null }
  // Only the tallies of the first few monitors are loaded.
  if (hasRun) return { reason: 'It could not tell for one of the monitors.', fix: null }
  if (messageChecks.some((name) => name === check)) return noMessage
  return { reason: 'The records have not been looked up yet.', fix: null }
}

/** Checks with the same reason share an entry. `run`: the checks that have any result. */
export function whyNotChecked(
  checks: readonly SummaryCheck[],
  tallies: readonly Tally[],
  run: readonly SummaryCheck[],
): (Why & { checks: SummaryCheck[] })[] {
  const byReason = new Map<string, Why & { checks: SummaryCheck[] }>()
  for (const check of checks) {
    const why = whyOf(check, tallies, run.includes(check))
    byReason.set(why.reason, { ...why, checks: [...(byReason.get(why.reason)?.checks ?? []), check] })
  }
  return [...byReason.values()]
}
