/** An address that the coordinator has named obeys the host's address policy, like any target. */
import { MailscoutError } from '../../../common/errors.ts'
import { hostOf } from '../../../common/http/proxies.ts'
import { resolveHost } from '../../../common/http/resolve.ts'
import { classifyAddress, createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { ProbeConfig } from '../../config.ts'
import { readKnownAddresses } from './file.ts'
import { atStart, linksOf } from './known.ts'

export type AddressConfig = Pick<ProbeConfig, 'coordinators' | 'allowTargets' | 'dataDir'>

/** The IP addresses to which a link may connect. Undefined for a link that the host has set itself. */
export type Admit = (link: string) => ((signal: AbortSignal) => Promise<string[]>) | undefined

export function admitFor({ coordinators, allowTargets }: AddressConfig): Admit {
  const policy = createAddressPolicy(allowTargets)
  const allowedOf = (host: string) => async (signal: AbortSignal) => {
    const found = (await resolveHost(host, { signal })).map((address) => ({
      address,
      ...classifyAddress(address, policy),
    }))
    const allowed = found.filter(({ kind }) => kind === 'public' || kind === 'allowed')
    if (allowed.length > 0) return allowed.map(({ address }) => address)
    const advice = found.some(({ kind }) => kind === 'private')
      ? ": add it to MAILSCOUT_ALLOW_TARGETS on the probe's host"
      : ''
    const addresses = found.map(({ address }) => address).join(', ')
    throw new MailscoutError(
      'TARGET_FORBIDDEN',
      `${host} leads to ${addresses}, which is not a public address${advice}`,
    )
  }
  return (link) => (coordinators.includes(link) ? undefined : allowedOf(hostOf(new URL(link))))
}

const lookupMsMax = 10_000

/** For a command beside the probe: the links that the probe would try now. */
export async function usableLinks(config: AddressConfig): Promise<string[]> {
  const stored = readKnownAddresses(config.dataDir)
  const admit = admitFor(config)
  const checked = linksOf(atStart(stored, config.coordinators, stored?.root ?? '')).map(async (link) => {
    await admit(link)?.(AbortSignal.timeout(lookupMsMax))
    return link
  })
  return (await Promise.allSettled(checked)).flatMap((one) => (one.status === 'fulfilled' ? one.value : []))
}
