/** What the reports of a period say about one domain. The API and `mailscout dmarc` both show this. */
import { adviceFor, tlsAdviceFor } from './advice.ts'
import { causesOf } from './causes.ts'
import { type Day, examplesOf, type Flow, limitFailures, limitOrganizations } from './day.ts'
import { grouperOf } from './groups.ts'
import { passes, type SenderGroup, senderGroups, sumOf } from './report.ts'
import { otherSenders } from './sender.ts'

export type Summary = ReturnType<typeof summarize>

/** Further senders are added up as one without a name. */
const sendersMax: Record<SenderGroup, number> = { own: 100, unconfirmed: 50, forwarded: 20, forged: 20 }

/** A sender's example addresses come from its latest flows. */
const recentFlows = 10

type Tally = { messages: number; failed: number }
type Sender = Tally & { flows: Flow[]; last_passed_on: string | null; last_failed_on: string | null }

const byGroup = <T>(make: (group: SenderGroup) => T) =>
  Object.fromEntries(senderGroups.map((group) => [group, make(group)])) as Record<SenderGroup, T>

/** `days`: oldest first. */
export function summarize(domain: string, days: readonly Day[]) {
  const groupOf = grouperOf(domain, days)
  const senders = byGroup(() => new Map<string, Sender>())
  const daily = days.map(({ date, sum }) => {
    const day = { date, passed: 0, failed: byGroup(() => 0), tls_failed: sum.tls.failed }
    for (const flow of sum.flows) {
      const group = groupOf(flow)
      if (passes(flow)) day.passed += flow.messages
      else day.failed[group] += flow.messages
      addFlow(senders[group], flow, date)
    }
    return day
  })
  const groups = byGroup((group) => tallyOf([...senders[group].values()]))
  const { messages, failed } = tallyOf(Object.values(groups))
  const reporters = limitOrganizations(days.flatMap(({ sum }) => sum.reporters))
  return {
    domain,
    policy: days.findLast(({ sum }) => sum.policy !== null)?.sum.policy ?? null,
    reports: sumOf(reporters, ({ reports }) => reports),
    messages,
    passed: messages - failed,
    groups,
    senders: senderGroups.flatMap((group) =>
      largest(senders[group], sendersMax[group]).map(([name, sender]) =>
        showSender(domain, group, name, sender),
      ),
    ),
    tls: tlsOf(domain, days),
    reporters: reporters.map((reporter) => ({ ...reporter, name: reporter.name || null })),
    days: daily,
  }
}

const tallyOf = (parts: readonly Tally[]): Tally => ({
  messages: sumOf(parts, ({ messages }) => messages),
  failed: sumOf(parts, ({ failed }) => failed),
})

function addFlow(senders: Map<string, Sender>, flow: Flow, date: string): void {
  let sender = senders.get(flow.sender)
  if (sender === undefined) {
    sender = { messages: 0, failed: 0, flows: [], last_passed_on: null, last_failed_on: null }
    senders.set(flow.sender, sender)
  }
  sender.flows.push(flow)
  sender.messages += flow.messages
  if (passes(flow)) sender.last_passed_on = date
  else {
    sender.failed += flow.messages
    sender.last_failed_on = date
  }
}

function largest(senders: Map<string, Sender>, count: number): [string, Sender][] {
  const named = [...senders].filter(([name]) => name !== otherSenders)
  named.sort(([, a], [, b]) => b.messages - a.messages)
  const rest = [senders.get(otherSenders) ?? [], named.slice(count).map(([, one]) => one)].flat()
  const latest = (dates: (string | null)[]) => dates.reduce((a, b) => ((b ?? '') > (a ?? '') ? b : a), null)
  const others: Sender = {
    ...tallyOf(rest),
    flows: rest.flatMap(({ flows }) => flows),
    last_passed_on: latest(rest.map((one) => one.last_passed_on)),
    last_failed_on: latest(rest.map((one) => one.last_failed_on)),
  }
  return named.slice(0, count).concat(rest.length === 0 ? [] : [[otherSenders, others]])
}

function showSender(domain: string, group: SenderGroup, name: string, { flows, ...sender }: Sender) {
  const isNamed = name !== otherSenders
  const canBeFixed = isNamed && (group === 'own' || group === 'unconfirmed')
  const alignedBy = (check: 'spf' | 'dkim') =>
    sumOf(flows, (flow) => (flow[check] === 'aligned' ? flow.messages : 0))
  return {
    name: isNamed ? name : null,
    group,
    ...sender,
    spf_passed: alignedBy('spf'),
    dkim_passed: alignedBy('dkim'),
    blocked: sumOf(flows, ({ blocked }) => blocked),
    addresses: isNamed ? examplesOf(flows.slice(-recentFlows).flatMap(({ addresses }) => addresses)) : [],
    problems: (canBeFixed ? causesOf(domain, flows) : []).map((cause) => ({
      code: cause.code,
      fails_dmarc: cause.fails_dmarc,
      messages: cause.messages,
      ...adviceFor(cause, domain),
    })),
  }
}

function tlsOf(domain: string, days: readonly Day[]) {
  const failures = limitFailures(days.flatMap(({ sum }) => sum.tls.failures))
  return {
    sessions: sumOf(days, ({ sum }) => sum.tls.sessions),
    failed: sumOf(days, ({ sum }) => sum.tls.failed),
    last_failed_on: days.findLast(({ sum }) => sum.tls.failed > 0)?.date ?? null,
    failures: failures.map(({ mx, reason, detail, sessions }) => ({
      mx: mx || null,
      reason,
      sessions,
      reported: detail || null,
      ...tlsAdviceFor({ mx, reason }, domain),
    })),
  }
}

/** The share of the domain's own mail that passed DMARC; null if there was none. Forged mail should fail. */
export function passRateOf(domain: string, days: readonly Day[]): number | null {
  const { messages, failed } = summarize(domain, days).groups.own
  return messages === 0 ? null : 1 - failed / messages
}
