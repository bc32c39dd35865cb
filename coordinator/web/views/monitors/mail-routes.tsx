/** The status of each route to a monitor's target, if there are several. */
import type { Monitor } from '../../api/resources.ts'
import { Mark } from '../../parts/mark.tsx'
import { Panel } from '../../parts/panel.tsx'
import { useNow } from '../../state/hooks.ts'
import { routeMark, routeName, routeNote } from '../../text/mail-routes.ts'

export function RoutesPanel({ monitor: { routes } }: { monitor: Pick<Monitor, 'routes'> }) {
  const now = useNow()
  if (routes.length === 0) return null
  return (
    <Panel title="Per-MX checks">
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
        Each MX host is checked hourly. These checks do not affect the status or send alerts.
      </p>
    </Panel>
  )
}
