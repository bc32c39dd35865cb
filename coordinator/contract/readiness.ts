import { Type } from 'typebox'
import { ContactId, field, Id, Int, oneOf, orNull, Text } from './schemas.ts'

const Status = oneOf('ok', 'warning', 'failing')

const Step = Type.Object({
  text: field(Text, 'What to do', 'Set the gateways and start the coordinator again.'),
  label: field(
    orNull(Text),
    'What `code` is: a command, a setting, a file; null: there is no code',
    'setting',
  ),
  code: field(
    orNull(Text),
    'What to paste; null: nothing',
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
    { description: 'The body for `POST /v1/sms-tests`' },
  ),
  unanswered_id: field(
    orNull(Text),
    'An earlier test SMS of which nobody has said whether it arrived; null: there is none',
    null,
  ),
})

export const Item = Type.Object({
  id: field(Text, 'Which item: `sms_gateways`, `references`, … There may be more one day', 'sms_gateways'),
  status: field(
    Status,
    '`failing`: an outage may end in silence. `warning`: it may if something else goes wrong as well',
    'failing',
  ),
  title: field(Text, 'What is checked', 'SMS gateways'),
  finding: field(Text, 'What was found', 'No gateway is set that reaches phones.'),
  consequence: field(
    orNull(Text),
    'What that means in an outage; null: nothing is wrong',
    'Pages are printed on the terminal, and nobody is woken.',
  ),
  steps: Type.Array(Step, { description: 'What to do about it, in order' }),
  concerns: Type.Object(
    {
      count: field(Int, 'How many', 1),
      first: Type.Array(Concerned, { description: 'The first few' }),
    },
    { description: 'Which monitors, probes, … are concerned' },
  ),
  testable: Type.Array(Testable, { description: 'What a test SMS could show' }),
})
export const Readiness = Type.Object({
  status: field(Status, 'The worst status of all items', 'failing'),
  items: Type.Array(Item, { description: 'One entry for each thing that must work in an outage' }),
})
