/** Fetches a domain's own autoconfig file. Only over HTTPS, since the file says where passwords should go. */
import { isWithin } from '../../common/domains.ts'
import { errorMessage } from '../../common/errors.ts'
import type { HttpResponse } from '../../common/http/send.ts'
import type { Endpoint } from './endpoints.ts'

/** One GET request. Undefined: there is no web server. Rejects if there is one that cannot be used. */
export type HttpGet = (url: URL) => Promise<HttpResponse | undefined>

export type Autoconfig = { endpoints: Endpoint[]; notes: string[] }

const redirectsMax = 2
const redirects = [301, 302, 303, 307, 308]

/** Never rejects. Some servers generate the file for an address, and answer nothing without one. */
export async function findAutoconfig(
  domain: string,
  address: string | undefined,
  get: HttpGet,
): Promise<Autoconfig> {
  const query = address === undefined ? '' : `?emailaddress=${encodeURIComponent(address)}`
  const found = await Promise.all(
    [`autoconfig.${domain}`, `${domain}/.well-known/autoconfig`].map(async (base): Promise<Autoconfig> => {
      const url = `https://${base}/mail/config-v1.1.xml`
      try {
        return { endpoints: await read(new URL(url + query), domain, get), notes: [] }
      } catch (error) {
        return { endpoints: [], notes: [`${url} was not used: ${errorMessage(error).slice(0, 200)}`] }
      }
    }),
  )
  const usable = found.find(({ endpoints }) => endpoints.length > 0)
  return usable ?? { endpoints: [], notes: found.flatMap(({ notes }) => notes) }
}

async function read(url: URL, domain: string, get: HttpGet, hops = 0): Promise<Endpoint[]> {
  const response = await get(url)
  if (response === undefined) return []
  if (redirects.includes(response.status)) {
    if (hops === redirectsMax) throw new Error('it redirects too often')
    return await read(redirectTarget(url, response.headers.location ?? '', domain), domain, get, hops + 1)
  }
  // Many web sites answer every path with their home page.
  if (response.status !== 200 || !response.body.includes('<clientConfig')) return []
  const { parseAutoconfig } = await import('./autoconfig-xml.ts')
  const endpoints = parseAutoconfig(response.body, domain)
  if (endpoints === undefined) throw new Error('it is not well-formed XML, or too large')
  return endpoints
}

function redirectTarget(from: URL, location: string, domain: string): URL {
  const to = new URL(location, from)
  if (to.protocol === 'https:' && to.port === '' && isWithin(to.hostname, [domain]))
    return new URL(to.origin + to.pathname + to.search)
  throw new Error(`it redirects to ${to.origin}, and only HTTPS within ${domain} is followed`)
}
