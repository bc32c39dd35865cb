/** Fetches an MTA-STS policy (RFC 8461 §3.3). mailauth's own client would connect to any address. */
import type { DnsClient } from '../../../common/dns/client.ts'
import type { Proxies } from '../../../common/http/proxies.ts'
import { type HttpResponse, sendRequest } from '../../../common/http/send.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { type AddressPolicy, classifyAddress } from '../../../common/smtp/address-policy.ts'
import { findHost } from './mail-hosts.ts'
import { bad, lookupFailed, quoted, unknown, type Verdict } from './verdict.ts'

export type FetchOptions = {
  runtime: Runtime
  dns: DnsClient
  policy: AddressPolicy
  proxies: Proxies
  signal: AbortSignal
}

const policyBytesMax = 64 * 1024
const fetchMs = 12_000

/** Omits an unknown issuer, which may be caused by TLS inspection on the probe's network. */
const certificateProblems: Record<string, string> = {
  CERT_HAS_EXPIRED: 'has expired',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'is self-signed',
  ERR_TLS_CERT_ALTNAME_INVALID: 'is for another name',
}
/** Statuses with which a web application firewall blocks a single client. */
const refusals = [403, 429]

const invalid = (detail: string): Verdict => bad('mta_sts_invalid', detail)

/** The text of the policy, or why there is none. */
export async function fetchPolicy(url: URL, options: FetchOptions): Promise<string | Verdict> {
  const { runtime, policy, proxies } = options
  const host = await findHost(url.hostname, options.dns)
  if (host.failure !== undefined) return lookupFailed('address', host.name, host.failure)
  if (host.addresses.length === 0) return invalid(`The policy host ${host.name} has no A or AAAA record.`)
  const addresses = host.addresses
    .filter((address) => ['public', 'allowed'].includes(classifyAddress(address, policy).kind))
    .slice(0, 8)
  if (addresses.length === 0)
    return unknown(`The policy was not fetched, because no address of ${host.name} is an allowed target.`)
  const timeout = new AbortController()
  const cancel = runtime.setTimer(fetchMs, () => timeout.abort())
  const signal = AbortSignal.any([options.signal, timeout.signal])
  try {
    const limits = { signal, bodyBytesMax: policyBytesMax + 1 }
    const request = { url, method: 'GET', headers: {} }
    return readResponse(url, await sendRequest(request, { addresses, proxies, ...limits }))
  } catch (error) {
    const problem = certificateProblems[String((error as NodeJS.ErrnoException).code)]
    if (problem !== undefined) return invalid(`The certificate of the policy host ${host.name} ${problem}.`)
    const detail = `The policy was not fetched, because no trusted HTTPS connection to ${host.name} worked.`
    return { ...unknown(detail), code: 'mta_sts_unreachable' }
  } finally {
    cancel()
  }
}

function readResponse(url: URL, { status, headers, body, complete }: HttpResponse): string | Verdict {
  if (refusals.includes(status)) return unknown(`${url} refuses this client with status ${status}.`)
  if (status >= 300 && status < 400) return invalid(`${url} redirects, and senders follow no redirect.`)
  if (status !== 200) return invalid(`${url} answers with status ${status}.`)
  const type = (headers['content-type'] ?? '').split(';')[0]?.trim().toLowerCase() ?? ''
  if (type !== 'text/plain') return invalid(`${url} has the content type ${quoted(type)}, not text/plain.`)
  if (Buffer.byteLength(body) > policyBytesMax) return invalid(`The policy at ${url} is larger than 64 KiB.`)
  return complete ? body : unknown(`The download of ${url} broke off.`)
}
