/** What another system, such as billing, attaches to customers and monitors to find them again. */
import { Type } from 'typebox'
import {
  type Labels as LabelValues,
  labelLimits,
  labelNamePattern,
  readLabelFilter,
} from '../core/access/labels.ts'
import { field, orNull, Text } from './schemas.ts'

const printable = '^[^\\p{Cc}\\p{Cs}]+$'

export const ExternalId = Type.String({
  minLength: 1,
  maxLength: 200,
  pattern: printable,
  expects: 'an id of 1 to 200 characters',
  description: 'Its id in another system, such as billing. Case matters',
  examples: ['C-1042'],
})

const LabelValue = Type.String({
  minLength: 1,
  maxLength: labelLimits.valueLength,
  pattern: printable,
  expects: `a text of 1 to ${labelLimits.valueLength} characters`,
  examples: ['mx7'],
})

/** Names that differ only in case stay as typed, so that they are rejected and not merged. */
function withLowerCaseNames(labels: Record<string, unknown>): object {
  const entries = Object.entries(labels).map(([name, value]) => [name.trim().toLowerCase(), value])
  const lowered = Object.fromEntries(entries)
  return Object.keys(lowered).length === entries.length ? lowered : labels
}

const labelMap = {
  type: 'object',
  maxProperties: labelLimits.count,
  propertyNames: { pattern: `^${labelNamePattern}$` },
  expects:
    `up to ${labelLimits.count} labels, each with a name of its own of up to ${labelLimits.nameLength} ` +
    'letters, digits and . _ / -',
  examples: [{ server: 'mx7' }],
  read: withLowerCaseNames,
}

export const Labels = Type.Unsafe<LabelValues>({
  ...labelMap,
  additionalProperties: LabelValue,
  description: 'Names and values by which lists and maintenance select it',
})

/** For responses. */
export const shownIdentifiers = {
  external_id: field(orNull(Text), 'Its id in another system, such as billing; null if it has none', null),
  labels: field(Type.Record(Text, Text), 'Its own labels', { server: 'mx7' }),
}

/** For the query of a list. */
export const identifierFilters = {
  external_id: Type.Optional(field(ExternalId, 'Only those with this `external_id`')),
  label: Type.Optional(
    Type.Refine(
      Type.String({
        maxLength: 1000,
        expects: 'NAME=VALUE, or several with commas between them',
        description:
          'Only those with all these labels, such as `server=mx7,plan=gold`. A monitor also has the labels ' +
          'of its customer, unless it has one of the same name',
        examples: ['server=mx7'],
      }),
      (text) => readLabelFilter(text) !== undefined,
    ),
  ),
}
