/** `mailscout maintenance start` and `stop`: a server window from a deploy script. */
import { parseArgs } from 'node:util'
import type { Environment } from '../../common/config.ts'
import { dayMs } from '../../common/durations.ts'
import { printable } from '../../common/printable.ts'
import { systemRuntime } from '../../common/runtime.ts'
import type { ServerWindow } from '../../coordinator/contract/monitors/server-windows.ts'
import { readDuration } from '../../coordinator/contract/typed-numbers.ts'
import { type Labels, labelPairs, readLabelFilter } from '../../coordinator/core/access/labels.ts'
import { onceDaysMax } from '../../coordinator/core/monitors/maintenance.ts'
import { coverageText, selectorText } from '../../coordinator/core/monitors/server-windows.ts'
import { askApi, type Page } from '../client/api.ts'
import { type CommandResult, runCommand, UsageError, urlHelp } from '../client/command.ts'
import { minuteOf, windowLine } from './text.ts'

const help = `mailscout maintenance start SELECTOR --for 30m   holds the alerts of the selected monitors
mailscout maintenance stop SELECTOR              ends the window that was started with the same selector

SELECTOR is one or more of these. A monitor must match them all:

  --label NAME=VALUE   a label of the monitor or its customer; may be repeated
  --server HOST        the name or IP address of its mail server

  --for DURATION       from now, like 30m or 2h. Starting again extends the window, and never shortens it
  --name TEXT          what customers see (default: Server maintenance)

The exit status is 1 if start matches no monitor, or if stop finds no window that was open within a day.

Settings (environment variables):

${urlHelp}
  MAILSCOUT_KEY        an API key of the operator`

const selectorOptions = {
  label: { type: 'string', multiple: true },
  server: { type: 'string', multiple: true },
} as const
const ifUnanswered = 'It is safe to run the command again'

export const runMaintenance = (words: string[], environment: Environment): Promise<CommandResult> =>
  runCommand(words, help, async ([verb, ...args]) => {
    if (verb !== 'start' && verb !== 'stop') throw new UsageError('say start or stop')
    return await (verb === 'start' ? start : stop)(args, environment)
  })

function readSelector({ label = [], server = [] }: { label?: string[]; server?: string[] }) {
  if (label.length + server.length === 0) throw new UsageError('name the monitors with --label or --server')
  // Otherwise the last one would win, and the other servers' monitors would alert.
  if (server.length > 1) throw new UsageError('name one server, and run the command again for the next')
  const labels: Labels | undefined = label.length === 0 ? {} : readLabelFilter(label.join('\n'))
  if (labels === undefined || label.some((text) => text.trim() === ''))
    throw new UsageError('--label must be NAME=VALUE, like server=mx7, and have each name only once')
  return { labels, server: server[0] }
}

function readSeconds(text: string | undefined): number {
  const seconds = readDuration(text ?? '')
  if (typeof seconds === 'number' && seconds >= 60 && seconds * 1000 <= onceDaysMax * dayMs) return seconds
  throw new UsageError(`--for needs a duration from 1m to ${onceDaysMax}d, like 30m`)
}

const outcome = (code: number, lines: string[]): CommandResult => ({
  code,
  text: lines.map(printable).join('\n'),
})

async function start(args: string[], environment: Environment): Promise<CommandResult> {
  const options = { ...selectorOptions, for: { type: 'string' }, name: { type: 'string' } } as const
  const { values } = parseArgs({ args, options })
  const body = JSON.stringify({
    ...readSelector(values),
    duration_s: readSeconds(values.for),
    name: values.name,
  })
  const window = await askApi<ServerWindow>(environment, 'server-windows', { body, ifUnanswered })
  const isUnresolved = window.server !== null && window.addresses.length === 0
  return outcome(0, [
    `In maintenance: ${windowLine(window)}.`,
    ...(isUnresolved
      ? ['DNS gave no address for it, so monitors that use another name are not covered.']
      : []),
  ])
}

async function stop(args: string[], environment: Environment): Promise<CommandResult> {
  const { labels, server } = readSelector(parseArgs({ args, options: selectorOptions }).values)
  const list = async (filter: Record<string, string>) =>
    (await askApi<Page<ServerWindow>>(environment, `server-windows?${new URLSearchParams(filter)}`)).data
  const label = labelPairs(labels).join(',')
  const [window] = await list({
    limit: '1',
    ...(label && { label }),
    ...(server !== undefined && { server }),
  })
  if (window?.active)
    await askApi(environment, `server-windows/${window.id}/end`, { body: '{}', ifUnanswered })
  const others = (await list({ active: 'true', limit: '500' })).map(
    (other) => `Still open: ${windowLine(other)}.`,
  )
  if (window?.active)
    return outcome(0, [`Ended: ${selectorText(window)}: ${coverageText(window)}.`, ...others])
  // A deployment that outlasts its window has not failed, but a mistyped selector must not pass.
  if (window !== undefined && systemRuntime.wallMs() - Date.parse(window.ends_at) < dayMs)
    return outcome(0, [`Already ended at ${minuteOf(window.ends_at)}: ${selectorText(window)}.`, ...others])
  const selector = selectorText({ labels, server: server ?? null })
  return outcome(1, [`mailscout maintenance: no window is open for ${selector}.`, ...others])
}
