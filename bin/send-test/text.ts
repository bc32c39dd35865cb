/** Prints the result of `mailscout send-test`, for a terminal or as a Nagios plugin. */
import { printable } from '../../common/printable.ts'
import { stepNames } from '../../coordinator/core/incidents/where-text.ts'
import type { Thresholds } from '../../probe/cli/arguments.ts'
import { formatMs } from '../../probe/cli/diagnose.ts'
import { tableLines } from '../../probe/cli/format.ts'
import type { SendTestArguments } from '../../probe/cli/send-test/arguments.ts'
import type { Delivery, Phase } from '../../probe/cli/send-test/deliver.ts'
import { urlOf } from '../../probe/cli/target.ts'
import type { Report, StepState } from './report.ts'

/** What a terminal shows as `phase` begins: how the one before it ended, and what happens now. */
export function progressText(
  args: SendTestArguments,
  from: string,
  phase: Phase,
  { times, detail }: Delivery,
): string {
  const { mailbox, via, address, timeoutMs } = args
  const route = via === undefined ? 'its MX' : urlOf(via.service)
  const lines = {
    login: [`Logging in to ${urlOf(mailbox.service)} as ${mailbox.user}`],
    send: [`  done in ${formatMs(times.login ?? 0)}`, `Sending from ${from} to ${address}, through ${route}`],
    delivery: [
      `  ${detail.mx} took it in ${formatMs(times.send ?? 0)}: ${detail.server_words ?? 'no response'}`,
      `Waiting for it in the mailbox, for up to ${timeoutMs / 1000} s in all`,
    ],
  }
  return lines[phase].map(printable).join('\n')
}

/** `columns`: the width of the terminal, if it is one. There the verdict comes last, where the eye is. */
export function reportText(
  report: Report,
  thresholds: Thresholds | undefined,
  columns: number | undefined,
): string {
  const verdict = `${report.status} - ${report.summary}`
  const details = sections(report, columns).flatMap((lines) => ['', ...lines])
  if (columns !== undefined)
    return [...details, ...(details.length > 0 ? [''] : []), verdict].map(printable).join('\n')
  // Nagios treats everything after a | on any line as performance data.
  const [first, ...rest] = [verdict, ...details].map((line) => printable(line).replaceAll('|', '/'))
  return [thresholds ? `${first} | ${performanceData(report, thresholds)}` : first, ...rest].join('\n')
}

const stateWords: Record<StepState, string> = {
  passed: 'passed',
  failed: 'FAILED',
  suspect: 'may be here',
  spam: 'SPAM',
  not_reached: 'not reached',
}

function sections(
  { path, hops = [], authentication = [], diagnosis }: Report,
  columns: number | undefined,
): string[][] {
  const isTerminal = columns !== undefined
  const steps = (path ?? []).map(({ step, state, ms }) => {
    const time = ms === undefined ? '' : formatMs(ms)
    return `${stepNames[step].padEnd(12)}${stateWords[state].padEnd(13)}${time}`.trimEnd()
  })
  const servers = hops.map(({ from, by, protocol, at, delay_ms }) => {
    const delay = delay_ms === null ? '' : `${delay_ms < 0 ? '' : '+'}${delay_ms / 1000} s`
    const names = [from && `${from} to`, by ?? 'an unnamed server', protocol && `(${protocol})`].filter(
      Boolean,
    )
    return `${(at?.slice(11, 19) ?? '').padEnd(10)}${delay.padEnd(8)}${names.join(' ')}`
  })
  const results = authentication.map(({ method, result, source, detail, fix }) => [
    method.toUpperCase(),
    result,
    [source === 'here' && 'Checked here:', detail, fix].filter(Boolean).join(' '),
  ])
  const { advice, log_command } = diagnosis ?? {}
  // The command has a |, which a plugin may not print.
  const command = isTerminal && log_command ? ['On the mail server:', log_command] : []
  return Object.entries({
    'Mail path': steps,
    "Received headers, in UTC by each server's clock": servers,
    Authentication: tableLines(results, (columns ?? 1000) - 2),
    'What to try': [advice ?? [], command].flat(),
  }).flatMap(([title, lines]) => (lines.length === 0 ? [] : [[title, ...lines.map((line) => `  ${line}`)]]))
}

function performanceData({ ms, times = {} }: Report, { slowMs, timeoutMs }: Thresholds): string {
  const seconds = (value: number | undefined) => (value === undefined ? 'U' : `${(value / 1000).toFixed(4)}s`)
  const phases = (['login', 'send', 'delivery'] as const).map((name) => `${name}=${seconds(times[name])}`)
  return [`time=${seconds(ms)};${slowMs / 1000};${timeoutMs / 1000};0`, ...phases].join(' ')
}
