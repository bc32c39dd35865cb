import { type Static, Type } from 'typebox'
import { importStates, rowStates } from '../../core/imports/rows.ts'
import { Preset } from '../monitors/monitor-settings.ts'
import { field, Id, Int, LevelName, oneOf, orNull, query, Text, Time } from '../schemas.ts'

const Content = (expects: string, description: string, example: string) =>
  Type.Optional(Type.String({ verbatim: true, expects, description, examples: [example] }))

const csv = 'Customer,Domain\nAcme,acme.example'

export const NewImport = Type.With(
  query({
    csv: Content('the text of a table', 'The table as text: CSV, or cells copied from a spreadsheet', csv),
    csv_base64: Content(
      'a file in base64',
      'Instead of `csv`: the bytes of a CSV file in UTF-8, UTF-16 or Windows-1252',
      'Q3VzdG9tZXIsRG9tYWluCkFjbWUsYWNtZS5leGFtcGxl',
    ),
  }),
  { examples: [{ csv }] },
)

export const ImportQuery = query({
  service_level: Type.Optional(
    field(LevelName, 'The service level of new customers whose row names none. Default: standard'),
  ),
  preset: Type.Optional(field(Preset, 'The preset of its round trips. Default: classic')),
})

const sentences = (description: string, ...example: string[]) =>
  Type.Array(Text, { description, examples: [example] })

const Row = Type.Object({
  number: field(Int, 'Its number in the spreadsheet, counting the header and empty rows', 2),
  customer: field(Text, 'The customer that it names', 'Acme'),
  subject: field(Text, 'The domain, address or host that it names', 'acme.example'),
  state: field(
    oneOf(...rowStates),
    '`queued`, `discovering`, `checking`: its preview is being prepared. `ready`: it waits for the start',
    'ready',
  ),
  created: sentences('What it has created, or will create', 'customer Acme', 'monitor MX mx.acme.example'),
  existing: sentences('What it names that exists already'),
  left_out: sentences('What it does not create, and why'),
  error: field(orNull(Text), 'Why it failed; otherwise null', null),
})

export const Import = Type.Object({
  id: field(Id, 'The id of the import', '01a10b2f-77d0-7e11-9a3c-5d2f8c41b0e7'),
  state: field(
    oneOf(...importStates),
    'Read it again while it is `preparing` or `importing`. `ready`: the preview is complete',
    'ready',
  ),
  service_level: field(LevelName, 'The service level of new customers whose row names none'),
  preset: field(Preset, 'The preset of its round trips'),
  ignored_columns: sentences('The headings that were not recognized', 'Notes'),
  rows: Type.Array(Row, { description: 'The rows below the header, without empty ones' }),
  created_at: field(Time, 'When it was uploaded. It is deleted 7 days later', '2026-10-05T08:30:41.502Z'),
})
export type Import = Static<typeof Import>
