/** What other mail settings of one probe mean for the rest of the fleet. */
import { domainOf } from '../../../common/mail/headers.ts'
import { mailboxOf } from '../../../common/mail/plus-address.ts'
import type { MailSetting } from '../../../common/wire/probe-mail.ts'
import { independentLocations } from '../evaluation/failure-domain.ts'
import { lacksPort25 } from './can-run.ts'
import { countLocations, type MonitorGroup, repaired, runs } from './quorum-loss.ts'
import type { ProbeCandidate } from './succession.ts'

export type MailPlan = Omit<MailSetting, 'id'>
type OtherProbe = { name: string; return_address: string | null; setting: MailPlan | null }

const loginOf = (plan: MailPlan | null): string | undefined =>
  plan?.account?.imap && `${plan.account.user} ${plan.account.imap.host}`.toLowerCase()

/** The name of a probe that gets its replies in the same place. */
export function otherUserOf(plan: MailPlan, others: readonly OtherProbe[]): string | undefined {
  if (plan.return_address === null) return undefined
  const mailbox = mailboxOf(plan.return_address)
  const login = loginOf(plan)
  return others.find(
    ({ return_address, setting }) =>
      [return_address, setting?.return_address].some((other) => other && mailboxOf(other) === mailbox) ||
      (login !== undefined && login === loginOf(setting)),
  )?.name
}

type Fleets = Record<'before' | 'after', readonly ProbeCandidate[]>

/** Faults pass, so they are left out. A blocked port 25 is how the host is, and stays. */
export function fleetsAround(probes: readonly ProbeCandidate[], probeId: string, plan: MailPlan): Fleets {
  const before = probes.map(
    (probe): ProbeCandidate => ({
      ...repaired(probe),
      impairments: lacksPort25(probe) ? ['port_25_blocked'] : [],
    }),
  )
  const { return_address: address, account } = plan
  const relay = account?.smtp?.host ?? null
  const changed = {
    relay,
    return_domain: address === null ? probeId : domainOf(address),
    abilities: { port_25: 'unknown' as const, return_mail: address !== null, relay },
  }
  return {
    before,
    after: before.map((probe) => (probe.probe_id === probeId ? { ...probe, ...changed } : probe)),
  }
}

export function losesQuorum(group: MonitorGroup, { before, after }: Fleets): boolean {
  const hasQuorum = (probes: readonly ProbeCandidate[]) =>
    countLocations(probes.filter((probe) => runs(probe, group))) >= group.quorum
  return hasQuorum(before) && !hasQuorum(after)
}

/** The ids of the probes that are independent of this one now, and would count as one location with it. */
export function newlyJoined(probeId: string, { before, after }: Fleets): string[] {
  const together = (probes: readonly ProbeCandidate[]) => {
    const locations = independentLocations(probes)
    const own = locations[probes.findIndex(({ probe_id }) => probe_id === probeId)]
    return new Set(probes.flatMap(({ probe_id }, index) => (locations[index] === own ? probe_id : [])))
  }
  return [...together(after).difference(together(before))]
}
