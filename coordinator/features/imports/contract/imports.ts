import { type Static, Type } from 'typebox'
import { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { nameSchemas } from '../../../contract/names.ts'
import {
  field,
  Id,
  Int,
  LevelName,
  Name,
  oneOf,
  orNull,
  query,
  Text,
  Time,
} from '../../../contract/schemas.ts'
import { stacks } from '../../../core/monitors/discovery/stacks.ts'
import { columnNames } from '../core/columns.ts'
import { obstacleCodes } from '../core/obstacles.ts'
import { deliveryChoices, importStates, rowStates } from '../core/rows.ts'
import { headerRowsMax } from '../core/sheet.ts'

const Content = (expects: string, description: string, example: string) =>
  Type.Optional(Type.String({ verbatim: true, expects, description, examples: [example] }))

const csv = 'Customer,Domain\nAcme,acme.example'

export const NewImport = Type.With(
  query({
    csv: Content('the text of a table', 'The table as text: CSV, or cells copied from a spreadsheet', csv),
    file_base64: Content(
      'a file in base64',
      'Instead of `csv`: the bytes of an .xlsx workbook, or of a CSV file in UTF-8, UTF-16 or Windows-1252',
      btoa(csv),
    ),
  }),
  { examples: [{ csv }] },
)

const HeaderRow = Type.Integer({ minimum: 0, maximum: headerRowsMax })

export const LayoutQuery = query({
  sheet: Type.Optional(field(Name, 'The sheet to read. Default: the first visible one with known headings')),
  header_row: Type.Optional(
    field(HeaderRow, 'The row with the headings, or 0 for none. Default: guessed', 1),
  ),
  columns: Type.Optional(
    field(
      Text,
      `The field of each column from left to right, or nothing to ignore it: ${columnNames.join(', ')}. ` +
        'Default: guessed',
      'customer,,domain',
    ),
  ),
})

export const ImportQuery = query({
  ...LayoutQuery.properties,
  service_level: Type.Optional(
    field(LevelName, 'The service level of new customers whose row names none. Default: standard'),
  ),
  preset: Type.Optional(
    field(Preset, 'The preset of its delivery tests. Default: that of the service level'),
  ),
  delivery_test: Type.Optional(
    field(
      oneOf(...deliveryChoices),
      'What each domain gets, at the address scout@, unless its row names a delivery test. Default: none',
      'recommended',
    ),
  ),
})

const sentences = (description: string, ...example: string[]) =>
  Type.Array(Text, { description, examples: [example] })

export const ImportLayout = Type.Object({
  sheets: sentences('The visible sheets of a workbook that have cells', 'Customers'),
  sheet: field(orNull(Text), 'The sheet that is read; null for CSV', 'Customers'),
  header_row: field(HeaderRow, 'The row with the headings, or 0 for none', 1),
  columns: Type.Array(
    Type.Object({
      heading: field(Text, 'Its heading, or else its letter', 'Kunde'),
      examples: sentences('Its first values', 'Acme'),
      field: field(orNull(Text), 'What it is read as; null if it is ignored', 'customer'),
    }),
    { description: 'The columns from left to right' },
  ),
  problem: field(orNull(Text), 'Why an upload with these columns would be refused; otherwise null', null),
})
export type ImportLayout = Static<typeof ImportLayout>

const Row = Type.Object({
  number: field(Int, 'Its number in the spreadsheet, counting the header and empty rows', 2),
  customer: field(Text, 'The customer that it names', 'Acme'),
  customer_id: field(orNull(Id), 'The id of that customer; null until the row is imported', null),
  subject: field(Text, 'The domain, address or host that it names', 'acme.example'),
  mail_system: field(
    orNull(Text),
    'The mail system of its monitors; null until it is checked',
    'acme.example',
  ),
  stack: field(
    Type.Union([oneOf(...stacks), Type.Null()]),
    'Who manages its mail server, as in a discovery; null if that is not known',
    'microsoft365',
  ),
  recommended_test: field(
    Type.Union([oneOf('forward', 'roundtrip'), Type.Null()]),
    'The delivery test that suits its domain; null without a domain',
    'forward',
  ),
  state: field(
    oneOf(...rowStates),
    '`queued`, `discovering`, `checking`: its preview is being prepared. `ready`: it waits for the start',
    'ready',
  ),
  created: sentences('What it has created, or will create', 'customer Acme', 'monitor MX mx.acme.example'),
  details: Type.Array(
    Type.Object({
      type: field(Text, 'What it is, such as `customer`, `contact` or `monitor`', 'contact'),
      label: field(Text, 'An entry of `created`', 'contact Ann'),
      name: field(Text, 'Its name', 'Ann'),
      settings: field(Text, 'What is stored for it', 'SMS +61412345678'),
    }),
    { description: 'The settings of what it creates' },
  ),
  existing: sentences('What it names that exists already, or that an earlier row creates'),
  given_policy: sentences('The existing monitors without an escalation policy that get that of its contact'),
  duplicate_of: field(orNull(Int), 'The earlier row that it repeats; otherwise null', null),
  warnings: sentences('What to check, such as a phone number that cannot be used'),
  notes: sentences('How its new monitors could alert sooner or more surely'),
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
  preset: field(
    Preset,
    'The preset of its delivery tests. If none was given, a service level may name another',
  ),
  ignored_columns: sentences('The headings that were not recognized', 'Notes'),
  ignored_sheets: sentences('The other visible sheets of the workbook', 'Prices'),
  notes: sentences('If it will add the second customer: who will see that'),
  obstacles: Type.Array(
    Type.Object({
      code: field(oneOf(...obstacleCodes), 'The cause. More may be added', 'no_mail_account'),
      monitors: field(Int, 'How many of its monitors it affects', 60),
      text: field(Text, 'The problem and what to do about it', 'No probe can send test messages, so …'),
    }),
    { description: 'What would keep the new monitors from being tested, or from alerting', examples: [[]] },
  ),
  rows: Type.Array(Row, { description: 'The rows below the header, without empty ones' }),
  created_at: field(Time, 'When it was uploaded. It is deleted 7 days later', '2026-10-05T08:30:41.502Z'),
})
export type Import = Static<typeof Import>

nameSchemas({ NewImport, ImportLayout, ImportRow: Row, Import })
