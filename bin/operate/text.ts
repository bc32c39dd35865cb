/** What `mailscout maintenance` and `mailscout status` print. */
import { formatDuration } from '../../common/durations.ts'
import { printable } from '../../common/printable.ts'
import type { ServerWindow } from '../../coordinator/contract/monitors/server-windows.ts'
import { coverageText, selectorText } from '../../coordinator/core/monitors/server-windows.ts'
import { amount } from '../../coordinator/core/text/numbers.ts'
import type { Listed, Status } from './read-status.ts'

/** `2026-11-29 02:30 UTC` */
export const minuteOf = (time: string): string => `${time.slice(0, 16).replace('T', ' ')} UTC`

export const windowLine = (window: ServerWindow): string =>
  `${selectorText(window)}: ${coverageText(window)}, until ${minuteOf(window.ends_at)}`

/** More would push the rest off the screen. */
const linesMax = 10

function section<T>(title: string, list: Listed<T> | null, line: (item: T) => string): string[] {
  if (list === null) return []
  const { data, complete } = list
  const count = complete ? amount(data.length) : `over ${amount(data.length)}`
  return [
    `${title}: ${data.length === 0 ? 'none' : count}`,
    ...data.slice(0, linesMax).map((item) => `  ${line(item)}`),
    ...(data.length > linesMax ? ['  and more: see --json or the dashboard'] : []),
  ]
}

export function describeStatus(status: Status, nowMs: number): string {
  const { monitors, incidents, warnings, probes, maintenance, readiness } = status
  const counts = monitors.standings.map((count) => `${amount(count.monitors)} ${count.standing}`)
  // An unconfirmed incident has no outage.
  const lengthOf = ({ outage, since_at }: Status['incidents']['data'][number]) =>
    formatDuration(nowMs - Date.parse(outage?.started_at ?? since_at))
  const isFine = ({ state, drained_until }: NonNullable<typeof probes>['data'][number]) =>
    state === 'connected' && drained_until === null
  const worstFirst = probes && {
    ...probes,
    data: probes.data.toSorted((a, b) => Number(isFine(a)) - Number(isFine(b))),
  }
  const problems = readiness?.items.filter((item) => item.status !== 'ok') ?? []
  return [
    `Monitors: ${counts.join(', ') || 'none'}`,
    ...section('Open incidents', incidents, (one) =>
      [
        `${one.code} ${one.kind} for ${lengthOf(one)}: ${one.monitor_name} (${one.customer_name})`,
        ...(one.acknowledged_at === null ? [] : ['acknowledged']),
      ].join(', '),
    ),
    ...section('Warnings', warnings, (one) => `${one.monitor_name ?? one.reporter_name}: ${one.text}`),
    ...section('Probes', worstFirst, ({ name, state, version, drained_until }) =>
      [
        `${name}: ${state === 'lost' ? 'offline' : state}`,
        ...(version === null ? [] : [`version ${version}`]),
        ...(drained_until === null ? [] : [`drained until ${minuteOf(drained_until)}`]),
      ].join(', '),
    ),
    ...section('Server maintenance', maintenance, windowLine),
    ...(readiness === null ? [] : [`Readiness: ${readiness.status}`]),
    ...problems.map((item) => `  ${item.status}: ${item.title}: ${item.finding}`),
  ]
    .map(printable)
    .join('\n')
}
