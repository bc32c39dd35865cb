/** Estimates from the two host names alone whether a provider can reach PUBLIC_URL. */
import { isIP } from 'node:net'
import { hostOf } from '../../../common/http/proxies.ts'
import { isLocalhost } from '../../../common/http/resolve.ts'
import { classifyAddress, createAddressPolicy } from '../../../common/smtp/address-policy.ts'

const scopes = { machine: 0, site: 1, internet: 2 }
const nothingAllowed = createAddressPolicy()

function scopeOf(url: string): number {
  const host = hostOf(new URL(url))
  if (isLocalhost(host) || host === '::1' || /^127(\.\d+){3}$/.test(host)) return scopes.machine
  const isInside =
    isIP(host) === 0
      ? /^[^.]+$|\.(local|internal|lan|home\.arpa)$/.test(host)
      : classifyAddress(host, nothingAllowed).kind !== 'public'
  return isInside ? scopes.site : scopes.internet
}

/** `isSelfHosted`: the operator runs the provider, so it is on their network regardless of its name. */
export function canCallBack(providerUrl: string, publicUrl: string, isSelfHosted = false): boolean {
  return scopeOf(publicUrl) >= Math.min(scopeOf(providerUrl), isSelfHosted ? scopes.site : scopes.internet)
}
