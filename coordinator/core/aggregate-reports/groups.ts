/**
 * Tells a domain's own mail from forwarded and forged mail. No report says which is which, so this compares
 * each flow with the others of the period.
 */
import type { Day, Flow } from './day.ts'
import { isInOrganization, organizationOf } from './organization.ts'
import { passes, type SenderGroup } from './report.ts'
import { otherSenders } from './sender.ts'
import { isService, onlySends, serviceAt } from './services.ts'

/** The returned function takes any flow of these days. */
export function grouperOf(domain: string, days: readonly Day[]): (flow: Flow) => SenderGroup {
  const own = organizationOf(domain)
  const flows = days.flatMap(({ sum }) => sum.flows)
  const isForwarded = forwardingTest(own, flows)
  const passing = Map.groupBy(
    flows.filter((flow) => passes(flow) && flow.sender !== otherSenders && !isForwarded(flow)),
    ({ sender }) => sender,
  )
  const habitsOfSender = onDemand(passing, (sent) => new Set(sent.flatMap(habitsOf)))
  // A provider also sends for strangers, so its failing mail must resemble what passed.
  const isFamiliar = (flow: Flow) => {
    const known = habitsOfSender(flow.sender)
    if (known === undefined) return false
    if (isInOrganization(flow.dkim_domain, own) || serviceAt(flow.spf_domain) === flow.sender) return true
    return habitsOf(flow).some((habit) => known.has(habit))
  }
  return (flow) => {
    if (isForwarded(flow)) return 'forwarded'
    if (passes(flow) || isInOrganization(flow.sender, own) || isFamiliar(flow)) return 'own'
    const isReal = isService(flow.sender) || flow.spf === 'passed' || flow.dkim === 'passed'
    return isReal && flow.sender !== otherSenders ? 'unconfirmed' : 'forged'
  }
}

/** Most flows need no comparison, and a year has tens of thousands, so each group is read only on demand. */
function onDemand(groups: Map<string, Flow[]>, read: (flows: Flow[]) => Set<string>) {
  const known = new Map<string, Set<string>>()
  return (key: string): Set<string> | undefined => {
    const flows = groups.get(key)
    if (flows !== undefined && !known.has(key)) known.set(key, read(flows))
    return known.get(key)
  }
}

/** Its envelope domain, and its addresses unless a service shares them among its customers. */
const habitsOf = ({ sender, spf_domain, addresses }: Flow): string[] =>
  [spf_domain, ...(isService(sender) ? [] : addresses)].filter((habit) => habit !== '')

/** Mail is forwarded if it carries the signature of another sender, whether or not that has survived. */
function forwardingTest(own: string, flows: readonly Flow[]): (flow: Flow) => boolean {
  const signed = flows.filter(({ dkim, sender }) => dkim === 'aligned' && sender !== otherSenders)
  const signers = onDemand(
    Map.groupBy(signed, ({ selector }) => selector),
    signersOf,
  )
  return (flow) => {
    if (flow.spf === 'aligned' || isInOrganization(flow.sender, own)) return false
    if (flow.forwarded) return true
    // Without a selector, a service with its own bounce domain looks just like a forwarder.
    if (flow.selector === '' && !isInOrganization(flow.spf_domain, own)) return false
    if (!isInOrganization(flow.dkim_domain, own) || onlySends(flow.sender)) return false
    return signers(flow.selector)?.has(flow.sender) === false
  }
}

/** Who holds a DKIM key: the senders that also pass SPF, or else the one with the most mail. */
function signersOf(flows: readonly Flow[]): Set<string> {
  const direct = flows.filter(({ spf }) => spf === 'aligned')
  if (direct.length > 0) return new Set(direct.map(({ sender }) => sender))
  const messages = new Map<string, number>()
  for (const flow of flows) messages.set(flow.sender, (messages.get(flow.sender) ?? 0) + flow.messages)
  const [most] = [...messages].sort((a, b) => b[1] - a[1])
  return new Set(most && [most[0]])
}
