/**
 * A holder without usable results stays until a spare has passed (handover.ts). If the spare's trial fails
 * instead, that may be an outage. Unless another location passes, the spare then tests beside the holder,
 * at the same times, and votes.
 */
import { independentCount } from '../evaluation/failure-domain.ts'
import { type Contender, isAmong, passes, type TrackRecord } from './handover.ts'
import { type Holder, isInService } from './placement.ts'

type Phase = { probe_id: string; phase_ms: number }

/** Of two probes with the same phase, the one that has passed last holds it, and the other stands in. */
export function withoutStandIns<T extends Phase>(
  current: readonly T[],
  recordOf: (probeId: string) => TrackRecord,
): T[] {
  const passedMs = ({ probe_id }: Phase) => recordOf(probe_id).passed_ms
  return [...Map.groupBy(current, ({ phase_ms }) => phase_ms).values()].flatMap((together) =>
    together.toSorted((a, b) => passedMs(b) - passedMs(a)).slice(0, 1),
  )
}

/** `preferred`: the present stand-ins whose results are usable. */
export function chooseStandIns(
  holders: readonly Holder[],
  all: readonly Contender[],
  preferred: readonly { probe_id: string }[],
): Holder[] {
  const passedMs = Math.max(0, ...all.map(({ passed_ms }) => passed_ms))
  // A probe that has only ever failed, also while others passed, is probably behind the customer's firewall.
  const seesOutage = ({ passed_ms, failures }: Contender) =>
    failures != null && failures.last_ms > passedMs && (passed_ms > 0 || failures.first_ms > passedMs)
  const spares = all
    .filter(
      (probe) => isInService(probe) && !probe.is_unsuited && !isAmong(holders, probe) && seesOutage(probe),
    )
    .toSorted((a, b) => Number(isAmong(preferred, b)) - Number(isAmong(preferred, a)))
  const voters = all.filter((probe) => isAmong(holders, probe) && !probe.is_unsuited)
  if (voters.some(passes)) return []
  return holders.flatMap((holder) => {
    if (isAmong(voters, holder)) return []
    const spare = spares.find((one) => independentCount([...voters, one]) > independentCount(voters))
    if (spare === undefined) return []
    voters.push(spare)
    return { probe_id: spare.probe_id, position: holder.position }
  })
}
