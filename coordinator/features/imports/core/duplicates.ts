/** What the rows of one import have in common. */
import { nameKey } from '../../configuration/core/entries.ts'
import type { Creation, RowOutcome, RowRequest, RowState } from './rows.ts'

/** Marks rows that repeat an earlier one, or give its domain to another customer. */
export function markDuplicates<Row extends { number: number; request: RowRequest | null }>(
  rows: readonly Row[],
): Row[] {
  const firstRows = new Map<string, number>()
  const owners = new Map<string | undefined, { number: number; name: string }>()
  return rows.map((row) => {
    const { number, request } = row
    if (request === null) return row
    const {
      customer: { name },
      contact,
      monitors,
      discover,
      warnings = [],
    } = request
    const key = nameKey(JSON.stringify([name, contact, monitors, discover]))
    const duplicate_of = firstRows.get(key)
    if (duplicate_of !== undefined) return { ...row, request: { ...request, duplicate_of } }
    firstRows.set(key, number)
    const owner = owners.get(discover?.domain) ?? { number, name }
    if (discover) owners.set(discover.domain, owner)
    if (owner.name === name) return row
    const warning = `Row ${owner.number} has the same domain for ${owner.name}.`
    return { ...row, request: { ...request, warnings: [...warnings, warning] } }
  })
}

export const contactExists = (methods: string): string =>
  `The contact exists, and is not changed to ${methods}.`

/** Each row is previewed by itself, so it also lists what an earlier row will have created by then. */
export function withoutRepeats<Row extends { customer: string; state: RowState; outcome: RowOutcome }>(
  rows: readonly Row[],
): Row[] {
  const seen = new Map<string, Creation>()
  return rows.map((row) => {
    if (row.outcome.details === undefined) return row
    const details: Creation[] = []
    const existing = [...row.outcome.existing]
    const warnings = [...(row.outcome.warnings ?? [])]
    for (const one of row.outcome.details) {
      const key = `${nameKey(row.customer)}\n${one.key}`
      const earlier = row.state === 'ready' ? seen.get(key) : undefined
      seen.set(key, earlier ?? one)
      if (earlier === undefined) details.push(one)
      else existing.push(earlier.label)
      if (earlier && one.list === 'contacts' && earlier.settings !== one.settings)
        warnings.push(contactExists(one.settings))
    }
    const created = details.map(({ label }) => label)
    return { ...row, outcome: { ...row.outcome, created, existing, details, warnings } }
  })
}
