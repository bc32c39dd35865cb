import { type Static, Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { field, Id, oneOf, orNull, query, Search, Text, Time } from '../schemas.ts'

/** In the order in which they are listed. */
export const resultTypes = ['incident', 'domain', 'customer', 'monitor', 'probe', 'contact'] as const
export const resultsPerTypeMax = 5

export const SearchQuery = query({
  q: Type.Optional(Search('Words that must all be found, or an `external_id`, or the code of an incident')),
})

const SearchResult = Type.Object({
  type: field(
    oneOf(...resultTypes),
    'What was found. `domain` includes mail systems. More may be added',
    'domain',
  ),
  id: field(Id, 'Its id', '01a10b30-11b9-7c52-8e07-3c9a41d6f2b8'),
  name: field(Text, 'Its name, or the code of an incident', 'acme.example'),
  detail: field(
    orNull(Text),
    'The address, domain, host, id or monitor by which it was found, or the region of a probe',
    null,
  ),
  customer_id: field(
    Id,
    "Its customer. For a probe, the operator's team",
    '01a10b2e-5d41-7c0a-9b1e-4f2a6c8d0e11',
  ),
  customer_name: field(Text, 'The name of that customer', 'Acme'),
  customer_since: field(Time, 'When that customer was created', '2026-10-05T08:12:30.331Z'),
  customer_time_zone: field(Text, 'Its time zone', 'Australia/Sydney'),
})
export type SearchResult = Static<typeof SearchResult>

export const SearchResults = Type.Object({
  data: Type.Array(SearchResult, { description: `Up to ${resultsPerTypeMax} of each type, the best first` }),
  more: Type.Array(oneOf(...resultTypes), {
    description: 'The types that have further matches',
    examples: [[]],
  }),
})
export type SearchResults = Static<typeof SearchResults>

nameSchemas({ SearchResult, SearchResults })
