/** What `mailscout apply` prints. */
import type { Applied } from '../../coordinator/features/configuration/contract/config.ts'
import type { LineError } from './read-yaml.ts'

const signs = { create: '+', change: '~', delete: '-' }

export function describeApplied(
  { dry_run, changes, unchanged, kept, notes }: Applied,
  isPruning: boolean,
): string {
  const lines = changes.flatMap(({ action, type, name, customer, differences }) => [
    `${signs[action]} ${type} "${name}"${customer === null ? '' : ` of ${customer}`}`,
    ...differences.map(
      ({ field, from, to }) => `    ${field}: ${JSON.stringify(from)} -> ${JSON.stringify(to)}`,
    ),
  ])
  const count = (wanted: string) => changes.filter(({ action }) => action === wanted).length
  const created = count('create')
  const changed = count('change')
  const deleted = count('delete')
  if (changes.length === 0) lines.push(`No changes (${unchanged} unchanged).`)
  else if (dry_run)
    lines.push(
      `Dry run: ${created} to create, ${changed} to change, ${deleted} to delete. Nothing was saved.`,
    )
  else
    lines.push(`Applied: ${created} created, ${changed} changed, ${deleted} deleted, ${unchanged} unchanged.`)
  if (kept > 0 && isPruning)
    lines.push(`Customers not in the file: ${kept}. --delete-customers deletes them.`)
  else if (kept > 0) lines.push(`Stored but not in the file: ${kept}. See them with --prune --dry-run.`)
  return [...lines, ...notes].join('\n')
}

/** `FILE:LINE: …`, which editors and CI systems turn into links. */
export function describeErrors(file: string, errors: readonly LineError[]): string {
  const lines = errors
    .toSorted((a, b) => a.line - b.line)
    .map(({ line, message }) => `${file}${line === 0 ? '' : `:${line}`}: ${message}`)
  return [...new Set(lines), 'Nothing was changed.'].join('\n')
}

/** The line number identifies the entry, so `customers.0.monitors.3.target.host` becomes `target.host`. */
export const shortField = (path: string): string =>
  /^(?:customers\.\d+\.[a-z_]+\.\d+|team\.[a-z_]+\.\d+|(?:customers|service_levels)\.\d+)\.(.+)/.exec(
    path.replace(/^(customers\.\d+\.[a-z_]+)\.\d+$/, '$1'),
  )?.[1] ?? path
