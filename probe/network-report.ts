/** The probe's own addresses, for its DNS records and for customers' allowlists. */
import { minuteMs } from '../common/durations.ts'
import { proxyFor } from '../common/http/proxies.ts'
import type { Runtime } from '../common/runtime.ts'
import { createAddressPolicy } from '../common/smtp/address-policy.ts'
import type { ProbeNetwork } from '../common/wire/results.ts'
import type { ProbeConfig } from './config.ts'
import { interfaceAddresses, sendingAddresses } from './sending/addresses.ts'

/** The report is part of every batch, so the interfaces are read only once a minute. */
export function createNetworkReport(
  { allowTargets, coordinators, proxies }: Pick<ProbeConfig, 'allowTargets' | 'coordinators' | 'proxies'>,
  runtime: Runtime,
): () => ProbeNetwork {
  const policy = createAddressPolicy(allowTargets)
  const uses_proxy = coordinators.some((link) => proxyFor(new URL(link), proxies) !== undefined)
  let known: { addresses: string[]; untilMs: number } | undefined
  return () => {
    const nowMs = runtime.monotonicMs()
    if (known === undefined || nowMs >= known.untilMs)
      known = { addresses: sendingAddresses(interfaceAddresses(), [], policy), untilMs: nowMs + minuteMs }
    return { addresses: known.addresses, uses_proxy }
  }
}
