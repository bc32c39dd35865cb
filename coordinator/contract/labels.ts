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
  propertyNames: {
    pattern: `^${labelNamePattern}$`,
    expects: `named once, with up to ${labelLimits.nameLength} letters, digits and . _ / -`,
  },
  expects: `an object with up to ${labelLimits.count} labels`,
  examples: [{ server: 'mx7' }],
  read: withLowerCaseNames,
}

export const Labels = Type.Unsafe<LabelValues>({
  ...labelMap,
  additionalProperties: LabelValue,
  description: 'Names and values by which lists and maintenance select it',
})

export const LabelChanges = Type.Unsafe<Record<string, string | null>>({
  ...labelMap,
  additionalProperties: Type.Union([LabelValue, Type.Null()]),
  description: 'The labels to set. Null removes one, and omitted ones stay',
})

/** For requests and responses. */
export const externalIdField = (description: string) =>
  field(Type.Union([ExternalId, Type.Null()]), description, null)

/** Of a contact or an escalation policy. */
export const OnboardingId = externalIdField('The id by which onboarding finds it. Only the operator sets it')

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
          'of its customer, unless the operator gave it one of the same name',
        examples: ['server=mx7'],
      }),
      (text) => readLabelFilter(text) !== undefined,
    ),
  ),
}
