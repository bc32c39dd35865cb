/** One host, address or certificate of the target fails its hourly route check. */
import { routeStaleMs, routeWarning, type SeenRoute, statusOf } from '../../../monitors/mail-routes.ts'
import type { Kind } from '../../kind.ts'

export const routeFailing: Kind<SeenRoute & { probe_id: string }> = {
  title: 'Host or address failing',
  observe: ({ routes, now_ms, is_service }) =>
    routes.flatMap((route) => {
      const { mx, family, failing_since_ms: since_ms, probe_id, region, outcome, words } = route
      if (statusOf(route, now_ms) !== 'failing' || since_ms === null) return []
      if (probe_id === null || region === null || outcome === null) return []
      const facts = {
        mx,
        family,
        since_ms,
        probe_id,
        region,
        outcome,
        words,
        ...(is_service && { is_service }),
      }
      return [{ key: `${mx} ${family}`, urgency: 'normal', since_ms, facts }]
    }),

  isOver({ mx, family }, { routes, now_ms, mail_arrives }) {
    const route = routes.find((each) => each.mx === mx && each.family === family)
    // A route that is no longer listed has left the DNS, unless an outage has suspended the checks.
    return route === undefined ? mail_arrives : statusOf(route, now_ms) === 'ok'
  },

  brief({ mx, family, words, is_service }, { mail_arrives }) {
    const fails = `fails over ${family === 'ipv6' ? 'IPv6' : 'IPv4'}`
    const rest = is_service ? 'Other routes work' : 'Mail still arrives'
    return { forms: [`${mx} ${fails}`, `one host ${fails}`], quote: words, notes: mail_arrives ? [rest] : [] }
  },
  describe: (route, { mail_arrives, time_zone }) => routeWarning(route, mail_arrives, time_zone),
  namesTime: true,
  byLocation: (route, { mail_arrives }) => [{ ...route, text: routeWarning(route, mail_arrives) }],
  changesAt: ({ routes }) =>
    routes.flatMap(({ failing_since_ms, spoke_ms }) =>
      failing_since_ms === null || spoke_ms === null ? [] : [spoke_ms + routeStaleMs + 1],
    ),
}
