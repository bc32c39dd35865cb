import { Type } from 'typebox'
import { readers } from '../../core/incidents/account/facts.ts'
import { TimeZone } from '../access/customers.ts'
import { nameSchemas } from '../names.ts'
import { field, IncidentId, oneOf, query, Text } from '../schemas.ts'

const Reader = oneOf(...readers)

export const AccountQuery = query({
  for: Type.Optional(
    field(
      Reader,
      "With `customer`, an operator gets the version to forward. A customer's key gets no other",
      'customer',
    ),
  ),
  time_zone: Type.Optional(field(TimeZone, "The zone of its times. Default: the customer's")),
})

const title = 'Incident K7QX: Acme'
const paragraph =
  'E-mail for acme.example was down on 23 Nov 2026, for at least 12 min 40 s and at most 14 min.'

export const IncidentAccount = Type.Object({
  incident_id: IncidentId,
  for: field(
    Reader,
    "Whose version it is. The operator's also names the team and other customers",
    'customer',
  ),
  title: field(Text, 'The code and the name of the monitor', title),
  paragraphs: field(Type.Array(Text), 'What failed and when; the cause and who saw it; who was alerted', [
    paragraph,
  ]),
  text: field(Text, 'The title and the paragraphs as plain text', `${title}\n\n${paragraph}`),
})

nameSchemas({ IncidentAccount })
