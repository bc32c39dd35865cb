/** A file uses names where the API uses ids: `contact_ids` becomes `contacts`. */
import { teamId } from '../../../core/access/team.ts'
import type { List } from './entries.ts'

/** `owner` is set if the referenced object has another owner than the referring entry. */
export type Reference = { written: string; list: List; owner?: string }

export const references = new Map<string, Reference>([
  ['contact_ids', { written: 'contacts', list: 'contacts' }],
  ['contact_id', { written: 'contact', list: 'contacts' }],
  ['schedule_ids', { written: 'schedules', list: 'schedules' }],
  ['escalation_policy_id', { written: 'escalation_policy', list: 'escalation_policies' }],
  ['team_policy_id', { written: 'team_policy', list: 'escalation_policies', owner: teamId }],
  ['mail_system_id', { written: 'mail_system', list: 'mail_systems' }],
  ['monitor_id', { written: 'monitor', list: 'monitors' }],
  ['monitor_ids', { written: 'monitors', list: 'monitors' }],
])

const apiNames = new Map([...references].map(([name, { written }]) => [written, name]))

export const writtenName = (name: string): string => references.get(name)?.written ?? name
/** The names of labels are the user's, and may look like references. */
const isVerbatim = (name: string | undefined): boolean => name === 'labels'
export const writtenPath = (path: string): string =>
  isVerbatim(path.split('.')[0]) ? path : path.split('.').map(writtenName).join('.')

export const withWrittenNames = <T>(value: T): T => renamed(value, writtenName) as T
/** The `monitors` of a status page have that name in the API too. */
export const withApiNames = <T>(list: List, value: T): T =>
  renamed(value, (name) =>
    list === 'status_pages' && name === 'monitors' ? name : (apiNames.get(name) ?? name),
  ) as T

function renamed(value: unknown, rename: (name: string) => string): unknown {
  if (Array.isArray(value)) return value.map((item) => renamed(item, rename))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [
      rename(name),
      isVerbatim(name) ? member : renamed(member, rename),
    ]),
  )
}

type Replace = (text: string, reference: Reference, path: string) => string

/** A copy in which every reference is replaced, at any depth. */
export function mapReferences<T>(whole: T, replace: Replace): T {
  const visit = (value: unknown, path: string[], reference?: Reference): unknown => {
    if (typeof value === 'string') return reference ? replace(value, reference, path.join('.')) : value
    if (Array.isArray(value)) return value.map((item, index) => visit(item, [...path, `${index}`], reference))
    if (typeof value !== 'object' || value === null || isVerbatim(path.at(-1))) return value
    return Object.fromEntries(
      Object.entries(value).map(([name, member]) => [
        name,
        visit(member, [...path, name], references.get(name)),
      ]),
    )
  }
  return visit(whole, []) as T
}

export function referencesIn(whole: unknown): string[] {
  const found: string[] = []
  mapReferences(whole, (text) => {
    found.push(text)
    return text
  })
  return found
}
