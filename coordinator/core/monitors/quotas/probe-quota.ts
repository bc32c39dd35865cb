/** Whether a probe's tests exceed the limits of the accounts that it sends and receives through. */
import type { InboxSource } from '../../../../common/wire/results.ts'
import type { Excess } from './monitor-quota.ts'
import { type Account, isAtGoogle, quotasOf } from './providers.ts'
import { count, dayS, exceeded, fittingPeriodS, interval } from './volume.ts'

/** The scheduled messages a day through a relay or a return mailbox, and how many monitors cause them. */
export type Load = { per_day: number; monitors: number }
export type ProbeLoad = Record<'relay' | 'return_mailbox', Load>

export type ProbeMail = {
  name: string
  return_address: string | null
  relay: string | null
  inbox_source: InboxSource | null
}
/** `load`: null if the probe has neither a relay nor a return mailbox. */
export type LoadedProbe = ProbeMail & { load: ProbeLoad | null }

/**
 * Undefined if the probe has its own listener. While a mailbox cannot be read, its host is unknown, and it is
 * assumed to be the relay's account.
 */
function returnMailboxOf({ return_address, relay, inbox_source }: ProbeMail): Account | undefined {
  if (inbox_source?.kind === 'listener') return undefined
  const host = inbox_source?.host ?? relay
  return host === null ? undefined : { address: return_address ?? '', hosts: [host] }
}

const relayOf = ({ return_address, relay }: ProbeMail): Account | undefined => {
  if (relay === null) return undefined
  // With a relay elsewhere, the limits of the return address's provider do not apply to sending.
  const isKnown = quotasOf({ address: '', hosts: [relay] }).length > 0
  return { address: isKnown ? (return_address ?? '') : '', hosts: [relay] }
}

export function receivesAtGoogle(probe: ProbeMail): boolean {
  return isAtGoogle(returnMailboxOf(probe) ?? { address: probe.return_address ?? '', hosts: [] })
}

export function probeVolume(probe: LoadedProbe): Record<keyof ProbeLoad, number | null> {
  const { relay, return_mailbox } = probe.load ?? {}
  return {
    relay: relayOf(probe) ? Math.ceil(relay?.per_day ?? 0) : null,
    return_mailbox: returnMailboxOf(probe) ? Math.ceil(return_mailbox?.per_day ?? 0) : null,
  }
}

const parts = [
  { part: 'relay', direction: 'sent', accountOf: relayOf, words: 'relay', verb: 'send' },
  {
    part: 'return_mailbox',
    direction: 'received',
    accountOf: returnMailboxOf,
    words: 'return mailbox',
    verb: 'receive',
  },
] as const

/** The quotas of the probe's accounts. */
export const probeQuotas = (probe: ProbeMail) =>
  parts.flatMap(({ part, direction, accountOf }) => {
    const account = accountOf(probe)
    const quotas = account === undefined ? [] : quotasOf(account).filter((one) => one.direction === direction)
    return quotas.map((quota) => ({ part, quota }))
  })

/** Each with the messages a day that count against it. */
export const probeLimits = (probe: LoadedProbe) =>
  probeQuotas(probe).map(({ part, quota }) => ({ quota, per_day: probe.load?.[part].per_day ?? 0 }))

/** The suggested interval is for all of the probe's monitors. */
export function probeExcesses(probe: LoadedProbe): Excess[] {
  return parts.flatMap(({ part, direction, accountOf, words, verb }) => {
    const account = accountOf(probe)
    const load = probe.load?.[part]
    if (account === undefined || load === undefined) return []
    const quota = exceeded(quotasOf(account), direction, load.per_day)
    if (quota === undefined) return []
    const period_s = fittingPeriodS(quota, dayS, load.monitors, 0)
    const demand = `has to ${verb} ${count(load.per_day)} a day`
    const remedy =
      period_s === null
        ? 'Use an account with a higher limit.'
        : `An interval of ${interval(period_s)} or longer for each of its monitors fits.`
    return [
      { quota, period_s, text: `${quota.rule}, but the ${words} of ${probe.name} ${demand}. ${remedy}` },
    ]
  })
}
