/** The readiness items that list probes' problems. Each problem belongs to one item. */

import { ofInbox } from '../../fleet/impairments.ts'
import type { ProbeFact } from '../../fleet/probe-fact.ts'
import { problemsOf } from '../../fleet/probe-problems/list.ts'
import type { ProbeProblem, ProblemCode } from '../../fleet/probe-problems/problem.ts'
import { groupByCause, sharedWords, traceOf } from '../../fleet/probe-problems/shared.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, type ReadinessStep, step } from './item.ts'
import { isLone } from './lone.ts'
import { concerning, connected, names, shown } from './probes.ts'

const codesByItem = {
  built_in_probe: ['stopped'],
  root_key: ['needs_token'],
  offline_probes: ['offline', 'refused', 'too_old'],
  outgoing_mail: ['relay_failing', 'port_25_blocked', 'port_25_silent'],
  inboxes: [...ofInbox, 'inbox_unreached'],
  rejected_probes: ['rejected'],
  listed_probes: ['listed'],
  clocks: ['clock_wrong', 'clock_off'],
  relay_cap: ['relay_capped'],
  forward_mailbox: ['forward_mailbox'],
} satisfies Record<string, ProblemCode[]>

type ItemId = keyof typeof codesByItem | 'impaired_probes'
export type Found = { probe: ProbeFact; problem: ProbeProblem }

const itemOf = ({ code }: ProbeProblem): string =>
  Object.entries<ProblemCode[]>(codesByItem).find(([, codes]) => codes.includes(code))?.[0] ??
  'impaired_probes'

/** A probe that has never enrolled is the concern of `independent_probes`. */
export const problemsFor = (id: ItemId, facts: ReadinessFacts): Found[] =>
  facts.probes.flatMap((probe) =>
    (probe.state === 'pending' ? [] : problemsOf(probe, facts)).flatMap((problem) =>
      itemOf(problem) === id && problem.severity !== 'note' ? { probe, problem } : [],
    ),
  )

const hasFault = (probe: ProbeFact, facts: ReadinessFacts): boolean =>
  problemsOf(probe, facts).some(({ severity }) => severity === 'fault')

/** A cause that several probes share is named once, in the words of its fault. */
function causesOf(found: readonly Found[], { probes, now_ms }: ReadinessFacts) {
  const traced = found.flatMap((one) => {
    const trace = traceOf(one.problem, one.probe)
    return trace === undefined ? [] : { one, trace }
  })
  const groups = groupByCause(traced, now_ms)
  const shared = new Set(groups.flat().map(({ one }) => one))
  const fleetIds = probes.flatMap(({ id, state, drained }) => (state === 'pending' || drained ? [] : id))
  return [
    ...groups.map((group) =>
      sharedWords(
        group.map(({ trace }) => trace),
        fleetIds,
        now_ms,
      ),
    ),
    ...found
      .filter((one) => !shared.has(one))
      .map(({ probe, problem }) => ({ text: `${probe.name}: ${problem.text}`, advice: problem.remedy })),
  ]
}

/** Programs rely on the released status of these. */
const alwaysFailing: readonly ProblemCode[] = [...ofInbox, 'rejected', 'clock_wrong']

/** It fails once faults leave too few probes for a quorum. */
export function itemOfProblems(
  id: ItemId,
  found: readonly Found[],
  facts: ReadinessFacts,
  { canStandIn, steps = [] }: { canStandIn?(probe: ProbeFact): boolean; steps?: ReadinessStep[] } = {},
): ReadinessItem {
  const working = connected(facts).filter((probe) => !hasFault(probe, facts) && (canStandIn?.(probe) ?? true))
  const isShort = working.length < Math.max(1, facts.monitors.quorum_max)
  const fails = found.some(
    ({ problem: { code, severity } }) => alwaysFailing.includes(code) || (isShort && severity === 'fault'),
  )
  const causes = causesOf(found, facts)
  const first = causes.slice(0, shown)
  const more = causes.length > shown ? [`${causes.length - shown} more are listed under Probes.`] : []
  const finding = [...first.map(({ text }) => text.replace(/\.?$/, '.')), ...more].join(' ')
  return item(id, fails ? 'failing' : 'warning', finding, {
    consequence: [...new Set(found.map(({ problem }) => problem.consequence))].join(' '),
    steps: [...[...new Set(first.map(({ advice }) => advice))].map((advice) => step(advice)), ...steps],
    concerns: concerning([...new Set(found.map(({ probe }) => probe))]),
  })
}

/** A fault can hide a probe's other problems, so nothing is claimed about a probe that has one. */
export function apartFromFaulty(
  finding: string,
  probes: readonly ProbeFact[],
  facts: ReadinessFacts,
): string {
  const faulty = probes.filter((probe) => probe.state !== 'pending' && hasFault(probe, facts))
  if (faulty.length === 0) return finding
  return `Apart from ${names(faulty)}, ${finding.charAt(0).toLowerCase()}${finding.slice(1)}`
}

/** Without `whenFine`, the list has the item only while a probe has such a problem. */
function listing(
  id: ItemId,
  whenFine?: (facts: ReadinessFacts) => string | null,
  more?: Parameters<typeof itemOfProblems>[3],
) {
  const evaluate = (facts: ReadinessFacts): ReadinessItem | null => {
    const found = problemsFor(id, facts)
    if (found.length > 0) return itemOfProblems(id, found, facts, more)
    const finding = whenFine?.(facts) ?? null
    return finding === null ? null : item(id, 'ok', finding)
  }
  return Object.defineProperty(evaluate, 'name', { value: id })
}

export const hasInbox = ({ return_domain }: ProbeFact): boolean => return_domain !== null

const connections = listing('offline_probes', (facts) => {
  const drained = facts.probes.filter((probe) => probe.drained)
  if (drained.length > 0) return `Out of service: ${names(drained)}. No other probe is offline.`
  const lost = facts.probes.filter(({ state }) => state === 'lost')
  return apartFromFaulty('No probe is offline.', lost, facts)
})

/** It never fails, because `independent_probes` does if too few are left. That also covers a lone probe. */
export function offlineProbes(facts: ReadinessFacts): ReadinessItem | null {
  if (isLone(facts) || facts.probes.every(({ state }) => state === 'pending')) return null
  const found = connections(facts)
  return found?.status === 'failing' ? { ...found, status: 'warning' } : found
}

export const impairedProbes = listing('impaired_probes')
export const listedProbes = listing('listed_probes')

export const inboxes = listing(
  'inboxes',
  (facts) => {
    const online = connected(facts)
    if (online.length === 0) return 'No probe is connected.'
    if (!online.some(hasInbox)) return 'No connected probe has an inbox.'
    return apartFromFaulty('Every connected probe can receive mail.', online, facts)
  },
  { canStandIn: hasInbox },
)

export const rejectedProbes = listing('rejected_probes', () => 'No probe is rejected by many domains.', {
  steps: [step("The monitors show each response. On the probe's host:", 'Command', 'mailscout doctor')],
})

export const clocks = listing('clocks', () => 'No probe is known to have a wrong clock.', {
  steps: [step("On the probe's host:", 'Command', 'timedatectl set-ntp true')],
})
