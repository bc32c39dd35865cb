/** Probes that many unrelated mail systems reject as a sender. */

import { probeRejected } from '../warnings/kinds/probe/rejected.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, some, step } from './item.ts'
import { probesWith } from './observed.ts'

const shown = 5

export function rejectedProbes(facts: ReadinessFacts): ReadinessItem {
  const title = 'Probe sender reputation'
  const rejected = probesWith(probeRejected, facts)
  if (rejected.length === 0)
    return item('rejected_probes', title, 'ok', 'No probe is rejected by many domains.')
  const first = rejected.slice(0, shown)
  const warnings = first.map(({ name, rejected_by }) => `${rejected_by} domains reject ${name}`)
  return item('rejected_probes', title, 'failing', `${some(warnings, rejected.length)}.`, {
    consequence: 'Rejected tests do not count, so an outage may go unconfirmed.',
    steps: [
      step(
        'The affected monitors show each SMTP response. If it names a blocklist, request delisting of ' +
          "the probe's IP address. To check the probe's reverse DNS and SPF record, run this on its host:",
        'Command',
        'mailscout doctor',
      ),
    ],
    concerns: { count: rejected.length, first: first.map(({ id, name }) => ({ kind: 'probe', id, name })) },
  })
}
