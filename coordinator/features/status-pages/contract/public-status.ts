/**
 * All the data that a status page may reveal, in any format. It shares no object with the API's schemas, so
 * that a field added there cannot leak here.
 */
import { type Static, Type } from 'typebox'
import { Num, oneOf, orNull, Text } from '../../../contract/schemas.ts'
import { statuses } from '../core/current.ts'
import { updateStates } from '../core/updates.ts'

const Status = oneOf(...statuses)
const Texts = Type.Array(Text)

const Day = Type.Object({ date: Text, uptime: orNull(Num), observed_s: Num, down_s: Num, unconfirmed_s: Num })

const Monitor = Type.Object({
  name: Text,
  status: Status,
  uptime: orNull(Num),
  uptime_max: orNull(Num),
  /** The time that the uptime is a share of, and the time that it leaves out. */
  observed_s: Num,
  maintenance_s: Num,
  unchecked_s: Num,
  /** The part of the downtime that was not confirmed. */
  unconfirmed_s: Num,
  days: Type.Array(Day),
  unconfirmed_dates: Texts,
})

const Incident = Type.Object({
  kind: oneOf('outage', 'notice'),
  title: Text,
  monitors: Texts,
  started_at: Text,
  ended_at: orNull(Text),
  /** It was closed at `ended_at`, and no recovery was seen. */
  closed: Type.Boolean(),
  /** Passed checks show that it cannot have been longer. */
  is_upper_bound: Type.Boolean(),
  updates: Type.Array(Type.Object({ at: Text, state: oneOf(...updateStates), text: Text })),
})

export const PublicStatus = Type.Object({
  title: Text,
  url: Text,
  operator: Type.Object({ name: orNull(Text), logo_url: orNull(Text) }),
  time_zone: Text,
  updated_at: Text,
  status: Status,
  monitors: Type.Array(Monitor),
  incidents: Type.Array(Incident),
  maintenance: Type.Array(
    Type.Object({ starts_at: Text, ends_at: Text, announced_at: Text, monitors: Texts }),
  ),
})

export type PublicStatus = Static<typeof PublicStatus>
export type PublicMonitor = Static<typeof Monitor>
export type PublicDay = Static<typeof Day>
export type PublicIncident = Static<typeof Incident>
