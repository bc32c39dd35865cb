/** Checks a service, and then its second certificate, which a client sees only if it asks for that type. */
import { isIPv6 } from 'node:net'
import type { CheckOptions } from '../checks/check.ts'
import { connectionOnly } from '../checks/routes/connection-only.ts'
import { SecondCertificates } from '../checks/routes/second-certificate.ts'
import type { Service, ServiceResult } from '../checks/service.ts'

export type BothResults = ServiceResult & { second?: ServiceResult | undefined }
export type ServiceCheck = (service: Service) => Promise<BothResults>

/** Both sessions together keep to `deadlineMs`. */
export function withSecondCertificate(
  check: ServiceCheck,
  options: Omit<CheckOptions, 'login'>,
): ServiceCheck {
  const { runtime } = options
  const certificates = new SecondCertificates(runtime)
  /** One search at a time for each address, so that its limit on refused handshakes holds. */
  const searches = new Map<string, Promise<ServiceResult | undefined>>()

  return async (service) => {
    const endMs = runtime.monotonicMs() + options.deadlineMs
    const first = await check(service)
    const { address, mx: host = service.target.host } = first.detail
    if (address === undefined || host === undefined) return first
    const search = async () => {
      const deadlineMs = endMs - runtime.monotonicMs()
      if (deadlineMs <= 0) return undefined
      return await certificates.check(first, {
        server: `${host} ${service.target.port}`,
        service: connectionOnly(service, host),
        address,
        options: { ...options, deadlineMs, login: undefined, resolver: resolvingTo(address) },
      })
    }
    const second = (searches.get(address) ?? Promise.resolve()).then(search)
    searches.set(address, second)
    return { ...first, second: await second }
  }
}

const resolvingTo = (address: string): CheckOptions['resolver'] => ({
  resolveMx: async () => [],
  resolve4: async () => (isIPv6(address) ? [] : [address]),
  resolve6: async () => (isIPv6(address) ? [address] : []),
})
