/** Reads RDAP's documents. Whatever has an unexpected shape is treated as missing. */
import { usableUrl } from '../../../core/settings/rdap-url.ts'
import { type Hold, holds } from './registration.ts'

export const rdapMediaType = 'application/rdap+json'
export const redirectsMax = 5
/** The standard name, and then those of .is and .kg. */
const expirationActions = ['expiration', 'soft expiration', 'record expires']

/** The base URL for each domain suffix. */
export type Services = Record<string, string>

export type DomainObject = {
  expiration_ms: number | null
  registrar_expiration_ms: number | null
  holds: Hold[]
  is_auto_renewed: boolean
  registrar_url: string | null
}

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : [])
const membersOf = (value: unknown): Record<string, unknown> => Object(value)
const textOf = (value: unknown): string => (typeof value === 'string' ? value : '')
/** Some servers write EPP's `clientHold` for `client hold`. */
const wordOf = (value: unknown): string => textOf(value).toLowerCase().replace(/[ _]/g, '')

function parse(body: string): Record<string, unknown> {
  try {
    return membersOf(JSON.parse(body.trim()))
  } catch {
    return {}
  }
}

/** RFC 7480 §5.2 */
export const isRedirect = (status: number): boolean => [301, 302, 303, 307, 308].includes(status)

/** RFC 9224 §3 and §4. Null if it names no service. */
export function readBootstrap(body: string): Services | null {
  const entries = listOf(parse(body).services).flatMap((service) => {
    const [suffixes, addresses] = listOf(service)
    const urls = listOf(addresses).flatMap((address) => usableUrl(textOf(address)) ?? [])
    const url = urls.find((one) => one.startsWith('https:')) ?? urls[0]
    if (url === undefined) return []
    return listOf(suffixes)
      .filter((suffix) => typeof suffix === 'string' && /^[a-z\d.-]*$/i.test(suffix))
      .map((suffix) => [textOf(suffix).toLowerCase(), url.replace(/\/?$/, '/')])
  })
  return entries.length === 0 ? null : Object.fromEntries(entries)
}

/** The longest match by labels, where the root is "" (RFC 9224 §4), with the path of RFC 9082 §3.1.3. */
export function queryUrl(services: Services, name: string): string | null {
  const labels = name.split('.')
  const suffixes = [...labels.map((_, index) => labels.slice(index).join('.')), '']
  const suffix = suffixes.find((one) => Object.hasOwn(services, one))
  return suffix === undefined ? null : `${services[suffix]}domain/${name}`
}

/** RFC 9083 §5.3. Null if it is not the object of this domain. Its entities are never read. */
export function readDomainObject(body: string, name: string, url: string): DomainObject | null {
  const { objectClassName, ldhName, status, events, links } = parse(body)
  // Some registries put the Unicode form there.
  const named = URL.parse(`http://${textOf(ldhName) || name}`)?.hostname.replace(/\.$/, '')
  if (wordOf(objectClassName) !== 'domain' || named !== name) return null
  const has = (wanted: string) => listOf(status).some((one) => wordOf(one) === wordOf(wanted))
  const related = listOf(links)
    .map(membersOf)
    .filter(({ rel, type }) => rel === 'related' && textOf(type).startsWith(rdapMediaType))
    .flatMap(({ href }) => usableUrl(textOf(href), url) ?? [])
  return {
    expiration_ms: expirationActions.flatMap((action) => latestEvent(events, action) ?? [])[0] ?? null,
    registrar_expiration_ms: latestEvent(events, 'registrar expiration'),
    holds: holds.filter(has),
    is_auto_renewed: has('auto renew period'),
    registrar_url: related.find((one) => one !== url && one.includes('/domain/')) ?? null,
  }
}

function latestEvent(events: unknown, action: string): number | null {
  const times = listOf(events)
    .map(membersOf)
    .filter(({ eventAction }) => wordOf(eventAction) === wordOf(action))
    .flatMap(({ eventDate }) => timeOf(textOf(eventDate)) ?? [])
  return times.toSorted((a, b) => b - a)[0] ?? null
}

/** Years like 0001, 1970 and 9999 stand for no date. A time without a zone is taken as UTC. */
function timeOf(text: string): number | null {
  if (!/^2\d{3}-\d\d-\d\d/.test(text)) return null
  const ms = Date.parse(/[T ][\d:.]+$/i.test(text) ? `${text}Z` : text)
  return Number.isNaN(ms) ? null : ms
}
