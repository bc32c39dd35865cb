import { type Static, Type } from 'typebox'
import { drainMsMax } from '../../core/fleet/drain.ts'
import { endTimeFields } from '../end-time.ts'
import { nameSchemas } from '../names.ts'
import { CustomerId, field, Int, listOf, MonitorId, query, Text } from '../schemas.ts'
import { Probe } from './probes.ts'

export const DrainRequest = Type.With(query(endTimeFields(drainMsMax)), { examples: [{ duration_s: 3600 }] })

const MonitorWithoutQuorum = Type.Object({
  id: MonitorId,
  customer_id: CustomerId,
  name: field(Text, 'The name of the monitor', 'Acme mail'),
  quorum: field(Int, 'How many independent locations must confirm an outage', 2),
  locations: field(
    Int,
    'How many are left while the drained probes are offline. With 0, it is not tested',
    1,
  ),
})

export const Drain = Type.Object({
  probe: field(Probe, 'The probe'),
  moving: field(
    Int,
    'How many monitors have yet to move to other probes. Stop the probe once this is 0',
    120,
  ),
  untested: field(
    Int,
    'How many of `moving` have yet to pass a test from their next location. If that fails, they stay',
    118,
  ),
  staying: field(Int, 'How many monitors it keeps, because no other independent location can take them', 4),
  failing_elsewhere: field(
    Int,
    'How many of `staying` stay because their tests from other probes fail. They are tried again',
    1,
  ),
  lowering_quorum: field(
    Int,
    'How many monitors have yet to get a lower quorum, because too few of their locations are left. ' +
      'It rises again when the drain ends. Retiring the probe has the same effect',
    0,
  ),
  losing_quorum: Type.Object(
    { count: field(Int, 'How many there are on all pages', 1), ...listOf(MonitorWithoutQuorum).properties },
    {
      description:
        'The monitors of this and other drained probes that have fewer independent locations than their ' +
        'quorum while those are offline, because it is set or no location is left. They then report an ' +
        'outage as MAYBE DOWN, or not at all',
    },
  ),
})
export type Drain = Static<typeof Drain>

nameSchemas({ Drain, NewDrain: DrainRequest, MonitorWithoutQuorum })
