/**
 * Finds a target's routes: one per mail server and address family. Regular tests use the first route that
 * works, as a mail server does, so they never reveal a broken second one. A route check tests each.
 */

import { routesMax } from '../../common/limits.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { MailHost, MailResolver } from '../../common/smtp/mx.ts'
import type { MailRoute } from '../../common/wire/results.ts'
import { type Destination, hostsOf } from '../checks/smtp/hosts.ts'
import { hasKernelRouteTo } from './own-network.ts'

/** `refusal`: why this probe cannot test the route. It says nothing about the route itself. */
export type FoundRoute = { route: MailRoute; refusal: string | undefined }

/** Rejects if the target cannot be resolved. Regular tests report that failure. */
export type RouteCheck = (target: Destination, routesMin?: number) => Promise<FoundRoute[]>

export type RouteCheckOptions = {
  runtime: Pick<Runtime, 'randomBytes'>
  resolver: MailResolver
  /** Whether this machine has a network route to the address. Nothing is sent to find out. */
  hasWayTo?: (address: string) => Promise<boolean>
}

/** By default it finds no routes if there is only one, because regular tests already cover it. */
export function createRouteCheck({
  runtime,
  resolver,
  hasWayTo = hasKernelRouteTo,
}: RouteCheckOptions): RouteCheck {
  return async (target, routesMin = 2) => {
    const routes = routesOver(await hostsOf(target, { resolver, runtime }))
    if (routes.length < routesMin) return []
    return await Promise.all(
      routes.slice(0, routesMax).map(async ({ route, addresses }) => {
        const ways = await Promise.all(addresses.map(hasWayTo))
        const refusal = ways.includes(true)
          ? undefined
          : `This probe has no outbound ${familyName(route)} connectivity.`
        return { route, refusal }
      }),
    )
  }
}

const families = [
  { family: 'ipv4', number: 4 },
  { family: 'ipv6', number: 6 },
] as const

const familyName = ({ family }: MailRoute): string => (family === 'ipv6' ? 'IPv6' : 'IPv4')

/** Sorted by priority, then by name, so that the same routes are omitted each time if there are too many. */
function routesOver(hosts: readonly MailHost[]): { route: MailRoute; addresses: string[] }[] {
  const ordered = hosts.toSorted((a, b) => a.priority - b.priority || (a.host < b.host ? -1 : 1))
  return ordered.flatMap(({ host, addresses }) =>
    families.flatMap(({ family, number }) => {
      const its = addresses.filter((candidate) => candidate.family === number).map(({ address }) => address)
      return its.length === 0 ? [] : [{ route: { mx: host, family }, addresses: its }]
    }),
  )
}
