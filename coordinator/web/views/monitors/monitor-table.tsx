import { useEffect, useState } from 'preact/hooks'
import { amount, measured } from '../../../core/text/numbers.ts'
import { percent } from '../../../core/text/uptime.ts'
import type { Monitor } from '../../api/resources.ts'
import { monitorHref, withQuery } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { BulkActions } from '../../setup/monitors/bulk-actions.tsx'
import { useAction, useNow } from '../../state/hooks.ts'
import { inOrder, latencyOf, type Order, readOrder, type SortColumn } from '../../state/monitor-order.ts'
import type { MonitorList } from '../../state/monitors.ts'
import { showsCustomers } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { useUptimes } from '../../state/uptimes.ts'
import { targetName } from '../../text/kinds.ts'
import { maintenanceMark } from '../../text/maintenance.ts'
import { noAlertsMark } from '../../text/time-to-alert.ts'
import { statusMark, statusOf } from '../../text/verdicts.ts'

/** The coordinator orders by status only, so any other order needs the whole list. */
const sortedMax = 500

export function MonitorTable({ list: { monitors, more } }: { list: MonitorList }) {
  const session = useSession()
  const order = readOrder(session.route.params.sort)
  const uptimes = useUptimes(monitors)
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
            {session.mayAct && (
              <td>
                <input
                  type="checkbox"
                  aria-label="Select all shown"
                  checked={isAll}
                  onChange={() => setChosen(new Set(isAll ? [] : monitors.map(({ id }) => id)))}
                />
              </td>
            )}
            <Heading column="name" label="Monitor" order={order} />
            {withCustomer && <Heading column="customer" label="Customer" order={order} />}
            <Heading column="status" label="Status" order={order} />
            <Heading column="uptime" label="Uptime, 30 d" order={order} />
            <Heading column="latency" label="Latency" order={order} />
          </tr>
        </thead>
        <tbody>
          {inOrder(monitors, order, uptimes).map((monitor) => (
            <tr key={monitor.id}>
              {session.mayAct && (
                <td>
                  <input
                    type="checkbox"
                    aria-label={`Select ${monitor.name}`}
                    checked={chosen.has(monitor.id)}
                    onChange={() => toggle(monitor.id)}
                  />
                </td>
              )}
              <Cells monitor={monitor} uptime={uptimes.get(monitor.id)} withCustomer={withCustomer} />
            </tr>
          ))}
        </tbody>
      </table>
    </>
  )
}

function Heading({ column, label, order }: { column: SortColumn; label: string; order: Order }) {
  const { setParams } = useSession()
  const isSorted = order.column === column
  const next = isSorted && !order.isReversed ? `-${column}` : column
  return (
    <th
      scope="col"
      class={`of-${column}`}
      aria-sort={isSorted ? (order.isReversed ? 'descending' : 'ascending') : undefined}
    >
      <button type="button" onClick={() => setParams({ sort: next === 'status' ? '' : next })}>
        {label}
        {isSorted && <span aria-hidden="true">{order.isReversed ? ' ↓' : ' ↑'}</span>}
      </button>
    </th>
  )
}

type CellProps = { monitor: Monitor; uptime: number | null | undefined; withCustomer: boolean }

function Cells({ monitor, uptime, withCustomer }: CellProps) {
  const latency = monitor.pause ? null : latencyOf(monitor)
  const noAlerts = noAlertsMark(monitor)
  return (
    <>
      <th scope="row" class="of-name">
        <a href={monitorHref(monitor.id)} title={targetName(monitor)}>
          {monitor.name}
        </a>
      </th>
      {withCustomer && (
        <td class="of-customer">
          <a href={withQuery('#/', { customer: monitor.customer_id })}>{monitor.customer_name}</a>
        </td>
      )}
      <td class="of-status">
        <Mark mark={statusMark(statusOf(monitor), monitor.kind)} />
        {monitor.maintenance !== null && <InMaintenance monitor={monitor} />}
        {noAlerts !== null && <Mark mark={{ ...noAlerts, word: 'No alerts', meaning: noAlerts.word }} />}
      </td>
      <td class="of-uptime num">{uptime === undefined ? '…' : uptime === null ? '–' : percent(uptime)}</td>
      <td class="of-latency num">{latency === null ? '–' : measured(latency)}</td>
    </>
  )
}

/** A separate component, so that only these cells re-render every second. */
function InMaintenance({ monitor }: { monitor: Monitor }) {
  const mark = maintenanceMark(monitor, useNow())
  return mark && <Mark mark={{ ...mark, word: 'Maintenance', meaning: mark.word }} />
}
