/** A list of incidents with one row for each outage, grouped as on the overview. */
import type { ComponentChildren } from 'preact'
import { amount } from '../../../core/text/numbers.ts'
import { asSentence } from '../../api/problem.ts'
import type { Incident } from '../../api/resources.ts'
import type { Url } from '../../api/routes.ts'
import { incidentHref, monitorHref } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { PagedList } from '../../parts/page.tsx'
import { type Column, Table } from '../../parts/table.tsx'
import { useNow } from '../../state/hooks.ts'
import { acknowledgementFor, byOutage } from '../../state/incident-groups.ts'
import { isInMaintenance, servesSeveral } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { correctionText } from '../../text/corrections.ts'
import { endedMark, groupSpan } from '../../text/incidents.ts'
import { Acknowledgement, useIncidentMarks } from './incident-card.tsx'
import { AcknowledgeAll, groupTitle, Members } from './incident-group.tsx'

type Props = {
  title: string
  path: Url<'/incidents'>
  pageSize: number
  empty: string
  tools?: ComponentChildren
}

export function Incidents({ path, ...props }: Props) {
  const { incidents, loads } = useSession().state
  const known = [...incidents.values()]
  const version = `${loads} ${known.length} ${known.filter(({ resolved_at }) => resolved_at).length}`
  return (
    <PagedList key={path} path={path} version={version} {...props}>
      {(items, isPartial) => (
        <Outages
          label={props.title}
          incidents={items.map((one) => incidents.get(one.id) ?? one)}
          isPartial={isPartial}
          isOfOneCustomer={path.includes('customer_id=')}
        />
      )}
    </PagedList>
  )
}

type Row = { incidents: Incident[]; first: Incident; isCut: boolean; withCustomer: boolean }
type OutagesProps = { label: string; incidents: Incident[]; isPartial: boolean; isOfOneCustomer: boolean }

function Outages({ label, incidents, isPartial, isOfOneCustomer }: OutagesProps) {
  const session = useSession()
  const now = useNow()
  const withCustomer = servesSeveral(session) && !isOfOneCustomer
  const rows = byOutage(incidents, (one) => isInMaintenance(session.state, one, now)).flatMap((members) => {
    const first = members.at(-1)
    // The next page may continue the outage with which this one ends.
    const isCut = isPartial && first === incidents.at(-1)
    return first === undefined ? [] : [{ incidents: members, first, isCut, withCustomer }]
  })
  return <Table label={label} columns={columns} rows={rows} keyOf={({ first }) => first.id} />
}

const columns: Column<Row>[] = [
  { label: 'Incident', cell: (row) => <Name {...row} /> },
  { label: 'Status', cell: (row) => <Status {...row} /> },
  { label: 'Cause', cell: ({ first }) => asSentence(first.cause.text) },
  { label: 'Response', cell: (row) => <Response {...row} /> },
]

function Name({ incidents, first, isCut, withCustomer }: Row) {
  if (incidents.length > 1)
    return (
      <>
        <span class="strong">
          {isCut && 'At least '}
          {groupTitle(incidents)}
        </span>
        <Members incidents={incidents} />
      </>
    )
  return (
    <>
      <a class="code" href={incidentHref(first.id)}>
        {first.code}
      </a>{' '}
      <a href={monitorHref(first.monitor_id)}>{first.monitor_name}</a>
      {withCustomer && <span class="fact-note">{first.customer_name}</span>}
    </>
  )
}

function Status({ incidents, first }: Row) {
  const { mark, maintenance } = useIncidentMarks(first)
  const open =
    maintenance === null ? mark : { ...maintenance, word: 'Maintenance', meaning: maintenance.word }
  const ended = endedMark(first)
  return (
    <>
      <Mark mark={first.resolved_at === null ? open : { ...ended, tone: 'idle' }} />
      {first.ending !== null && first.ending !== 'resolved' && <span class="fact-note">{ended.meaning}</span>}
      <span class="fact-note num">
        {groupSpan(incidents, useNow(), first.resolved_at === null && maintenance === null)}
      </span>
      {first.correction !== null && <span class="fact-note strong">{correctionText(first.correction)}</span>}
    </>
  )
}

function Response({ incidents, first }: Row) {
  const { me } = useSession()
  const answered = incidents.filter((incident) => acknowledgementFor(me, incident).at !== null).length
  return (
    <div class="small response">
      {incidents.length === 1 ? (
        <Acknowledgement incident={first} />
      ) : (
        <p class="quiet">
          {amount(answered)} of {amount(incidents.length)} acknowledged.
        </p>
      )}
      {first.resolved_at === null && <AcknowledgeAll incidents={incidents} class="button-small" />}
    </div>
  )
}
