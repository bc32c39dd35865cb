import { Type } from 'typebox'
import { nameSchemas } from '../../../contract/names.ts'
import { at, field, oneOf, orNull, Text, Time, Truth } from '../../../contract/schemas.ts'
import { holds, registrationStates } from '../core/registration.ts'

export const DomainRegistration = Type.Object({
  name: field(Text, 'The registered domain, in its ASCII form', 'acme.example'),
  is_own: field(Truth, 'False for the domain of an MX host, or a shared one such as gmail.com', true),
  status: field(oneOf('bad', 'unknown', 'good'), '`bad`: a problem, which opens a warning', 'good'),
  state: field(oneOf(...registrationStates), 'What the last answer showed', 'registered'),
  expires_at: field(orNull(Time), 'When it expires; null if that is not known', '2030-03-14T04:00:00.000Z'),
  holds: Type.Array(oneOf(...holds), { description: 'Its statuses that keep it out of DNS', examples: [[]] }),
  detail: field(Text, 'What was observed', 'acme.example is registered until 14 Mar 2030.'),
  impact: field(orNull(Text), 'What that means for mail; null if there is no problem', null),
  fix: field(orNull(Text), 'What to do; null if there is no problem', null),
  failure: field(orNull(Text), 'Why the last look-up failed, such as `no_service`; null if it did not', null),
  checked_at: field(orNull(Time), 'When it was last looked up; null if never', at('10:02:18.100')),
  next_check_at: field(Time, 'When it is due again', at('14:02:18.100')),
})

nameSchemas({ DomainRegistration })
