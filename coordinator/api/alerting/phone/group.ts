/** Adapts the alert page if its recipient was alerted to several incidents of one group. */

import { fullNameOf } from '../../../core/notifications/summary.ts'
import { groupMax } from '../../../store/alerting/shown.ts'
import type { Story } from './story.ts'
import { adviceTerm, type Screen } from './text.ts'

export function withGroup(screen: Screen, { group, incident, link }: Story): Screen {
  if (group.every(({ id }) => id === incident.id)) return screen
  const listed = group.slice(0, groupMax)
  const names = listed.map(({ monitor_name, customer_id, customer_name, code }) => {
    const customer = link.is_team ? { customer: { id: customer_id, name: customer_name } } : {}
    return `${fullNameOf({ monitor_name, ...customer })} (${code})`
  })
  const servers = new Set(group.map(({ server }) => server))
  const isAmong = group.some(({ id }) => id === incident.id)
  const count = `${group.length}${isAmong ? '' : ' more'} monitor${group.length === 1 ? '' : 's'}`
  return {
    tone: 'bad',
    mark: 'DOWN',
    name: servers.size === 1 && !servers.has(null) ? `${count} at ${[...servers].join()}` : count,
    settled: null,
    facts: isAmong ? screen.facts : [],
    more: isAmong ? screen.more : [],
    have: 'Stops the escalation of the incidents that are listed below.',
    codes: listed.map(({ code }) => code),
    next: isAmong ? screen.next : null,
    nobody: isAmong ? screen.nobody : null,
    details: [
      ...(isAmong ? screen.details.filter(([term]) => term === adviceTerm) : []),
      [
        'Not acknowledged',
        group.length > groupMax ? [...names, `and ${group.length - groupMax} more`] : names,
      ],
    ],
    has_ladder: isAmong && screen.has_ladder,
    incident_id: isAmong ? screen.incident_id : undefined,
  }
}
