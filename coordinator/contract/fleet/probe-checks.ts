import { type Static, Type } from 'typebox'
import { setupStatuses } from '../../core/fleet/probe-checks/checks.ts'
import { nameSchemas } from '../names.ts'
import { at, field, oneOf, orNull, Text, Time, Truth } from '../schemas.ts'

const ProbeCheck = Type.Object({
  check: field(
    Text,
    'What was checked: `enrollment`, `link`, `doctor`, `disk`, `clock`, `coordinator`, `resolver`, ' +
      '`port_25`, `mail`, `relay`, `dns_records`, `inbox`, `same_location` or `shared_network`. More ' +
      'may be added',
    'inbox',
  ),
  status: field(
    oneOf('ok', 'note', 'fault'),
    'The outcome. A `fault` keeps the probe from being ready',
    'ok',
  ),
  text: field(Text, 'What was found', 'Virginia reaches its inbox rt@eu.probe.example.'),
  remedy: field(orNull(Text), 'What to do; null if nothing', null),
})

export const ProbeChecks = Type.Object({
  status: field(
    oneOf(...setupStatuses),
    '`waiting`: it has not enrolled. `not_ready`: a check fails. `unchecked`: the doctor has not seen ' +
      'it as it is now. `service_checks_only`: it is ready, but has no way to send test messages',
    'ready',
  ),
  next: Type.Union([ProbeCheck, Type.Null()], { description: 'The check to act on first; null if none' }),
  checks: Type.Array(ProbeCheck, { description: 'All checks: faults, then notes, then those that passed' }),
  running: field(Truth, 'Whether the doctor is running. It ends within 50 seconds', false),
  due: field(Truth, 'Whether the doctor can run, and has not since the probe connected or changed', false),
  checked_at: field(orNull(Time), 'When the doctor was last started; null if never', at('16:12:30.201')),
  recommended_mail: field(
    Type.Union([field(oneOf('inbox', 'relay'), 'Its own inbox, or a mail account', 'inbox'), Type.Null()]),
    'How it should send test messages; null while its port 25 is untested',
    'inbox',
  ),
  submission_blocked: field(
    Truth,
    'Whether 465 and 587 are blocked besides 25. It then needs an SMTP server on another port, such as 2525',
    false,
  ),
  suggested_domain: field(
    orNull(Text),
    'A free domain for its own inbox, below one of the `return_domains`; null if there is none',
    'eu.probe.example',
  ),
})
export type ProbeChecks = Static<typeof ProbeChecks>

nameSchemas({ ProbeChecks, ProbeCheck })
