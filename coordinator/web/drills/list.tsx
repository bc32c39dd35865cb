/** Earlier drills and their results. */
import { secondMs } from '../../../common/durations.ts'
import type { DrillSummary } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { drillHref } from '../links.ts'
import { CustomerFilter } from '../parts/filters.tsx'
import { Mark } from '../parts/mark.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { Moment } from '../parts/time.tsx'
import { useRound } from '../state/hooks.ts'
import { useCustomers } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { drillMark, drillOutcome } from '../text/drills.ts'

/** Drills send no events. */
const renewMs = 10 * secondMs

const columns: Column<DrillSummary>[] = [
  { label: 'Drill', cell: ({ id, name }) => <a href={drillHref(id)}>{name}</a> },
  { label: 'Result', cell: (drill) => <Mark mark={{ ...drillMark(drill), word: drillOutcome(drill) }} /> },
  { label: 'Started by', cell: ({ started_by }) => started_by },
  { label: 'Time', cell: ({ started_at }) => <Moment time={started_at} />, isFigure: true },
]

const rows = (drills: DrillSummary[]) => <Table label="Drills" columns={columns} rows={drills} keyOf={byId} />

export function PolicyDrills({ policyId }: { policyId: string }) {
  return (
    <PagedList
      key={policyId}
      path={apiUrl('/drills', { escalation_policy_id: policyId })}
      pageSize={5}
      version={useRound(renewMs)}
      title="Recent drills"
      empty="None yet. A drill tries this policy with test alerts."
    >
      {rows}
    </PagedList>
  )
}

export function DrillList() {
  const path = apiUrl('/drills', { customer_id: useSession().route.params.customer })
  const about = (
    <>
      A drill tries an escalation with test alerts. Start one from an{' '}
      <a href="#/escalation-policies">escalation policy</a>.
    </>
  )
  return (
    <Page title="Drills" about={about}>
      <div class="filters">
        <CustomerFilter customers={useCustomers()} />
      </div>
      <PagedList key={path} path={path} version={useRound(renewMs)} empty="No drills yet.">
        {rows}
      </PagedList>
    </Page>
  )
}
