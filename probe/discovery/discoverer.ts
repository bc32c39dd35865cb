/** Runs the discoveries that a coordinator asks for, under this probe's address policy. */

import { setMaxListeners } from 'node:events'
import type { Runtime } from '../../common/runtime.ts'
import { createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { createResolver } from '../../common/smtp/mx.ts'
import type { NotePort25 } from '../../common/smtp/try-hosts.ts'
import type { DiscoveryRequest, DiscoveryResult } from '../../common/wire/discovery.ts'
import type { ProbeConfig } from '../config.ts'
import { untrustedCertificateOf } from './certificate.ts'
import { discover } from './discover.ts'
import { createNetwork } from './network.ts'
import { resultOf } from './result.ts'

export type DiscovererOptions = {
  runtime: Runtime
  config: Pick<ProbeConfig, 'dnsServers' | 'allowTargets' | 'proxies'>
  sender: string
  heloName?: string | undefined
  notePort25: NotePort25
}

/** Kept short, because a user is waiting and a filtered port uses up the whole time. */
const checkMsMax = 8000

export async function runDiscovery(
  { id, subject }: DiscoveryRequest,
  signal: AbortSignal,
  { runtime, config, sender, heloName, notePort25 }: DiscovererOptions,
): Promise<DiscoveryResult> {
  // Each check listens for the abort, and Node warns about more than ten listeners.
  setMaxListeners(0, signal)
  const privateHosts = new Map<string, string>()
  const network = createNetwork({
    runtime,
    sender,
    heloName,
    signal,
    notePort25,
    deadlineMs: checkMsMax,
    resolver: createResolver(config.dnsServers),
    policy: createAddressPolicy(config.allowTargets),
    proxies: config.proxies,
    onPrivate: (host, address) => privateHosts.set(host, address),
  })
  const found = await discover(subject, network)
  const proposals = await Promise.all(
    found.proposals.map(async (one) => ({
      ...one,
      certificate: await untrustedCertificateOf(one, network.check),
    })),
  )
  return resultOf(id, { ...found, proposals }, privateHosts)
}
