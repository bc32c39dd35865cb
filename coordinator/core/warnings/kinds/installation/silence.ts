/** The safety net has found monitors that have stopped passing, and nobody has been told. */
import type { Brief } from '../../../notifications/brief.ts'
import { several } from '../../../text/numbers.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

/** The text says for how long and why, which no other message has told anybody. */
const briefOf = (text: string): Brief => ({
  forms: [text, 'No alert although tests stopped passing'],
  notes: ['Look at the monitor now'],
})

export const silentMonitors = fault<InstallationEvidence>({
  title: 'Outage not reported',
  advice:
    'Look at the monitor now, and tell its owner. Unless its messages cannot be delivered or it was ' +
    "unconfirmed already, this is a bug in Mailscout: please report it with the incident's log.",
  // The safety net has done the waiting.
  opensAfterMs: 0,
  find: ({ silent_monitors }) =>
    silent_monitors.map(({ found_ms, count, text, customer_id, customer_name, monitor_name }) => ({
      key: String(found_ms),
      name: `${customer_name}: ${monitor_name}${count > 1 ? ` and ${several(count - 1, 'other')}` : ''}`,
      about_ids: [customer_id],
      text,
      brief: briefOf(text),
    })),
})
