import { type Static, Type } from 'typebox'
import { statuses } from '../../core/monitors/display-status.ts'
import { identifierFilters } from '../labels.ts'
import { nameSchemas } from '../names.ts'
import { field, Int, OwnedListQuery, oneOf, query, Search, Truth } from '../schemas.ts'
import { Customer } from './customers.ts'

const { id, name, external_id, time_zone, monitors } = Customer.properties

export const CustomerSummary = Type.Object({
  id,
  name,
  external_id,
  time_zone,
  monitors,
  suspended: field(Truth, 'Whether it is suspended', false),
  standing: field(
    Type.Union([oneOf(...statuses), Type.Null()]),
    'The status of its worst monitor. `paused` only if all are, and null if it has none',
    'up',
  ),
  open_incidents: field(Int, 'The number of open incidents', 0),
  open_warnings: field(Int, 'The number of open warnings', 1),
})
export type CustomerSummary = Static<typeof CustomerSummary>

export const CustomerSummariesQuery = query({
  ...OwnedListQuery.properties,
  search: Type.Optional(Search('Only customers whose name contains this, or whose `external_id` it is')),
  label: identifierFilters.label,
})

nameSchemas({ CustomerSummary })
