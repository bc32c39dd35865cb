import { useEffect, useState } from 'preact/hooks'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { amount, measured, several } from '../../../core/text/numbers.ts'
import { lossPercent } from '../../../core/text/uptime.ts'
import type { Monitor, Summary } from '../../api/resources.ts'
import { customerHref, groupHref, monitorHref } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { SortHeading } from '../../parts/sort-heading.tsx'
import { TestBar } from '../../parts/test-bar.tsx'
import { BulkActions } from '../../setup/monitors/bulk-actions.tsx'
import { useAction, useNow } from '../../state/hooks.ts'
import { inGroups, latencyOf, type Order, readOrder, type SortColumn } from '../../state/monitor-order.ts'
import { type MonitorList, useSummaries } from '../../state/monitors.ts'
import { showsCustomers } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { availabilityText, uptimeFigure, uptimeOf } from '../../text/availability.ts'
import { currentFailureMark } from '../../text/current-failure.ts'
import { targetName } from '../../text/kinds.ts'
import { failingFromMark, fewerLocationsMark } from '../../text/locations.ts'
import { maintenanceMark } from '../../text/maintenance.ts'
import { noAlertsMark } from '../../text/time-to-alert.ts'
import { statusMark, statusOf } from '../../text/verdicts.ts'

/** The coordinator orders by status only, so any other order needs the whole list. */
const sortedMax = 500

export function MonitorTable({ list: { monitors, more } }: { list: Pick<MonitorList, 'monitors' | 'more'> }) {
  const session = useSession()
  const order = readOrder(session.route.params.sort)
  const summaries = useSummaries(monitors)
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set())
  const [loadingMore, loadMore] = useAction(async () => await more?.())
  const isPartial = more !== null && (order.column !== 'status' || order.isReversed)
  useEffect(() => {
    if (isPartial && monitors.length < sortedMax && loadingMore.state !== 'failed') loadMore()
  }, [isPartial, monitors.length, loadingMore.state])
  // Bulk actions skip monitors that a filter hides.
  const selected = monitors.filter(({ id }) => chosen.has(id))
  const toggle = (id: string) =>
    setChosen(new Set(chosen.has(id) ? [...chosen].filter((one) => one !== id) : [...chosen, id]))
  const isAll = selected.length === monitors.length
  const withCustomer = showsCustomers(session)
  return (
    <>
      {selected.length > 0 && <BulkActions monitors={selected} />}
      {isPartial && monitors.length >= sortedMax && (
        <p class="searched">Only these {amount(monitors.length)} are sorted. Filter to narrow the list.</p>
      )}
      <table class="monitor-table">
        <thead>
          <tr>
            <Heading
              column="customer"
              label={withCustomer ? 'Domain and customer' : 'Domain'}
              order={order}
            />
            <Heading column="status" label="Status" order={order} />
            <Heading column="name" label="Monitor" order={order} />
            <th scope="col" class="of-tests">
              Recent tests
            </th>
            <Heading column="uptime" label="Uptime, 30 d" order={order} />
            <Heading column="latency" label="Latency" order={order} />
            {session.mayAct && (
              <td class="of-choice">
                <input
                  type="checkbox"
                  aria-label="Select all shown"
                  checked={isAll}
                  onChange={() => setChosen(new Set(isAll ? [] : monitors.map(({ id }) => id)))}
                />
              </td>
            )}
          </tr>
        </thead>
        {inGroups(monitors, order, summaries).map((group) => (
          <tbody key={group[0]?.id}>
            {group.map((monitor, index) => (
              <tr key={monitor.id}>
                {index === 0 && (
                  <GroupCell monitor={monitor} rows={group.length} withCustomer={withCustomer} />
                )}
                <Cells monitor={monitor} summary={summaries.get(monitor.id)} />
                {session.mayAct && (
                  <td class="of-choice">
                    <input
                      type="checkbox"
                      aria-label={`Select ${monitor.name}`}
                      checked={chosen.has(monitor.id)}
                      onChange={() => toggle(monitor.id)}
                    />
                  </td>
                )}
              </tr>
            ))}
          </tbody>
        ))}
      </table>
    </>
  )
}

const Heading = ({ column, label, order }: { column: SortColumn; label: string; order: Order }) => (
  <SortHeading column={column} label={label} sorting={order} class={`of-${column}`} />
)

function GroupCell({
  monitor,
  rows,
  withCustomer,
}: {
  monitor: Monitor
  rows: number
  withCustomer: boolean
}) {
  return (
    <th scope="rowgroup" rowSpan={rows} class="of-customer">
      <a href={groupHref(monitor)}>{inUnicode(monitor.group)}</a>{' '}
      {withCustomer && (
        <a class="owner" href={customerHref(monitor.customer_id)}>
          {monitor.customer_name}
        </a>
      )}
    </th>
  )
}

function Cells({ monitor, summary }: { monitor: Monitor; summary: Summary | undefined }) {
  const latency = latencyOf(monitor)
  const noAlerts = noAlertsMark(monitor)
  const fewerLocations = fewerLocationsMark(monitor)
  const failure = currentFailureMark(monitor)
  const failingFrom = failingFromMark(monitor)
  const uptime = summary?.uptime
  const detail = uptime && availabilityText(uptime)
  return (
    <>
      <td class="of-status">
        <Mark mark={statusMark(statusOf(monitor), monitor.kind)} />
      </td>
      <th scope="row" class="of-name">
        <a href={monitorHref(monitor.id)} title={targetName(monitor)}>
          {monitor.name}
        </a>
        {monitor.maintenance !== null && <InMaintenance monitor={monitor} />}
        {noAlerts !== null && <Mark mark={{ ...noAlerts, word: 'No alerts', meaning: noAlerts.word }} />}
        {failingFrom !== null && <Mark mark={failingFrom} />}
        {failure !== null && <Mark mark={failure} />}
        {fewerLocations !== null && <Mark mark={fewerLocations} />}
        {monitor.open_warnings > 0 && <Mark mark={warningsMark(monitor)} />}
      </th>
      <td class="of-tests">
        <TestBar monitor={monitor} summary={summary} />
      </td>
      <td class={uptimeOf(uptime) === null ? 'of-uptime quiet small' : 'of-uptime num'} title={detail?.text}>
        {detail?.doubt ? (
          <Mark
            mark={{ tone: 'unsure', shape: 'question', word: uptimeFigure(uptime), meaning: detail.doubt }}
          />
        ) : (
          uptimeFigure(uptime)
        )}
        {uptime?.loss_rate ? (
          <div class="tone-warn strong small">{lossPercent(uptime.loss_rate)} lost</div>
        ) : null}
      </td>
      <td class="of-latency num">{latency === null ? '–' : measured(latency)}</td>
    </>
  )
}

const warningsMark = ({ open_warnings }: Monitor) =>
  ({ tone: 'warn', shape: 'alert', word: several(open_warnings, 'warning'), meaning: '' }) as const

/** A separate component, so that only these cells re-render every second. */
function InMaintenance({ monitor }: { monitor: Monitor }) {
  const mark = maintenanceMark(monitor, useNow())
  return mark && <Mark mark={{ ...mark, word: 'Maintenance', meaning: mark.word }} />
}
