/** The words for probes' summaries. */
import type { ProbeSummary } from '../../../contract/fleet/probe-summaries.ts'
import { isUnwell, type ProbeStatus } from '../../../core/fleet/probe-status.ts'
import { amount, several } from '../../../core/text/numbers.ts'
import { percent } from '../../../core/text/uptime.ts'
import type { Mark } from '../../text/verdicts.ts'

type Day = ProbeSummary['last_day']
type Shared = NonNullable<ProbeSummary['location']>['shared'][number]

export const healthMarks: Record<ProbeStatus, Mark> = {
  offline: { tone: 'bad', shape: 'cross', word: 'Offline', meaning: 'If it is running, it reports later.' },
  faulty: { tone: 'bad', shape: 'alert', word: 'Faulty', meaning: 'Connected, but a check fails.' },
  degraded: { tone: 'warn', shape: 'half', word: 'Degraded', meaning: 'It works, with a drawback.' },
  pending: { tone: 'idle', shape: 'ring', word: 'Not enrolled', meaning: '' },
  drained: { tone: 'idle', shape: 'pause', word: 'Out of service', meaning: 'Its absence is not reported.' },
  healthy: { tone: 'good', shape: 'check', word: 'Healthy', meaning: 'Connected, with no known fault.' },
  retired: { tone: 'idle', shape: 'dash', word: 'Retired', meaning: 'It can never reconnect.' },
}

export const sendingWords = { direct: 'Direct', relay: 'Relay', none: 'Service checks only' }

export const sharedText = ({ trait, value }: Shared): string =>
  ({
    region: 'Same location as',
    asn: `Same network (AS${value}) as`,
    return_domain: 'Same return domain as',
    relay: 'Same relay as',
  })[trait]

export const passRate = (day: Day): string => (day?.pass_rate == null ? '–' : percent(day.pass_rate))

/** A monitored server's outage lowers the rate of a healthy probe, so this says whose failures they are. */
export function passRateNote(day: Day, isCompared: boolean): string {
  if (day === null) return 'not counted yet'
  if (!day.complete) return 'still counting'
  if (day.pass_rate === null) return 'no tests ran'
  if (day.failed === 0) return 'none failed'
  if (!isCompared) return `${amount(day.failed)} failed`
  if (day.failed_here === 0) return `${amount(day.failed)} failed, as at other probes`
  return `${amount(day.failed)} failed, ${amount(day.failed_here)} only from this probe`
}

/** `probes` are those that are not retired. */
export function fleetSentence(probes: readonly ProbeSummary[]): string {
  const locations = new Set(probes.flatMap(({ location }) => location?.name ?? [])).size
  const unwell = probes.filter(({ status }) => isUnwell(status)).length
  const outdated = probes.filter((probe) => probe.outdated).length
  return [
    `${several(probes.length, 'probe')} in ${several(locations, 'independent location')}.`,
    unwell > 0 && `${unwell} ${unwell === 1 ? 'is' : 'are'} unhealthy.`,
    outdated > 0 && `${outdated} ${outdated === 1 ? 'needs' : 'need'} an upgrade.`,
  ]
    .filter(Boolean)
    .join(' ')
}
