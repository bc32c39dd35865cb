/** An item of background work keeps throwing. */
import { namedMax } from '../../../operations/failing-work.ts'
import { several } from '../../../text/numbers.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

export const workFailing = fault<InstallationEvidence>({
  title: 'Background work failing',
  advice: "The coordinator's log has the whole error. The work is tried again until it succeeds.",
  find: ({ failing_work }) =>
    failing_work.map(({ queue, item, name, error, place, count, about_ids }) => {
      const key = `${queue} ${item}`
      const others = count - place
      return place <= namedMax || others === 0
        ? {
            key,
            about_ids,
            name,
            text: `It keeps failing: ${error}`,
            brief: { forms: ['It keeps failing'], quote: error },
          }
        : {
            key,
            about_ids,
            name: `${name} and ${several(others, 'other')}`,
            text: `They keep failing, the first with: ${error}`,
            brief: { forms: ['They keep failing'], quote: error },
          }
    }),
})
