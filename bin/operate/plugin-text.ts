/** Verdicts as the output of a Nagios plugin, or as Checkmk's local checks. Pure. */
import { formatDuration } from '../../common/durations.ts'
import { printable } from '../../common/printable.ts'
import { type PluginState, pluginStates } from '../../coordinator/core/monitors/plugin-state.ts'
import { amount, several } from '../../coordinator/core/text/numbers.ts'
import { worstOf } from '../../probe/cli/diagnose.ts'
import type { CommandResult } from '../client/command.ts'
import type { Verdict } from './read-verdicts.ts'

function describe({ monitor, reason, last_test_ms, cause, warnings }: Verdict, nowMs: number): string {
  const { decision, evaluation_delay_s } = monitor
  switch (reason) {
    case 'paused':
      return 'paused'
    case 'pending':
      return 'no test has passed yet'
    case 'maintenance':
      return `${decision}, in maintenance`
    case 'stale': {
      const age =
        last_test_ms === null
          ? 'no test result'
          : `last test ${formatDuration(Math.max(0, nowMs - last_test_ms))} ago`
      const delay =
        evaluation_delay_s > 0 ? `, evaluation ${formatDuration(evaluation_delay_s * 1000)} behind` : ''
      return `stale: ${age}${delay}; it was ${decision}`
    }
    case 'warning':
      return `up, but ${warnings.join('; ')}`
    default:
      return cause === undefined ? decision : `${decision}: ${cause}`
  }
}

/** The median of the locations' latest tests, in seconds. Undefined if none passed, or it is not current. */
function secondsOf({ monitor, reason }: Verdict): string | undefined {
  const times = monitor.verdicts.flatMap(({ rtt_ms }) => rtt_ms ?? []).sort((a, b) => a - b)
  const median = reason === 'stale' || reason === 'paused' ? undefined : times[Math.floor(times.length / 2)]
  return median === undefined ? undefined : (median / 1000).toFixed(3)
}

const failingOf = ({ monitor }: Verdict): number =>
  monitor.verdicts.filter(({ verdict }) => verdict === 'fail').length

/** Nagios treats everything after a | on any line as performance data. */
const forNagios = (text: string): string => printable(text).replaceAll('|', '/')

export const nagiosUnknown = (why: string): CommandResult => nagios('UNKNOWN', why, '', [])

function nagios(state: PluginState, summary: string, data: string, lines: string[]): CommandResult {
  const first = `${state} - ${forNagios(summary)}${data === '' ? '' : ` | ${data}`}`
  return {
    code: pluginStates.indexOf(state),
    text: [first, ...lines.map(forNagios)].join('\n'),
    isVerdict: true,
  }
}

export function nagiosOfMonitor(verdict: Verdict, nowMs: number): CommandResult {
  const { name, slow_s, timeout_s, verdicts } = verdict.monitor
  const seconds = secondsOf(verdict)
  const time = `time=${seconds === undefined ? 'U' : `${seconds}s`};${slow_s};${timeout_s};0`
  const data = `${time} failing_locations=${failingOf(verdict)};;;0;${verdicts.length}`
  return nagios(verdict.state, `${name}: ${describe(verdict, nowMs)}`, data, [])
}

/** Nagios keeps only the first 8 KiB of a plugin's output. */
const linesMax = 20

/** The worst of them decides. Paused monitors count only if there are no others. */
export function nagiosOfAll(
  subject: string | undefined,
  verdicts: readonly Verdict[],
  nowMs: number,
): CommandResult {
  const lead = subject === undefined ? '' : `${subject}: `
  if (verdicts.length === 0) return nagiosUnknown(`${lead}there are no monitors`)
  const running = verdicts.filter(({ reason }) => reason !== 'paused')
  if (running.length === 0) return nagiosUnknown(`${lead}all monitors are paused`)
  const those = (state: PluginState) => running.filter((verdict) => verdict.state === state)
  const troubled = (['CRITICAL', 'WARNING', 'UNKNOWN'] as const).flatMap(those)
  const line = (verdict: Verdict) => `${verdict.monitor.name}: ${describe(verdict, nowMs)}`
  const [worst] = troubled
  const count = `${amount(those('OK').length)} of ${several(running.length, 'monitor')} OK`
  const data = pluginStates.map(
    (state) => `${state.toLowerCase()}=${those(state).length};;;0;${running.length}`,
  )
  const lines = troubled.slice(0, linesMax).map((verdict) => `${verdict.state} ${line(verdict)}`)
  if (troubled.length > linesMax) lines.push(`and ${amount(troubled.length - linesMax)} more`)
  const summary = `${lead}${count}${worst === undefined ? '' : `. ${line(worst)}`}`
  return nagios(worstOf(running.map(({ state }) => state)), summary, data.join(' '), lines)
}

/** Checkmk allows none of these in a service's name. */
const notInName = /[`;~!$%^&*|'"<>?,()=\\]/g

/** Checkmk reads a backslash and n as a line break. */
const localCheck = (state: PluginState, name: string, metrics: string, text: string): string =>
  `${pluginStates.indexOf(state)} "${name}" ${metrics} ${printable(text).replaceAll('\\', '/')}`

/** Checkmk itself makes the monitors' services UNKNOWN while their lines are missing. */
export const checkmkUnknown = (why: string): CommandResult => ({
  code: 0,
  text: localCheck('UNKNOWN', 'Mailscout', '-', why),
})

/** One service for the coordinator, and one for each monitor. The oldest keeps a name that several have. */
export function checkmkOfAll(verdicts: readonly Verdict[], nowMs: number): CommandResult {
  const taken = new Set<string>()
  const oldestFirst = verdicts.toSorted((a, b) => a.monitor.id.localeCompare(b.monitor.id))
  const lines = oldestFirst.map((verdict) => {
    const { id, name, customer_name, slow_s, timeout_s } = verdict.monitor
    const plain = printable(`Mailscout ${customer_name} ${name}`)
      .replace(notInName, ' ')
      .replace(/\s+/g, ' ')
      .trim()
    const service = taken.has(plain) ? `${plain} ${id.slice(-6)}` : plain
    taken.add(plain)
    const seconds = secondsOf(verdict)
    const time = seconds === undefined ? [] : [`time=${seconds};${slow_s};${timeout_s}`]
    const metrics = [...time, `failing_locations=${failingOf(verdict)}`].join('|')
    return localCheck(verdict.state, service, metrics, describe(verdict, nowMs))
  })
  const own = localCheck('OK', 'Mailscout', `monitors=${verdicts.length}`, 'The coordinator answers')
  return { code: 0, text: [own, ...lines].join('\n') }
}
