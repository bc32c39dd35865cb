import { Type } from 'typebox'
import { nameSchemas } from '../../../contract/names.ts'
import { field, orNull, query, Text } from '../../../contract/schemas.ts'
import { MonthlyReportQuery } from './monthly-reports.ts'

export const NewReportPreview = query({ month: MonthlyReportQuery.properties.month })

export const ReportPreview = Type.Object({
  address: field(Text, 'Where it was sent', 'ann@provider.example'),
  outcome: field(
    Text,
    '`accepted`; `unavailable` or `refused`: not accepted; `unknown`: there was no clear response in time, ' +
      'or the request was repeated with its Idempotency-Key',
    'accepted',
  ),
  response: field(orNull(Text), "The mail server's response, or what went wrong", '250 2.0.0 Ok: queued'),
})

nameSchemas({ NewReportPreview, ReportPreview })
