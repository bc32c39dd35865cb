import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { ContactId, field, Id, Int, oneOf, orNull, Text, Truth } from '../schemas.ts'

const Status = oneOf('ok', 'warning', 'failing')

const Step = Type.Object({
  text: field(Text, 'What to do', 'Set the gateways and start the coordinator again.'),
  label: field(
    orNull(Text),
    'What `code` is: a command, a setting or a file; null if there is no code',
    'setting',
  ),
  code: field(
    orNull(Text),
    'Text to copy and paste; null if there is none',
    'MAILSCOUT_SMS_GATEWAYS=[{"kind":"twilio","account":"AC…","secret":"…"}]',
  ),
})

const Concerned = Type.Object({
  kind: field(Text, '`monitor`, `probe`, `policy`, `contact` or `customer`', 'monitor'),
  id: field(Id, 'Its id', '01a10b30-11b7-78d0-9738-f7d93d9c1724'),
  name: field(Text, 'Its name', 'Acme'),
})

export const Testable = Type.Object({
  name: field(Text, 'What would be tested', 'Ann Lee'),
  request: Type.Object(
    {
      contact_id: Type.Optional(ContactId),
      address: Type.Optional(field(Text, 'The phone number', '+61412345678')),
      gateway: Type.Optional(field(Text, 'The name of the gateway', 'twilio')),
    },
    { description: 'The request body for `POST /v1/sms-tests`' },
  ),
  unanswered_id: field(
    orNull(Text),
    'The id of an earlier test SMS whose receipt has not been reported yet; null if there is none',
    null,
  ),
})

export const Item = Type.Object({
  id: field(Text, 'The check: `sms_gateways`, `references`, … More may be added', 'sms_gateways'),
  status: field(
    Status,
    '`failing`: an outage may not trigger an alert. `warning`: an alert may be missed if something else ' +
      'also fails',
    'failing',
  ),
  suggestion: field(Truth, 'True if the status is `ok`, but the steps would improve the set-up', false),
  title: field(Text, 'What is checked', 'SMS gateways'),
  finding: field(Text, 'What was found', 'No gateway is set that reaches phones.'),
  consequence: field(
    orNull(Text),
    'The impact during an outage; null if there is no problem',
    'Pages are printed on the terminal, and nobody is woken.',
  ),
  steps: Type.Array(Step, { description: 'The steps to fix it, in order' }),
  concerns: Type.Object(
    {
      count: field(Int, 'How many are affected', 1),
      first: Type.Array(Concerned, { description: 'The first few of them' }),
    },
    { description: 'The affected monitors, probes or other resources' },
  ),
  testable: Type.Array(Testable, { description: 'The phones and gateways that a test SMS can verify' }),
})
export const Readiness = Type.Object({
  status: field(Status, 'The worst status of all items', 'failing'),
  items: Type.Array(Item, { description: 'One check for each thing that alerting depends on' }),
})

nameSchemas({ Readiness, ReadinessItem: Item, ReadinessStep: Step })
