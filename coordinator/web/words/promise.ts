/** Whether anybody is paged for a monitor, and within what time an outage is reported. */
import type { Lack, Monitor } from '../api/resources.ts'
import { say } from './kinds.ts'
import { seconds } from './time.ts'
import type { Mark } from './verdicts.ts'

/** Warns that an outage would page nobody, which is easily overlooked; null if somebody can be paged. */
export function unpagedMark(
  monitor: Pick<Monitor, 'escalation_policy_id' | 'detection_bound_lacks'>,
): Mark | null {
  const warn = { tone: 'warn', shape: 'alert' } as const
  if (monitor.escalation_policy_id === null)
    return {
      ...warn,
      word: 'Nobody is paged: no escalation policy',
      meaning: 'An outage is shown here only. Choose a policy in its settings to have somebody paged.',
    }
  if (!monitor.detection_bound_lacks?.includes('contact')) return null
  return {
    ...warn,
    word: 'Nobody is paged: its escalation reaches no phone',
    meaning: 'An outage is shown here only. Give the contacts of its escalation policy a phone.',
  }
}

/** Within what time an outage is reported: as things stand now, and as contracted where that differs. */
export function boundSentence(monitor: Monitor): string {
  const { detection_bound_s: contractS, detection_bound_now_s: nowS, maintenance, decision } = monitor
  if (monitor.pause) return 'Nobody is paged: the monitor is paused.'
  if (maintenance?.ends_at === null) return 'Nobody is paged: the maintenance is without end.'
  const silence = silenceSentence(monitor.detection_bound_lacks ?? [])
  if (silence !== null) return silence
  const from =
    maintenance === null ? 'counted from its first second' : 'counted from the end of the maintenance'
  const within = (boundS: number) => `within ${seconds(Math.ceil(boundS))}`
  if (monitor.escalation_policy_id === null)
    return (
      'Nobody is paged: no escalation policy. ' +
      `With one, an outage is reported by SMS ${within(contractS)}.`
    )
  const first = say({ mail: 'mail has come back', service: 'test has passed' }, monitor.kind)
  const notYet = decision === 'pending' ? `Nobody is paged before the first ${first}. ` : ''
  const obstacle = obstacleTo(monitor)
  if (obstacle !== null)
    return (
      `${notYet}No time can be promised at this moment: ${obstacle} ` +
      `${whenWell(monitor)}, an outage is reported by SMS ${within(contractS)}.`
    )
  if (decision === 'pending')
    return `${notYet}From then on an outage is reported by SMS ${within(contractS)}, ${from}.`
  if (nowS === null || nowS === contractS)
    return `An outage is reported by SMS ${within(contractS)}, ${from}.`
  return (
    `An outage that begins now is reported by SMS ${within(nowS)}, ${from}, ` +
    `because ${missingVantages(monitor)}. When all are well, it is ${within(contractS)}.`
  )
}

/** Why no time can be promised at this moment; null if one can. */
function obstacleTo(monitor: Monitor): string | null {
  const { detection_bound_now_s: nowS, decision } = monitor
  // An older coordinator does not say what is lacking.
  const lacks = monitor.detection_bound_lacks ?? (nowS === null && decision !== 'pending' ? ['vantages'] : [])
  if (lacks.includes('proof')) return unproven
  return lacks.includes('vantages') ? tooFewVantages(monitor) : null
}

/** Why no SMS would reach anybody, whatever the vantages find. */
const silences: Partial<Record<Lack, string>> = {
  policy: 'this monitor has no escalation policy',
  contact: 'no step of its escalation policy reaches a phone',
  gateway: 'no SMS gateway is set up',
  gateway_answer: 'SMS do not get through at this moment',
}

/** Null if somebody is told, or if only the policy is missing: `boundSentence` says more about that. */
function silenceSentence(lacks: readonly Lack[]): string | null {
  const reasons = lacks.flatMap((lack) => silences[lack] ?? [])
  if (reasons.length === 0 || (reasons.length === 1 && lacks.includes('policy'))) return null
  return `An outage is shown here only, and no SMS tells of it: ${reasons.join(', and ')}.`
}

const unproven =
  'too few probes can prove their own health, because no reference mail system answers them. ' +
  'A failing test might be their own fault, so the operator is paged instead.'

const whenWell = ({ vantages }: Monitor): string =>
  vantages === 1 ? 'When the vantage is well' : `When all ${vantages} vantages are well`

export const boundExceptions =
  'If many mail systems fail at the same time, the SMS may be held for up to 3 min more, ' +
  'in case the fault is ours.'

/** `verdicts` still has a lost vantage, but none that never had a probe or whose probe was retired. */
function missingVantages({ vantages, verdicts }: Monitor): string {
  if (verdicts.length >= vantages) return 'not all vantages are well'
  return `only ${verdicts.length} of ${vantages} vantages have a probe`
}

function tooFewVantages({ vantages, quorum, verdicts }: Monitor): string {
  const told = 'The operator is paged if a test fails or the silence lasts.'
  if (vantages === 1)
    return `the vantage ${verdicts.length === 0 ? 'has no probe' : 'is not working'}. ${told}`
  return `fewer than ${quorum} vantages in different places are working, and ${quorum} must agree. ${told}`
}
