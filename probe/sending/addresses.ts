/** The addresses that mail servers see this probe connect from, as far as it can tell. */
import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import { type AddressPolicy, classifyAddress } from '../../common/smtp/address-policy.ts'
import { isOutsideAddress } from '../deliverability/provider-headers.ts'

const addressesMax = 8

/** `ofDomain`: the return domain's addresses, if it points here. Behind NAT, only these are public. */
export function sendingAddresses(
  ofInterfaces: readonly string[],
  ofDomain: readonly string[],
  policy: AddressPolicy,
): string[] {
  const publicOnes = ofInterfaces.filter((address) => classifyAddress(address, policy).kind === 'public')
  const translated = ofDomain.filter((address) => !publicOnes.some((own) => isIP(own) === isIP(address)))
  const usable = [...publicOnes, ...translated, ...ofInterfaces].filter((one) =>
    isOutsideAddress(one, policy),
  )
  return [...new Set(usable)].toSorted((a, b) => isIP(a) - isIP(b)).slice(0, addressesMax)
}

export function interfaceAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address))
  } catch {
    // A sandbox may forbid the netlink socket that lists them.
    return []
  }
}
