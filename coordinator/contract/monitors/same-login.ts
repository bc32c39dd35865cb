import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { field, MonitorId, orNull, Text, Truth } from '../schemas.ts'

export const sameLoginsMax = 100

const SameLogin = Type.Object({
  id: MonitorId,
  name: field(Text, 'The name of the monitor', 'Submission smtp.acme.example'),
  host: field(
    orNull(Text),
    'The server that it logs in to; null for the MX of its address',
    'smtp.acme.example',
  ),
  recommended: field(
    Truth,
    'It is probably the same account, and protects the password as well. Otherwise it may be another ' +
      'account that was given the same password',
    true,
  ),
})

export const SameLogins = Type.Object({
  data: Type.Array(SameLogin, { description: `Up to ${sameLoginsMax} monitors` }),
})

nameSchemas({ SameLogin, SameLogins })
