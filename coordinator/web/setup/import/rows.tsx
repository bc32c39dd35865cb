/** The rows of an import, as tables. */

import { stackTitles } from '../../../core/monitors/discovery/stacks.ts'
import type { Import } from '../../../features/imports/contract/imports.ts'
import { withQuery } from '../../links.ts'
import { Panel } from '../../parts/panel.tsx'
import { type Column, Table } from '../../parts/table.tsx'

type Row = Import['rows'][number]

const waitingText: Partial<Record<Row['state'], string>> = {
  queued: 'Waiting for a probe…',
  discovering: 'Finding mail servers…',
  checking: 'Checking…',
}

const subject: Column<Row> = {
  label: 'Domain',
  cell: (row) => (
    <>
      <p class="strong">{row.mail_system ?? row.subject}</p>
      <p class="quiet small">
        Row {row.number}: {row.customer}
      </p>
    </>
  ),
}

export const FailedRows = ({ rows }: { rows: readonly Row[] }) => (
  <Listed
    title="Rows with errors"
    rows={rows}
    columns={[subject, { label: 'Error', cell: (row) => <Notes {...row} /> }]}
  />
)

export const Rows = ({ title, rows }: { title: string; rows: readonly Row[] }) => (
  <Listed
    title={title}
    rows={rows}
    columns={[
      subject,
      { label: 'New monitors', cell: (row) => <Monitors {...row} /> },
      { label: 'Suitable delivery test', cell: (row) => row.mail_system && <Recommendation {...row} /> },
      { label: 'Contact and notes', cell: (row) => <Notes {...row} /> },
    ]}
  />
)

function Listed({ title, rows, columns }: { title: string; rows: readonly Row[]; columns: Column<Row>[] }) {
  if (rows.length === 0) return null
  return (
    <Panel title={title} note={rows.length} class="import-rows">
      <Table label={title} columns={columns} rows={rows} keyOf={({ number }) => number} />
    </Panel>
  )
}

function Monitors({ state, details, duplicate_of }: Row) {
  const monitors = details.filter(({ type }) => type === 'monitor')
  const none = duplicate_of === null ? 'None: they exist already' : `Duplicate of row ${duplicate_of}`
  if (monitors.length === 0) return <p class="quiet">{waitingText[state] ?? none}</p>
  return (
    <ul>
      {monitors.map(({ name }) => (
        <li key={name}>{name}</li>
      ))}
    </ul>
  )
}

function Recommendation({ state, customer_id, subject, stack, recommended_test }: Row) {
  if (recommended_test === null) return <p class="quiet">Needs a domain</p>
  return (
    <div>
      <p>{recommended_test === 'forward' ? 'Forward' : 'Responder'}</p>
      {stack !== null && <p class="quiet small">{stackTitles[stack]}</p>}
      {state === 'imported' && (
        <a class="small" href={withQuery('#/monitors/new', { customer: customer_id ?? undefined, subject })}>
          Add a test
        </a>
      )}
    </div>
  )
}

function Notes({ details, existing, given_policy, warnings, notes, left_out, error }: Row) {
  const contact = details.find(({ type }) => type === 'contact')
  const lines = [
    ...details.map(({ label, settings }) => `New ${label}${settings && `: ${settings}`}`),
    ...existing.map((label) => `Exists, or is in an earlier row: ${label}`),
    ...left_out.map((sentence) => `Left out: ${sentence}`),
    ...notes,
  ]
  return (
    <div>
      {error !== null && <p class="tone-bad">{error}</p>}
      {warnings.map((warning) => (
        <p key={warning} class="tone-warn">
          {warning}
        </p>
      ))}
      {contact && (
        <p>
          {contact.name} <span class="quiet">{contact.settings}</span>
        </p>
      )}
      {given_policy.length > 0 && (
        <p>Existing monitors that get this row’s contact: {given_policy.join(', ')}</p>
      )}
      {lines.length > 0 && (
        <details class="quiet small">
          <summary>Details{left_out.length > 0 && ` (${left_out.length} left out)`}</summary>
          <ul class="bullets">
            {lines.map((line) => (
              <li key={line}>{line}</li>
            ))}
          </ul>
        </details>
      )}
    </div>
  )
}
