/** A registry or registrar on loopback (RFC 7480, 9082 and 9083), which also serves a bootstrap file. */
import { once } from 'node:events'
import { createServer, type RequestListener, type ServerResponse } from 'node:http'
import { createServer as createSecureServer, type ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { dayMs, isoTime } from '../../../common/durations.ts'

const type = 'application/rdap+json'
export const registrant = 'Erika Registrant'

/** `days` until it expires. `registrar` is a base URL. */
export type Registered = { days?: number; action?: string; status?: readonly string[]; registrar?: string }

export function domainObject(name: string, domain: Registered, nowMs = Date.now()) {
  const { days, action = 'expiration', status = ['active'], registrar } = domain
  const href = `${registrar}domain/${name.toUpperCase()}`
  const card = [
    ['version', {}, 'text', '4.0'],
    ['fn', {}, 'text', registrant],
  ]
  return {
    rdapConformance: ['rdap_level_0'],
    objectClassName: 'domain',
    ldhName: name.toUpperCase(),
    status,
    links: registrar === undefined ? [] : [{ value: href, rel: 'related', href, type }],
    entities: [{ objectClassName: 'entity', roles: ['registrant'], vcardArray: ['vcard', card] }],
    events: [
      { eventAction: 'registration', eventDate: '2009-03-14T04:00:00Z' },
      ...(days === undefined ? [] : [{ eventAction: action, eventDate: isoTime(nowMs + days * dayMs) }]),
    ],
  }
}

export async function startRdapServer(host = '127.0.0.1', tls?: ServerOptions) {
  const domains: Record<string, Registered | ((response: ServerResponse) => unknown)> = {}
  const services: [string[], string[]][] = []
  const asked: string[] = []
  const listener: RequestListener = ({ url = '', headers }, response) => {
    const send = (status: number, body: object = { errorCode: status }, contentType = type) =>
      response.writeHead(status, { 'content-type': contentType }).end(JSON.stringify(body))
    const name = /^\/rdap\/domain\/([\w.-]+)$/.exec(url)?.[1]?.toLowerCase()
    asked.push(name ?? url)
    if (url === '/dns.json')
      return send(200, { version: '1.0', publication: '2024-01-07T10:11:12Z', services }, 'application/json')
    if (name === undefined || !headers.accept?.includes(type)) return send(400)
    const domain = domains[name]
    if (domain === undefined) return send(404)
    return typeof domain === 'function' ? domain(response) : send(200, domainObject(name, domain))
  }
  const server = tls ? createSecureServer(tls, listener) : createServer(listener)
  await once(server.listen(0, host), 'listening')
  const origin = `${tls ? 'https' : 'http'}://${host}:${(server.address() as AddressInfo).port}`
  const base = `${origin}/rdap/`
  services.push([['example'], [base]])
  const stop = () => server.close().closeAllConnections()
  return { base, bootstrapUrl: `${origin}/dns.json`, domains, services, asked, stop }
}
