/** Text on whether anyone is alerted for a monitor, and on its maximum time to alert. */
import type { Lack, Monitor } from '../api/resources.ts'
import { seconds } from './time.ts'
import type { Mark } from './verdicts.ts'

/** Warns that an outage would alert nobody, which is easily overlooked. Null if someone can be alerted. */
export function noAlertsMark(
  monitor: Pick<Monitor, 'escalation_policy_id' | 'alerts_team' | 'detection_bound_lacks'>,
): Mark | null {
  const warn = { tone: 'warn', shape: 'alert' } as const
  if (monitor.escalation_policy_id === null && !monitor.alerts_team)
    return {
      ...warn,
      word: 'No alerts: no escalation policy',
      meaning: 'Outages only appear in the dashboard. Edit the monitor to choose an escalation policy.',
    }
  if (!monitor.detection_bound_lacks.includes('contact')) return null
  return {
    ...warn,
    word: 'No alerts: no working destination in the escalation policy',
    meaning: 'Outages only appear in the dashboard. Add a working destination to a contact in the policy.',
  }
}

/** The current maximum time to alert, and the configured one if it differs. */
export function timeToAlertSentence(monitor: Monitor): string {
  const { detection_bound_s: contractS, detection_bound_now_s: nowS, maintenance, decision } = monitor
  if (monitor.pause) return 'No alerts: the monitor is paused.'
  if (maintenance?.ends_at === null) return 'No alerts: the maintenance window has no end time.'
  const noAlerts = noAlertsSentence(monitor.detection_bound_lacks)
  if (noAlerts !== null) return noAlerts
  const from = maintenance === null ? 'from the start of an outage' : 'from the end of maintenance'
  const time = (boundS: number) => seconds(Math.ceil(boundS))
  const usual = `the maximum time to alert is ${time(contractS)}`
  if (monitor.escalation_policy_id === null && !monitor.alerts_team)
    return `No alerts: no escalation policy. With one, ${usual}.`
  const notYet = decision === 'pending' ? 'No alerts until the first test passes. ' : ''
  const obstacle = obstacleTo(monitor)
  const noMaximum = 'There is no maximum time to alert right now'
  if (obstacle !== null) return `${notYet}${noMaximum}: ${obstacle} ${onceHealthy(monitor)}, ${usual}.`
  if (decision === 'pending') return `${notYet}After that, ${usual} ${from}.`
  if (nowS === null || nowS === contractS) return `Maximum time to alert: ${time(contractS)} ${from}.`
  const now = `Maximum time to alert: currently ${time(nowS)} ${from}`
  const delayS = monitor.evaluation_delay_s
  const missing = missingLocations(monitor)
  if (delayS === 0) return `${now}, because ${missing}. With all locations healthy, it is ${time(contractS)}.`
  const also = nowS - delayS > contractS ? `, and ${missing}` : ''
  return `${now}, because evaluation is behind${also}. Normally it is ${time(contractS)}.`
}

/** Why there is currently no maximum time to alert. Null if there is one. */
function obstacleTo(monitor: Monitor): string | null {
  const lacks = monitor.detection_bound_lacks
  if (lacks.includes('proof')) return selfCheckFailing
  return lacks.includes('vantages') ? tooFewLocations(monitor) : null
}

/** Reasons why no alert would reach anyone, regardless of test results. */
const noAlertReasons: Partial<Record<Lack, string>> = {
  policy: 'this monitor has no escalation policy',
  contact: 'no contact in its escalation policy has a working destination',
  gateway: 'no SMS gateway is configured',
  gateway_answer: 'SMS sending is currently failing',
}

/** Null if alerts can be sent, or if only the policy is missing, which `timeToAlertSentence` handles. */
export function noAlertsSentence(lacks: readonly Lack[]): string | null {
  const reasons = lacks.flatMap((lack) => noAlertReasons[lack] ?? [])
  if (reasons.length === 0 || (reasons.length === 1 && lacks.includes('policy'))) return null
  return `No alerts: ${reasons.join(', and ')}.`
}

const selfCheckFailing =
  'too few probes pass their self-check, because no other probe or reference server replies to them. ' +
  'A failed test could be a probe problem, so it counts as unconfirmed.'

const onceHealthy = ({ vantages }: Monitor): string =>
  vantages === 1 ? 'Once the location is healthy' : `Once all ${vantages} locations are healthy`

export const timeToAlertExceptions =
  'If many domains fail at once, alerts may be held for up to 3 min longer, ' +
  'in case the probes are at fault.'

/** `verdicts` includes offline locations, but not those that never had a probe or whose probe was retired. */
function missingLocations({ vantages, verdicts }: Monitor): string {
  if (verdicts.length >= vantages) return 'some locations are unhealthy'
  return `only ${verdicts.length} of ${vantages} locations have a probe`
}

function tooFewLocations({ vantages, quorum, verdicts, working_vantages }: Monitor): string {
  const consequence =
    vantages > 1 && working_vantages > 0
      ? 'Two failed tests at each remaining one are reported as MAYBE DOWN.'
      : 'A failed test or missing results are reported as unconfirmed.'
  if (vantages === 1)
    return `the location ${verdicts.length === 0 ? 'has no probe' : 'is not working'}. ${consequence}`
  return `fewer than the required ${quorum} independent locations are working. ${consequence}`
}
