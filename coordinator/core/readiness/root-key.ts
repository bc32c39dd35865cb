/** What is left to do after the root key was replaced. */
import { responderUpdateCommands } from '../warnings/kinds/monitor/responder-outdated.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, some, step } from './item.ts'
import { concerning, names } from './probes.ts'

export function newRootKey(facts: ReadinessFacts): ReadinessItem | null {
  const { probes, outdated_responders, public_url, root_key } = facts
  const title = 'New root key'
  const waiting = probes.filter(({ needs_new_token }) => needs_new_token)
  // Probes come first, because without them an updated responder gets no test.
  if (waiting.length > 0)
    return item('root_key', title, 'warning', `Probes that need a new token: ${names(waiting)}.`, {
      consequence: 'Until they have one, their results do not arrive.',
      steps: [
        step(
          'Restart each with the MAILSCOUT_ENROLMENT_TOKEN that "mailscout replace-root-key" printed. ' +
            "If that is lost, click Re-enroll on the probe's page.",
        ),
      ],
      concerns: concerning(waiting),
    })
  const { count, first } = outdated_responders
  if (count === 0) return null
  const monitors = some(
    first.map(({ name }) => name),
    count,
  )
  return item('root_key', title, 'warning', `No reply under the new key yet: ${monitors}.`, {
    consequence: 'These round trips send no alerts, and their responders may still trust the old key.',
    steps: [
      step(
        'Run this as root on their mail servers:',
        'Command',
        responderUpdateCommands(public_url, root_key).join(' &&\n  '),
      ),
    ],
    concerns: { count, first: first.map(({ id, name }) => ({ kind: 'monitor', id, name })) },
  })
}
