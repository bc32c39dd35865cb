import { statuses } from '../../../core/monitors/display-status.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { percent } from '../../../core/text/uptime.ts'
import type { DomainSummary } from '../../api/resources.ts'
import { domainHref } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { byId, type Column, Table } from '../../parts/table.tsx'
import {
  type Authentication,
  authenticationMark,
  authentications,
  otherProblems,
} from '../../text/domains.ts'
import { failingFromMark } from '../../text/locations.ts'
import { standingMark } from '../../text/verdicts.ts'

type Props = { domains: readonly DomainSummary[]; isPartial: boolean; withCustomer?: boolean }

export function DomainTable({ domains, isPartial, withCustomer = false }: Props) {
  const name: Column<DomainSummary> = {
    label: 'Domain',
    sort: { name: 'name', by: (domain) => inUnicode(domain.name) },
    cell: ({ customer_id, customer_name, name }) => (
      <>
        <a href={domainHref(customer_id, name)}>{inUnicode(name)}</a>
        {withCustomer && <span class="fact-note">{customer_name}</span>}
      </>
    ),
  }
  const hasOthers = domains.some((domain) => otherProblems(domain).length > 0)
  const columns = [name, status, ...authentications.map(columnOf), hasOthers && others]
  return <Table label="Domains" columns={columns} rows={domains} keyOf={byId} isPartial={isPartial} />
}

const status: Column<DomainSummary> = {
  label: 'Status',
  sort: { name: 'status', by: ({ standing }) => statuses.indexOf(standing) },
  cell: (domain) => (
    <>
      <Mark mark={standingMark(domain.standing)} />
      {domain.standing === 'partial' && <span class="fact-note">{failingFromMark(domain)?.word}</span>}
    </>
  ),
}

const worstFirst = ['bad', 'warn', 'unsure', 'idle', 'good']

const columnOf = (which: Authentication): Column<DomainSummary> => ({
  label: which,
  sort: { name: which.toLowerCase(), by: (row) => worstFirst.indexOf(authenticationMark(row, which).tone) },
  cell: (domain) => (
    <>
      <Mark mark={authenticationMark(domain, which)} />
      {which === 'DMARC' && domain.pass_rate !== null && (
        <span class="fact-note num">{percent(domain.pass_rate)} passed</span>
      )}
    </>
  ),
})

const others: Column<DomainSummary> = {
  label: 'Other problems',
  cell: (domain) =>
    otherProblems(domain).map((mark) => (
      <div key={mark.word}>
        <Mark mark={mark} />
      </div>
    )),
}
