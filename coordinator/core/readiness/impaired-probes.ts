/** Probes that are connected and still cannot test. Inboxes, ports and clocks have items of their own. */
import { impairmentText, remedies } from '../fleet/impairment-text.ts'
import { impairmentAmong } from '../fleet/impairments.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'
import { concerning, connected, shown } from './probes.ts'

export function impairedProbes(facts: ReadinessFacts): ReadinessItem | null {
  const online = connected(facts)
  const found = online.flatMap((probe) => {
    const code = impairmentAmong(probe, ['disk_full', 'disk_failing', 'runs_twice'])
    return code === undefined ? [] : { probe, code }
  })
  if (found.length === 0) return null
  const hasEnough = online.length - found.length >= Math.max(1, facts.monitors.quorum_max)
  const each = found.slice(0, shown).map(({ probe, code }) => `${probe.name}: ${impairmentText(code, probe)}`)
  return item('impaired_probes', 'Probe health', hasEnough ? 'warning' : 'failing', each.join(' '), {
    consequence: 'With fewer locations, an outage is detected later, or cannot be confirmed.',
    steps: [...new Set(found.map(({ code }) => remedies[code]))].map((remedy) => step(remedy)),
    concerns: concerning(found.map(({ probe }) => probe)),
  })
}
