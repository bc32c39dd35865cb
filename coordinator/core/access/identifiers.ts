/** A monitor's `external_id` and labels. Its customer may set them too, but not change the operator's. */
import { type Labels, labelLimits } from './labels.ts'

export type Identifiers = { external_id: string | null; labels: Labels }
/** `locked_fields`: what the operator set, as `external_id` or `labels.NAME`. */
export type MonitorIdentifiers = Identifiers & { locked_fields: string[] }

export const noIdentifiers: MonitorIdentifiers = { external_id: null, labels: {}, locked_fields: [] }

/** `inherited`: the labels that the operator gave the customer. */
export type Editor = { is: 'operator' } | { is: 'customer'; inherited: Labels }
export type Refusal = { field: string; reason: 'locked' | 'too_many' }

const labelField = (name: string): string => `labels.${name}`

/** An omitted field stays as it is, and so do the operator's labels that a customer omits. */
export function changeIdentifiers(
  before: MonitorIdentifiers,
  { external_id = before.external_id, labels = before.labels }: Partial<Identifiers>,
  editor: Editor,
): MonitorIdentifiers | { refused: Refusal } {
  const held = valuesOf(before)
  const given = valuesOf({ external_id, labels })
  const isChanged = (field: string) => held.get(field) !== given.get(field)
  const isLocked = (field: string) => before.locked_fields.includes(field)
  if (editor.is === 'operator') {
    const locked_fields = [...given.keys()].filter((field) => isLocked(field) || isChanged(field))
    return { external_id, labels, locked_fields: locked_fields.toSorted() }
  }
  const inherited = Object.keys(editor.inherited).map(labelField)
  const field = ['external_id', ...given.keys()].find(
    (one) => isChanged(one) && (isLocked(one) || inherited.includes(one)),
  )
  if (field !== undefined) return { refused: { field, reason: 'locked' } }
  const all = { ...labels, ...lockedLabels(before) }
  if (Object.keys(all).length > labelLimits.count) return { refused: { field: 'labels', reason: 'too_many' } }
  return { external_id, labels: all, locked_fields: before.locked_fields }
}

function valuesOf({ external_id, labels }: Identifiers): Map<string, string> {
  const values = new Map(Object.entries(labels).map(([name, value]) => [labelField(name), value]))
  return external_id === null ? values : values.set('external_id', external_id)
}

/** A monitor also has its customer's labels. Only those that the operator gave the monitor override them. */
export function labelsOf(monitor: MonitorIdentifiers & { customer_labels: Labels }): Labels {
  return { ...monitor.labels, ...monitor.customer_labels, ...lockedLabels(monitor) }
}

const lockedLabels = ({ labels, locked_fields }: MonitorIdentifiers): Labels =>
  Object.fromEntries(Object.entries(labels).filter(([name]) => locked_fields.includes(labelField(name))))

/** Picks them from a row that has other fields too. */
export const identifiersOf = ({ external_id, labels, locked_fields }: MonitorIdentifiers) => ({
  external_id,
  labels,
  locked_fields,
})
