/** Looks up the probe's own return domain, because a sole probe has no peer that would miss it. */

import { minuteMs } from '../../common/durations.ts'
import { isMailscoutError } from '../../common/errors.ts'
import { dnsCacheMs } from '../../common/limits.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { createResolver, resolveMailHosts, smtpPort } from '../../common/smtp/mx.ts'
import type { Health } from '../../common/wire/results.ts'
import type { ProbeConfig } from '../config.ts'

export type ReturnDomainWatch = {
  report(): Pick<Health, 'return_domain_missing_s'>
  /** Whether the domain is gone for everybody. Mail that no cache explains shows that only we miss it. */
  isGone(lastMailAgoMs: number): boolean
  stop(): void
}

export function watchReturnDomain(
  { inbox, returnAddress, dnsServers }: ProbeConfig,
  runtime: Runtime,
): ReturnDomainWatch {
  let missingSinceMs: number | undefined
  let hasExisted = false
  let isStopped = false
  let cancel = (): void => {}

  const lookUp = async (domain: string): Promise<void> => {
    try {
      await resolveMailHosts(domain, createResolver(dnsServers), runtime)
      missingSinceMs = undefined
      hasExisted = true
    } catch (error) {
      // A resolver that does not answer says nothing about the domain.
      if (isMailscoutError(error) && error.code !== 'DNS_UNAVAILABLE')
        missingSinceMs ??= runtime.monotonicMs()
    }
    if (!isStopped) cancel = runtime.setTimer(minuteMs, () => void lookUp(domain))
  }

  // Mail for a listener on another port may be routed without DNS.
  if (returnAddress !== undefined && (inbox?.kind === 'imap' || inbox?.port === smtpPort))
    void lookUp(domainOf(returnAddress))
  return {
    report: () =>
      missingSinceMs === undefined
        ? {}
        : { return_domain_missing_s: Math.floor((runtime.monotonicMs() - missingSinceMs) / 1000) },
    isGone: (lastMailAgoMs) =>
      missingSinceMs !== undefined &&
      runtime.monotonicMs() - lastMailAgoMs < missingSinceMs + (hasExisted ? dnsCacheMs : 0),
    stop() {
      isStopped = true
      cancel()
    },
  }
}
