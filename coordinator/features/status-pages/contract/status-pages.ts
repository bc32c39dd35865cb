/** The schemas for managing status pages and their updates. For what visitors see, see public-status.ts. */
import { Type } from 'typebox'
import { readServer } from '../../../../common/typed.ts'
import { nameSchemas } from '../../../contract/names.ts'
import {
  at,
  CustomerId,
  Etag,
  field,
  Id,
  IncidentId,
  MonitorId,
  Name,
  NewOwner,
  OwnedListQuery,
  oneOf,
  orNull,
  partial,
  query,
  Text,
  Time,
  Truth,
} from '../../../contract/schemas.ts'
import { fileNames } from '../core/address.ts'
import { updateStates } from '../core/updates.ts'

const PageId = field(Id, 'The status page', '01a10c02-7e11-7b52-9c0d-3f8a51d6e274')

/** It has no underscore, so it cannot be mistaken for a token. */
const Slug = Type.String({
  pattern: '^[a-z0-9][a-z0-9-]{0,62}$',
  expects: 'up to 63 letters, digits and hyphens',
  examples: ['acme'],
  read: (slug: string) => slug.toLowerCase(),
})

const Host = Type.String({
  maxLength: 253,
  pattern: '^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$',
  expects: 'a host name without a port or path',
  examples: ['status.acme.example'],
  read: (text: string) => {
    const { host, port } = readServer(text.replace(/^https?:\/\/([^/]*)\/?$/i, '$1'))
    return port === undefined ? host.toLowerCase() : text
  },
})

const title = field(Name, 'The heading of the page', 'Acme e-mail')
export const shownMonitorsMax = 50
const shownMonitor = {
  monitor_id: MonitorId,
  name: field(Name, 'The name that visitors see', 'Incoming mail'),
}
const monitors = Type.Array(query(shownMonitor), {
  minItems: 1,
  maxItems: shownMonitorsMax,
  description: "The customer's monitors that the page shows, in this order",
})
const optional = {
  published: field(Truth, 'Whether visitors can open the page. A new page is not published', true),
  slug: field(
    Type.Union([Slug, Type.Null()]),
    'Makes the page public at /status/SLUG/; null: it is behind an unguessable link',
    'acme',
  ),
  host: field(
    Type.Union([Host, Type.Null()]),
    'A host name that serves this page and nothing else. Only an operator can change it',
    'status.acme.example',
  ),
}

export const NewStatusPage = query({
  customer_id: NewOwner,
  title,
  monitors,
  ...partial(optional).properties,
})
export const StatusPageChange = partial({ title, monitors, ...optional })

const url = 'https://status.acme.example/'
export const StatusPage = Type.Object({
  id: PageId,
  customer_id: CustomerId,
  title,
  monitors: Type.Array(Type.Object(shownMonitor), {
    description: 'The monitors that the page shows, in this order. Deleted monitors are left out',
  }),
  ...optional,
  url: field(Text, 'The address of the page. Like the next three, it answers only while published', url),
  feed_url: field(Text, 'The address of its Atom feed', url + fileNames.feed),
  json_url: field(Text, 'The address of its content as JSON', url + fileNames.json),
  badge_url: field(Text, 'The address of its SVG badge', url + fileNames.badge),
  created_at: field(Time, 'When it was created', '2026-11-20T10:02:00.999Z'),
  etag: Etag,
})

export const updateLengthMax = 1000

const state = field(oneOf(...updateStates), 'How things stand. `resolved` ends a notice', 'identified')
const text = Type.String({
  maxLength: updateLengthMax,
  pattern: '^(?!\\s*$)[\\P{Cc}\\t\\r\\n]+$',
  verbatim: true,
  expects: `plain text of 1 to ${updateLengthMax} characters`,
  description: 'What visitors read: plain text, in which line breaks are kept',
  examples: ['A disk of the mail server is full. No messages are lost.'],
})

export const NewStatusUpdate = Type.With(
  query({
    status_page_id: PageId,
    incident_id: Type.Optional(field(IncidentId, 'The incident it is about, of a monitor on the page')),
    title: Type.Optional(
      field(
        Name,
        'Instead of `incident_id`: starts a notice, or continues the open notice with this title',
        'Webmail is slow',
      ),
    ),
    state,
    text,
  }),
  {
    examples: [
      {
        status_page_id: '01a10c02-7e11-7b52-9c0d-3f8a51d6e274',
        title: 'Webmail is slow',
        state: 'investigating',
        text: 'We are looking into it.',
      },
    ],
  },
)
export const StatusUpdateChange = partial({ state, text })

export const StatusUpdate = Type.Object({
  id: field(Id, 'The id of the update', '01a20921-4b6d-7e03-a1c8-92d07f3b5e46'),
  customer_id: CustomerId,
  status_page_id: PageId,
  incident_id: field(orNull(IncidentId), 'The incident it is about; null in a notice'),
  title: field(orNull(Text), 'The title of its notice; null if it is about an incident', null),
  state,
  text,
  created_at: field(Time, 'When it was posted', at('15:52:10.000')),
  etag: Etag,
})

export const StatusUpdateQuery = query({
  ...OwnedListQuery.properties,
  status_page_id: Type.Optional(field(PageId, 'Only the updates on this page')),
  incident_id: Type.Optional(field(IncidentId, 'Only the updates about this incident')),
})

nameSchemas({
  StatusPage,
  NewStatusPage,
  StatusPageChange,
  StatusUpdate,
  NewStatusUpdate,
  StatusUpdateChange,
})
