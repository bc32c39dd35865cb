/** The real I/O of discovery. Every connection goes to an address that the policy has admitted. */
import { isMailscoutError, MailscoutError } from '../../common/errors.ts'
import { hostOf, type Proxies } from '../../common/http/proxies.ts'
import { sendRequest } from '../../common/http/send.ts'
import { type AddressPolicy, checkTarget, classifyAddress } from '../../common/smtp/address-policy.ts'
import { resolveHost } from '../../common/smtp/mx.ts'
import type { CheckOptions } from '../checks/check.ts'
import { checkService } from '../checks/service.ts'
import type { HttpGet } from './autoconfig.ts'
import type { DiscoveryNetwork } from './discover.ts'

export type NetworkOptions = Pick<
  CheckOptions,
  'runtime' | 'sender' | 'heloName' | 'deadlineMs' | 'signal' | 'notePort25'
> &
  Pick<DiscoveryNetwork, 'resolver'> & {
    policy: AddressPolicy
    proxies: Proxies
    /** Called for each address of a mail server that the policy refuses as private. */
    onPrivate?: (host: string, address: string) => void
  }

const requestMsMax = 5000
/** Real autoconfig files have a few kilobytes. */
const bodyBytesMax = 64 * 1024

export function createNetwork(options: NetworkOptions): DiscoveryNetwork {
  const { policy, onPrivate } = options
  const admitFor = (host: string) => (address: string, port: number) => {
    if (classifyAddress(address, policy).kind === 'private') onPrivate?.(host, address)
    return checkTarget(address, port, policy)
  }
  return {
    resolver: options.resolver,
    get: (url) => get(url, options),
    check: (service) =>
      checkService(service, { ...options, admit: admitFor(service.target.host ?? ''), login: undefined }),
  }
}

async function get(url: URL, options: NetworkOptions): ReturnType<HttpGet> {
  const { runtime, proxies } = options
  const timeout = new AbortController()
  const limitMs = Math.min(requestMsMax, options.deadlineMs)
  const cancel = runtime.setTimer(limitMs, () => timeout.abort(new Error(`no answer in ${limitMs / 1000} s`)))
  const signal = AbortSignal.any([options.signal, timeout.signal])
  try {
    const addresses = await admittedAddresses(hostOf(url), options)
    return await sendRequest(
      { url, method: 'GET', headers: {} },
      { addresses, proxies, signal, bodyBytesMax },
    )
  } catch (error) {
    const isRefused = (error as NodeJS.ErrnoException).code === 'ECONNREFUSED'
    if (isRefused || isMailscoutError(error, 'MAIL_HOST_NOT_FOUND')) return undefined
    throw error
  } finally {
    cancel()
  }
}

async function admittedAddresses(host: string, { resolver, policy }: NetworkOptions): Promise<string[]> {
  const admitted = (await resolveHost(host, resolver)).addresses
    .map(({ address }) => address)
    .filter((address) => ['public', 'allowed'].includes(classifyAddress(address, policy).kind))
  if (admitted.length > 0) return admitted
  throw new MailscoutError('TARGET_FORBIDDEN', `${host} has no address that is an allowed target`)
}
