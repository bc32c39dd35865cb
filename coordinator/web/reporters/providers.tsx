/** How the receiving providers have treated the server's mail. */
import { hourMs } from '../../../common/durations.ts'
import type { ServerState } from '../../../common/wire/server-report.ts'
import type { ProviderCounts } from '../../../common/wire/server-traffic.ts'
import { otherProviders, providerName } from '../../core/reporters/providers.ts'
import { isRejecting } from '../../core/reporters/rejections.ts'
import { amount } from '../../core/text/numbers.ts'
import { Panel } from '../parts/panel.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { Age } from '../parts/time.tsx'
import { howLong } from '../text/time.ts'
import { UpdateReporter } from './install.tsx'

const title = 'Outgoing mail'

/** The reporter counts in whole hours, so its day is not exact. */
const periodOf = (coveredMs: number) => (coveredMs >= 23 * hourMs ? 'day' : howLong(coveredMs))

const weightOf = ({ provider, delivered, rejected }: ProviderCounts) =>
  provider === otherProviders ? -1 : delivered + rejected

export function Providers({ state: { traffic }, reportedMs }: { state: ServerState; reportedMs: number }) {
  // The problems above say that the log could not be read.
  if (traffic === null) return null
  if (traffic === undefined)
    return (
      <Panel title={title} class="providers">
        <UpdateReporter />
      </Panel>
    )
  const rows = traffic.providers.toSorted((a, b) => weightOf(b) - weightOf(a))
  const columns: (Column<ProviderCounts> | false)[] = [
    { label: 'Provider', cell: ({ provider }) => providerName(provider) },
    { label: 'Delivered', isFigure: true, cell: ({ delivered }) => amount(delivered) },
    {
      label: 'Rejected',
      isFigure: true,
      cell: (row) => <span class={isRejecting(row) ? 'tone-warn strong' : ''}>{amount(row.rejected)}</span>,
    },
    rows.some(({ last_rejection }) => last_rejection !== null) && {
      label: 'Last rejection',
      cell: ({ last_rejection: last }) =>
        last && (
          <span class="quiet">
            <Age time={Math.max(0, reportedMs - last.age_s * 1000)} /> · {last.response}
          </span>
        ),
    },
  ]
  return (
    <Panel
      title={title}
      note={`recipients in the last ${periodOf(traffic.covered_s * 1000)}`}
      class="providers"
    >
      {traffic.is_partial && (
        <p>The reporter could read only part of the log, so some mail is not counted.</p>
      )}
      {rows.length === 0 ? (
        <p class="quiet">No outgoing mail, apart from tests.</p>
      ) : (
        <>
          <Table label="Providers" columns={columns} rows={rows} keyOf={({ provider }) => provider} />
          <p class="quiet small">Tests, unknown recipients and full mailboxes are not counted.</p>
        </>
      )}
    </Panel>
  )
}
