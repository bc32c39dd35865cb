/** Whether anybody would notice that Mailscout has stopped. */
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step, suggestion } from './item.ts'

/** Only a suggestion, because something else may be watching `/readyz`. */
export function heartbeat({ has_heartbeat, isDemo }: ReadinessFacts): ReadinessItem | null {
  if (has_heartbeat) return item('heartbeat', 'ok', 'A heartbeat URL is set.')
  if (isDemo) return null
  return suggestion('heartbeat', 'No heartbeat URL is set.', {
    consequence: 'If this host stops or loses its network, Mailscout cannot tell you.',
    steps: [
      step('Create a check that expects a request every minute, for example in Healthchecks or Uptime Kuma.'),
      step('Enter its URL under Settings > Alerts about Mailscout.'),
    ],
  })
}
