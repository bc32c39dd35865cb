/** Why there is no certificate. It follows from the ACME problem's type and from what we see ourselves. */
import { scopeOf } from '../../../common/smtp/address-policy.ts'

/** `detail` holds another program's words. */
export type HttpsProblem =
  | { code: 'port_taken' | 'port_forbidden'; port: number; detail: string }
  | { code: 'no_record' | 'caa' | 'rate_limited' | 'refused' | 'unreachable' | 'storage'; detail: string }
  | ({ code: 'wrong_record' | 'other_server' | 'port_closed' | 'partly_closed'; detail: string } & Addresses)

/** `foreign`: those of the name that are not this host's. `own`: this host's public ones. */
type Addresses = { foreign: string[]; own: string[] }

export type Refusal = {
  /** Without the prefix of RFC 8555 §6.7. Null: the authority gave no ACME answer. */
  type: string | null
  detail: string
  /** It is the outcome of the challenge, and not the answer to a request. */
  is_validation: boolean
}

export type Sight = {
  /** The addresses of the name. Null: our resolver gave no answer. */
  resolved: readonly string[] | null
  interfaces: readonly string[]
  /** Somebody has fetched the challenge from this host. */
  was_fetched: boolean
}

export function diagnose({ type, detail, is_validation }: Refusal, sight: Sight): HttpsProblem {
  if (type === null || type === 'serverInternal') return { code: 'unreachable', detail }
  if (type === 'rateLimited') return { code: 'rate_limited', detail }
  if (type === 'caa') return { code: 'caa', detail }
  if (type === 'dns') return { code: 'no_record', detail }
  if (!is_validation) return { code: 'refused', detail }
  const { resolved, interfaces, was_fetched } = sight
  if (resolved?.length === 0 && !was_fetched) return { code: 'no_record', detail }
  const foreign = (resolved ?? []).filter((address) => !interfaces.includes(address))
  const own = interfaces.filter(isPublic)
  const facts = { detail, foreign, own }
  if (type === 'unauthorized' || type === 'incorrectResponse' || type === 'tls')
    return { code: foreign.length > 0 ? 'wrong_record' : 'other_server', ...facts }
  if (type !== 'connection') return { code: 'refused', detail }
  if (was_fetched) return { code: 'partly_closed', ...facts }
  // Behind NAT, a host does not know its public IPv4 address.
  const mayBeOurs = (address: string) => isPublic(address) && isIpv4(address) && !own.some(isIpv4)
  return { code: foreign.every(mayBeOurs) ? 'port_closed' : 'wrong_record', ...facts }
}

const isPublic = (address: string): boolean => scopeOf(address) === 'internet'
const isIpv4 = (address: string): boolean => !address.includes(':')
