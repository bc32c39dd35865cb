/** The periods of the last year with lost mail or brief failures outside incidents, and their corrections. */
import { dayMs, isoTime } from '../../../../common/durations.ts'
import { several } from '../../../core/text/numbers.ts'
import type { Correction, Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { CorrectionActions, CorrectionNote } from '../../parts/correction.tsx'
import { Failure, Panel } from '../../parts/panel.tsx'
import { type Column, Table } from '../../parts/table.tsx'
import { Moment } from '../../parts/time.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

type Row = {
  from: string
  to: string
  lost_messages: number
  brief_failures: number
  correction: Correction | null
}

const correctionsMax = 500

export function FailurePeriodsPanel({ monitor: { id } }: { monitor: Monitor }) {
  const { api, state, me, reload: reloadAll } = useSession()
  const now = useNow()
  const load = async (): Promise<Row[]> => {
    const [lost, corrections] = await Promise.all([
      api.get(apiUrl('/monitors/:id/failure-periods', { id, from: isoTime(now - 365 * dayMs) })),
      api.list(apiUrl('/corrections', { monitor_id: id }), correctionsMax),
    ])
    const corrected = corrections.items.flatMap((correction) => {
      const { from, to } = correction
      return from === null || to === null ? [] : { from, to, lost_messages: 0, brief_failures: 0, correction }
    })
    const others = lost.data.map((period) => ({ ...period, correction: null }))
    return [...corrected, ...others].sort((a, b) => b.from.localeCompare(a.from))
  }
  const [loading, reload] = useLoad(load, id, state.loads)
  if (loading.state === 'failed') return <Failure sentence={loading.sentence} onRetry={reload} />
  if (loading.state === 'loading' || loading.value.length === 0) return null
  const columns: (Column<Row> | false)[] = [
    { label: 'Period', cell: (row) => <Period {...row} /> },
    {
      label: 'Record',
      cell: (row) => (row.correction ? <CorrectionNote correction={row.correction} /> : recordOf(row)),
    },
    me.scope === 'operator' && {
      label: 'Actions',
      // Everything is loaded again, because the monitor's uptime changes too.
      cell: ({ from, to, correction }) => (
        <CorrectionActions
          subject={{ monitor_id: id, from, to }}
          correction={correction}
          onChange={reloadAll}
        />
      ),
    },
  ]
  return (
    <Panel title="Outside incidents">
      <Table
        label="Outside incidents"
        columns={columns}
        rows={loading.value}
        keyOf={(row) => row.from + row.to}
      />
    </Panel>
  )
}

const recordOf = ({ lost_messages, brief_failures }: Row): string =>
  [
    ...(lost_messages > 0 ? [`${several(lost_messages, 'message')} lost`] : []),
    ...(brief_failures > 0 ? [several(brief_failures, 'brief failure')] : []),
  ].join(', ')

const Period = ({ from, to }: Row) => (
  <span class="num">
    <Moment time={from} /> to <Moment time={to} />
  </span>
)
