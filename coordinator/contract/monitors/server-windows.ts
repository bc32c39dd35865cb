import { type Static, Type } from 'typebox'
import { dayMs } from '../../../common/durations.ts'
import { onceDaysMax } from '../../core/monitors/maintenance.ts'
import { endTimeFields } from '../end-time.ts'
import { identifierFilters, Labels } from '../labels.ts'
import { nameSchemas } from '../names.ts'
import { field, Id, Int, Name, orNull, pagingQuery, query, Text, Time, Truth } from '../schemas.ts'
import { readPastedHost } from './pasted-host.ts'

export const serverWindowMsMax = onceDaysMax * dayMs

const Server = Type.String({
  maxLength: 253,
  pattern: '^([a-z0-9_-]+(\\.[a-z0-9_-]+)*|[0-9a-f]*:[0-9a-f.]*:[0-9a-f:.]*)$',
  expects: 'a host name or an IP address',
  examples: ['mx7.hoster.example'],
  read: (text: string) => readPastedHost(text).host,
})

export const NewServerWindow = Type.With(
  query({
    labels: Type.Optional(
      field(Labels, "Covers the monitors with all these labels, their own or their customer's"),
    ),
    server: Type.Optional(
      field(
        Server,
        'Covers the monitors whose host or preferred MX it is, or whose latest tests went to one of its ' +
          'addresses. With `labels`, a monitor must match both',
      ),
    ),
    name: Type.Optional(field(Name, 'What customers see. Default: Server maintenance', 'Kernel update')),
    ...endTimeFields(serverWindowMsMax),
  }),
  { examples: [{ labels: { server: 'mx7' }, duration_s: 1800 }] },
)
export type NewServerWindow = Static<typeof NewServerWindow>

export const ServerWindowExtension = Type.With(query(endTimeFields(serverWindowMsMax)), {
  examples: [{ duration_s: 1800 }],
})

export const ServerWindowsQuery = query({
  ...pagingQuery,
  active: Type.Optional(field(Truth, 'true: only open windows; false: only those that have ended')),
  label: field(identifierFilters.label, 'Only those opened with exactly these labels and this `server`'),
  server: Type.Optional(field(Server, 'Only those opened with exactly this server and this `label`')),
})

export const ServerWindow = Type.Object({
  id: field(Id, 'The id of the window', '01a1f867-e5a7-78e8-8bec-d7b03898d191'),
  name: field(Text, 'What customers see', 'Server maintenance'),
  labels: field(Type.Record(Text, Text), 'The labels that a monitor must have', { server: 'mx7' }),
  server: field(orNull(Text), 'The server that a monitor must use; null if any', null),
  addresses: field(Type.Array(Text), 'The IP addresses of `server` when the window was opened', []),
  starts_at: field(Time, 'When it was opened', '2026-11-29T02:00:00.000Z'),
  ends_at: field(Time, 'When it ends or has ended', '2026-11-29T02:30:00.000Z'),
  active: field(Truth, 'Whether it is open', true),
  monitors: field(Int, 'How many monitors it covers, or covered last', 1500),
  customers: field(Int, 'How many customers those belong to', 500),
})
export type ServerWindow = Static<typeof ServerWindow>

nameSchemas({ ServerWindow, NewServerWindow, ServerWindowExtension })
