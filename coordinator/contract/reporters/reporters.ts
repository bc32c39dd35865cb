import { type Static, Type } from 'typebox'
import type { ServerState } from '../../../common/wire/server-report.ts'
import { nameSchemas } from '../names.ts'
import { at, CustomerId, field, Id, Name, orNull, query, Text, Time } from '../schemas.ts'

export const serverReportsPath = '/v1/server-reports'

export const ReporterId = field(Id, 'The reporter', '01a10b34-5e02-7c19-b6d4-2a7f90c3e851')
const name = field(Name, 'The name of the mail server, as shown in warnings', 'mx1')

export const NewReporter = query({
  name,
  customer_id: Type.Optional(
    field(
      Type.Union([CustomerId, Type.Null()]),
      "The owner. Without one, a reporter made with an operator's key belongs to the operator, and " +
        'explains the tests of all customers. A customer key implies its own customer',
      '01a10b1f-1afb-7650-a69e-0d37f2a74de4',
    ),
  ),
})

const shown = {
  id: ReporterId,
  customer_id: field(orNull(CustomerId), 'The owner; null for the operator'),
  name,
  created_at: field(Time, 'When it was created', '2026-10-05T08:14:00.879Z'),
  reported_at: field(orNull(Time), 'When it last reported; null if never', at('15:12:09.004')),
  state: Type.Unsafe<ServerState | null>({
    type: ['object', 'null'],
    additionalProperties: true,
    description: `Its last \`POST ${serverReportsPath}\`, without \`v\` and \`tests\`; null if none`,
    examples: [null],
  }),
}
export const Reporter = Type.Object(shown)
export type Reporter = Static<typeof Reporter>

const url = `https://mailscout.example${serverReportsPath}#msr_…`
export const CreatedReporter = Type.Object({
  ...shown,
  token: field(
    orNull(Text),
    'It can only post reports. Like `url` and `install_flag`, it is shown only once, and is null if the ' +
      'request is replayed with an Idempotency-Key',
    'msr_…',
  ),
  url: field(orNull(Text), 'Where to post, followed by the token', url),
  install_flag: field(orNull(Text), "What to add to the responder's install command", `--reporter '${url}'`),
})
export type CreatedReporter = Static<typeof CreatedReporter>

nameSchemas({ NewReporter, Reporter, CreatedReporter })
