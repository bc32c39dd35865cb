import { type Static, Type } from 'typebox'
import { statuses } from '../../core/monitors/display-status.ts'
import { nameSchemas } from '../names.ts'
import { DomainName, field, OwnedListQuery, oneOf, query, Search, Text, Truth } from '../schemas.ts'
import { Domain } from './domains.ts'

export const DomainSummary = Type.Object({
  ...Domain.properties,
  standing: field(oneOf(...statuses), 'The status of its worst monitor. `paused` only if all are', 'up'),
  failing_regions: field(Type.Array(Text), 'The `failing_regions` of its monitors that are not up', []),
  has_problem: field(
    Truth,
    'A monitor fails, `status` is `bad` or `suspected`, or it is `lacking` something',
    false,
  ),
  pass_rate: field(
    Type.Union([Type.Number(), Type.Null()]),
    'The share of its own mail that passed DMARC, in the 30 days up to its latest report; null without any',
    0.998,
  ),
})
export type DomainSummary = Static<typeof DomainSummary>

export const DomainSummariesQuery = query({
  ...OwnedListQuery.properties,
  search: Type.Optional(Search('Show those with all of these words in their name')),
  name: Type.Optional(DomainName('Only the domain with this name')),
  problem: Type.Optional(field(Truth, 'Only those with this value of `has_problem`')),
})

nameSchemas({ DomainSummary })
