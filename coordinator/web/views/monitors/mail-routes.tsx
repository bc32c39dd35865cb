/** The status of each route to a monitor's target. */
import type { Monitor } from '../../api/resources.ts'
import { Mark } from '../../parts/mark.tsx'
import { Panel } from '../../parts/panel.tsx'
import { useNow } from '../../state/hooks.ts'
import { routeMark, routeName, routeNote } from '../../text/mail-routes.ts'

export function RoutesPanel({ monitor: { routes, kind } }: { monitor: Pick<Monitor, 'routes' | 'kind'> }) {
  const now = useNow()
  if (routes.length === 0) return null
  const [title, what] =
    kind === 'roundtrip'
      ? ['Per-MX checks', 'MX host']
      : ['Per-address checks', 'address and certificate type']
  return (
    <Panel title={title}>
      <ul class="mail-routes">
        {routes.map((route) => (
          <li key={routeName(route)}>
            <p>
              <Mark mark={routeMark(route.standing)} /> {routeName(route)}
            </p>
            <p class="small quiet">{routeNote(route, now)}</p>
          </li>
        ))}
      </ul>
      <p class="small quiet">
        Each {what} is checked hourly. A failure opens a warning, and does not affect the status.
      </p>
    </Panel>
  )
}
