/** Whether a discovery may start now, and on which probe. */
import { discoveriesPerProbeMax } from '../../../../common/limits.ts'

export type CustomerLoad = { running: number; last_hour: number }
/** A connected probe that can run discoveries. */
export type Discoverer = { id: string; running: number; port_25_blocked: boolean }

/** Less than half of a probe's capacity, so that one customer cannot use all of it. */
export const runningPerCustomerMax = 3
/** Each discovery connects to servers that the customer names but need not own. */
export const perCustomerHourMax = 120

export type Admission = { probe_id: string } | { refusal: string; retry_after_s: number }

/** `probes` must not be empty. The first probe wins a tie. */
export function admitDiscovery(load: CustomerLoad, probes: readonly Discoverer[]): Admission {
  if (load.last_hour >= perCustomerHourMax)
    return { refusal: `At most ${perCustomerHourMax} discoveries are allowed per hour`, retry_after_s: 600 }
  if (load.running >= runningPerCustomerMax)
    return { refusal: `At most ${runningPerCustomerMax} discoveries can run at once`, retry_after_s: 5 }
  const [best] = probes
    .filter(({ running }) => running < discoveriesPerProbeMax)
    .toSorted((a, b) => Number(a.port_25_blocked) - Number(b.port_25_blocked) || a.running - b.running)
  return best ? { probe_id: best.id } : { refusal: 'All probes are busy with discoveries', retry_after_s: 5 }
}
