import { type Static, Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { CustomerId, Etag, field, Name, NewOwner, partial, query, SystemId } from '../schemas.ts'
import { monitorSettings, Preset } from './monitor-settings.ts'
import { Monitor } from './monitors.ts'

/** Shorter than a monitor's name, because default monitor names are derived from it. */
const nameLengthMax = 100
export const SystemName = Type.String({
  ...Name,
  maxLength: nameLengthMax,
  expects: `a name of 1 to ${nameLengthMax} characters on one line`,
  description:
    'The name of the mail system (a group of monitors). It appears at the start of their SMS alerts',
  examples: ['Acme mail'],
})

const { name, kind, target, mail_system_id: _, ...optional } = monitorSettings
const shared = partial({ ...optional, preset: Preset }).properties
const NewMember = query({
  name: Type.Optional(
    field(name, "The monitor's name. Default: the mail system's name plus the type", 'Acme mail IMAP'),
  ),
  kind,
  target,
  ...shared,
})
export const NewSystem = query({
  customer_id: NewOwner,
  name: SystemName,
  monitors: Type.Optional(
    Type.Array(NewMember, {
      maxItems: 20,
      description: 'The monitors to create with it. To add an existing monitor, set its `mail_system_id`',
    }),
  ),
  ...shared,
})
export type NewSystem = Static<typeof NewSystem>

export const MailSystem = Type.Object({
  id: SystemId,
  customer_id: CustomerId,
  name: SystemName,
  monitors: Type.Array(Monitor, { description: 'Its monitors, sorted by name' }),
  etag: Etag,
})

nameSchemas({ MailSystem, NewMailSystem: NewSystem, NewMailSystemMonitor: NewMember })
