/** Refuses a peer that would sign in over plain HTTP across the internet, before its credentials are read. */
import type { AddressInfo } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { Runtime } from '../../../../common/runtime.ts'
import type { Network } from '../../../../common/smtp/address-policy.ts'
import { callbackPath } from '../../../channels/callback-urls.ts'
import { serverReportsPath } from '../../../contract/reporters/reporters.ts'
import { tunnelTo } from '../../../core/access/plain-http.ts'
import { phonePath } from '../../../flow/notifications/phone-link.ts'
import { feedPath } from '../../alerting/schedule-feed.ts'
import { isOverTls, readAddress } from '../../client-address.ts'
import { describeProblem, sendProblem } from '../../problem.ts'
import { linksOf, maySignInFrom, type PeerRules } from './peer.ts'
import { refusalHeaders, refusalPage, refusalText } from './refusal.ts'

/**
 * Open to every peer, with all that is below them, because monitoring depends on them and none takes a
 * session or an API key. Status pages and the probe link are answered before this guard.
 */
const openPaths = [
  '/healthz',
  '/readyz',
  '/probe',
  '/responder',
  '/manual',
  serverReportsPath,
  phonePath,
  callbackPath,
  feedPath,
]

/** Interfaces come and go, but a scanner must not make us list them for every request. */
const linksAgeMsMax = 1000

export function refusePlainHttp(app: FastifyInstance, rules: PeerRules, runtime: Runtime): void {
  let known = { atMs: Number.NEGATIVE_INFINITY, links: [] as Network[] }
  const links = () => {
    const nowMs = runtime.monotonicMs()
    if (nowMs - known.atMs >= linksAgeMsMax) known = { atMs: nowMs, links: readLinks() }
    return known.links
  }
  app.addHook('onRequest', async (request, reply) => {
    const peer = request.socket.remoteAddress ?? ''
    if (isOverTls(request) || isOpen(request) || maySignInFrom(peer, rules, links)) return
    const bound = (app.server.address() as AddressInfo | null) ?? { address: '0.0.0.0', port: 8080 }
    const refusal = { peer: readAddress(peer) ?? 'unknown', tunnel: tunnelTo(bound.address, bound.port) }
    if (request.headers.accept?.includes('text/html'))
      return reply
        .code(403)
        .headers(refusalHeaders)
        .send(refusalPage(refusal, pathOf(request)))
    return sendProblem(reply, describeProblem('HTTPS_REQUIRED', refusalText(refusal)))
  })
}

/** The route decides, however its URL is spelt. A URL without a route of its own keeps its 404. */
function isOpen(request: FastifyRequest): boolean {
  const { url: route = '/*' } = request.routeOptions
  const path = route === '/*' ? pathOf(request) : route
  return openPaths.some((open) => `${path}/`.startsWith(`${open}/`))
}

const pathOf = ({ url }: FastifyRequest): string => url.split('?', 1)[0] ?? ''

function readLinks(): Network[] {
  try {
    return linksOf(Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ cidr }) => cidr)))
  } catch {
    // A sandbox may forbid the netlink socket that lists them.
    return []
  }
}
