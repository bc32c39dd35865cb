/** Points out probes that could fail together. Only the operator can make them count as one location. */
import { shareFailureDomain } from '../../evaluation/failure-domain.ts'
import { some } from '../../operations/readiness/item.ts'
import { sharedNetwork } from '../probe-addresses.ts'
import { note, type Place, type Placed, type ProbeCheck } from './facts.ts'

const namedMax = 5
const namesOf = (places: readonly Place[]): string =>
  some(
    places.slice(0, namedMax).map(({ name }) => name),
    places.length,
  )

export function checkIndependence({ place, others }: Placed): ProbeCheck[] {
  const same = others.filter((other) => shareFailureDomain(place, other))
  const separate = others.filter((other) => !shareFailureDomain(place, other))
  const suspected = [...Map.groupBy(separate, (other) => sharedNetwork(place, other))]
    .filter(([network]) => network !== null)
    .map(([network, places]) =>
      note(
        'shared_network',
        `It seems to share a network with ${namesOf(places)} (${network}), but counts as independent.`,
        'Enter the AS number of each. Probes with the same number count as one location.',
      ),
    )
  if (same.length === 0) return suspected
  const remedy = 'To confirm each other, probes need different regions, networks, return domains and relays.'
  return [note('same_location', `It counts as one location with ${namesOf(same)}.`, remedy), ...suspected]
}
