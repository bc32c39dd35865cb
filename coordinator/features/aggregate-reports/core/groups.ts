/**
 * Tells a domain's own mail from forwarded and forged mail. No report says which is which, so this compares
 * each flow with the others of the period.
 */

import { isInOrganization, organizationOf } from '../../../core/domains/organization.ts'
import type { Day, Flow } from './day.ts'
import { passes, type SenderGroup, sumOf } from './report.ts'
import { otherSenders } from './sender.ts'
import { isService, onlySends, serviceAt } from './services.ts'

/** The returned function takes any flow of these days. */
export function grouperOf(domain: string, days: readonly Day[]): (flow: Flow) => SenderGroup {
  const own = organizationOf(domain)
  const flows = days.flatMap(({ sum }) => sum.flows).filter(({ sender }) => sender !== otherSenders)
  const isForwarded = forwardingTest(own, flows)
  const habitsOfSender = onDemand(
    Map.groupBy(flows.filter(passes), ({ sender }) => sender),
    (sent) => new Set(sent.flatMap((flow) => (isForwarded(flow) ? [] : habitsOf(flow, own)))),
  )
  return (flow) => {
    if (isForwarded(flow)) return 'forwarded'
    if (passes(flow) || isInOrganization(flow.sender, own)) return 'own'
    // A provider also sends and forwards for strangers, so its failing mail must resemble what passed.
    const habits = habitsOfSender(flow.sender)
    if (habits !== undefined && habits.size > 0) {
      const hasFallenBack = onlySends(flow.sender) && serviceAt(flow.spf_domain) === flow.sender
      if (hasFallenBack || habitsOf(flow, own).some((habit) => habits.has(habit))) return 'own'
      if (isInOrganization(flow.dkim_domain, own)) return 'forwarded'
    }
    const isReal = isService(flow.sender) || flow.spf === 'passed' || flow.dkim === 'passed'
    return isReal && flow.sender !== otherSenders ? 'unconfirmed' : 'forged'
  }
}

/** Most flows need no comparison, and a year has tens of thousands, so each group is read only on demand. */
function onDemand<T>(groups: Map<string, Flow[]>, read: (flows: Flow[]) => T) {
  const known = new Map<string, T>()
  return (key: string): T | undefined => {
    const flows = groups.get(key)
    if (flows !== undefined && !known.has(key)) known.set(key, read(flows))
    return known.get(key)
  }
}

/** Its envelope domain and addresses. At a service, anybody can use those addresses and the own domain. */
function habitsOf({ sender, spf_domain, dkim_domain, addresses }: Flow, own: string): string[] {
  if (!isService(sender)) return [spf_domain, ...addresses]
  const isOwnUnsigned = isInOrganization(spf_domain, own) && !isInOrganization(dkim_domain, own)
  return [isOwnUnsigned ? `unsigned ${spf_domain}` : spf_domain]
}

/** Mail is forwarded if it carries the signature of another sender, whether or not that has survived. */
function forwardingTest(own: string, flows: readonly Flow[]): (flow: Flow) => boolean {
  const signed = flows.filter(({ dkim }) => dkim === 'aligned')
  const signersBySelector = onDemand(
    Map.groupBy(signed, ({ selector }) => selector),
    (same) =>
      onDemand(
        Map.groupBy(same, ({ dkim_domain }) => dkim_domain),
        signersOf,
      ),
  )
  return (flow) => {
    if (flow.spf === 'aligned' || isInOrganization(flow.sender, own)) return false
    if (flow.forwarded) return true
    // Without a selector, a service with its own bounce domain looks just like a forwarder.
    if (flow.selector === '' && !isInOrganization(flow.spf_domain, own)) return false
    if (!isInOrganization(flow.dkim_domain, own) || onlySends(flow.sender)) return false
    return signersBySelector(flow.selector)?.(flow.dkim_domain)?.has(flow.sender) === false
  }
}

/** Who holds a DKIM key: senders that also pass SPF, and those with too much of its mail for a forwarder. */
function signersOf(flows: readonly Flow[]): Set<string> {
  const senders = [...Map.groupBy(flows, ({ sender }) => sender)].map(([name, sent]) => ({
    name,
    isDirect: sent.some(({ spf }) => spf === 'aligned'),
    messages: sumOf(sent, ({ messages }) => messages),
  }))
  const most = senders.reduce((largest, { messages }) => Math.max(largest, messages), 0)
  return new Set(
    senders.flatMap(({ name, isDirect, messages }) => (isDirect || messages > most / 2 ? name : [])),
  )
}
