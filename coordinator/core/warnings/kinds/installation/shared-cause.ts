/**
 * Several probes have faults with one cause. People get this fault in place of theirs, which remain for
 * programs. It has no delay of its own: it opens with the first of theirs.
 */
import { minuteMs } from '../../../../../common/durations.ts'
import {
  groupByCause,
  haveOneCause,
  haveOneSource,
  probesAmong,
  sharedWords,
  type Trace,
} from '../../../fleet/probe-problems/shared.ts'
import type { InstallationEvidence, TracedFault } from '../../evidence.ts'
import { type FaultFacts, faultTiming, faultWords, lostQuorum, withDependents } from '../../fault.ts'
import type { Condition, OwnKind } from '../../kind.ts'

type Member = { id: string; trace: Trace }
/** `members`: each fault that has belonged to it. `fewer_ms`: since then, some of its probes work again. */
export type SharedFacts = FaultFacts & { members: Member[]; fewer_ms?: number }
type Evidence = Pick<InstallationEvidence, 'now_ms' | 'probe_faults'>

/** Probes come back one after another. Those that stay behind for longer have a problem of their own. */
const returningMs = 5 * minuteMs

const tracesOf = (members: readonly Member[]): Trace[] => members.map(({ trace }) => trace)
const isAmong = (members: readonly Member[], { id }: Member): boolean => members.some((one) => one.id === id)

export const sharedCause: OwnKind<SharedFacts, Evidence> = {
  ...faultWords,
  title: 'Several probes, one cause',
  advice: 'The page Probes shows what each probe reports.',
  timing: { ...faultTiming, opensAfterMs: 0 },
  isOver: () => true,
  observe(evidence, open = []) {
    const { now_ms, probe_faults } = evidence
    const faults = probe_faults?.faults ?? []
    const free = faults.filter((one) => one.is_seen && !open.some(({ members }) => isAmong(members, one)))
    const homeOf = ({ trace }: Member) => open.find(({ members }) => belongs(trace, members, now_ms))
    const joining = Map.groupBy(free, homeOf)
    const begun = groupByCause(joining.get(undefined) ?? [], now_ms)
      .filter((group) => group.some(({ is_due }) => is_due))
      .map((group) => conditionOf({ key: group[0]?.id ?? '', members: group }, group, evidence))
    return [...open.flatMap((facts) => continued(facts, joining.get(facts) ?? [], evidence)), ...begun]
  },
}

/** A probe that belongs already may fail again, or in another part, however long the cause has lasted. */
const belongs = (trace: Trace, members: readonly Member[], nowMs: number): boolean =>
  members.some(({ trace: other }, index) =>
    other.probe.id === trace.probe.id
      ? haveOneSource(other, trace)
      : index === 0 && haveOneCause(other, trace, nowMs),
  )

function continued(before: SharedFacts, joining: readonly Member[], evidence: Evidence) {
  const { now_ms, probe_faults } = evidence
  const faults = probe_faults?.faults ?? []
  // The coordinator may learn only later why it refuses a probe.
  const latestOf = ({ id, trace }: Member) => faults.find((one) => one.id === id)?.trace ?? trace
  const areTooOld = before.members.every((member) => latestOf(member).source === 'version')
  const known = before.members.map((member) => {
    const { refusal } = latestOf(member)
    const trace = areTooOld ? latestOf(member) : { ...member.trace, ...(refusal && { refusal }) }
    return { id: member.id, trace }
  })
  const members = [...known, ...joining]
  const present = faults.filter((one) => isAmong(members, one))
  const left = probesAmong(tracesOf(present)).length
  const isFewer = left < probesAmong(tracesOf(members)).length
  const { key, covers, monitors, fewer_ms = now_ms } = before
  if (left === 0 || (isFewer && now_ms - fewer_ms >= returningMs)) return []
  const state = {
    key,
    members,
    ...(covers && { covers }),
    ...(monitors && { monitors }),
    ...(isFewer && { fewer_ms }),
  }
  return [conditionOf(state, present, evidence)]
}

function conditionOf(
  { members, ...state }: Pick<SharedFacts, 'key' | 'members' | 'fewer_ms' | 'covers' | 'monitors'>,
  present: readonly TracedFault[],
  { now_ms, probe_faults }: Evidence,
): Condition<SharedFacts> {
  const words = sharedWords(tracesOf(members), probe_faults?.fleet_ids ?? [], now_ms)
  const monitors = Math.max(state.monitors ?? 0, ...present.map((one) => one.monitors))
  const cost = monitors > 0 && {
    monitors,
    text: `${words.text.replace(/\.?$/, '.')} ${lostQuorum(monitors)}.`,
    brief: { ...words.brief, notes: [...(words.brief.notes ?? []), lostQuorum(monitors)] },
  }
  const facts = {
    ...state,
    ...withDependents({ ...words, ...cost }, present.find((one) => one.dependents)?.dependents),
    members: members.map(({ id, trace }) => ({ id, trace })),
    ...(present.some(({ covers }) => covers) && { covers: true as const }),
  }
  return { key: state.key, urgency: 'normal', since_ms: members[0]?.trace.since_ms ?? now_ms, facts }
}
