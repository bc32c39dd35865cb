/** Asks a provider once whether its own team wants its customers' outages. */
import { call, withKey } from './commands.ts'
import type { ReadinessFacts } from './facts.ts'
import { type ReadinessItem, suggestion } from './item.ts'

export function teamAlerts({ is_team_unasked, isDemo, public_url }: ReadinessFacts): ReadinessItem | null {
  if (!is_team_unasked || isDemo) return null
  return suggestion('team_alerts', "Should your own team be alerted about your customers' outages?", {
    consequence: "So far, a confirmed outage alerts only that customer's contacts.",
    steps: [
      withKey(
        'Answer on the Overview, or by API with true or false',
        call(public_url, 'settings/team-alerts', { wanted: true }, 'PUT'),
      ),
    ],
  })
}
