/** Whether every enrolled probe is connected, even if the others are enough for a quorum. */

import { isOffline } from '../warnings/kinds/probe/offline.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'
import { isLone } from './lone.ts'
import { concerning, names } from './probes.ts'

export function offlineProbes(facts: ReadinessFacts): ReadinessItem | null {
  // In these cases `independent_probes` says all there is to say.
  if (isLone(facts) || facts.probes.every(({ state }) => state === 'pending')) return null
  const title = 'Probe connections'
  const offline = facts.probes.filter((probe) => isOffline(probe) && !probe.drained)
  const drained = facts.probes.filter((probe) => probe.drained)
  if (offline.length === 0) {
    const finding =
      drained.length === 0 ? 'No probe is offline.' : `Drained: ${names(drained)}. No other probe is offline.`
    return item('offline_probes', title, 'ok', finding)
  }
  return item('offline_probes', title, 'warning', `Offline: ${names(offline)}.`, {
    consequence: 'With fewer locations, an outage is detected later, or cannot be confirmed.',
    steps: [
      step("Check the probe's host, its process and its log."),
      step('If it is no longer needed, retire it on its page.'),
    ],
    concerns: concerning(offline),
  })
}
