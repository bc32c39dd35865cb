/** What is left to do after the root key was replaced. */
import { replaceKeyOptions, runInstaller } from '../../monitors/responder-commands.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, some, step } from './item.ts'
import { itemOfProblems, problemsFor } from './probe-problems.ts'

export function newRootKey(facts: ReadinessFacts): ReadinessItem | null {
  const { outdated_responders, public_url, root_key } = facts
  const waiting = problemsFor('root_key', facts)
  // Probes come first, because without them an updated responder gets no test.
  if (waiting.length > 0) return itemOfProblems('root_key', waiting, facts)
  const { count, first } = outdated_responders
  if (count === 0) return null
  const monitors = some(
    first.map(({ name }) => name),
    count,
  )
  return item('root_key', 'warning', `No reply under the new key yet: ${monitors}.`, {
    consequence: 'These round trips send no alerts, and their responders may still trust the old key.',
    steps: [
      step(
        'Run this as root on their mail servers:',
        'Command',
        `${runInstaller(public_url, facts.responder_checksums)} ${replaceKeyOptions(root_key)}`,
      ),
    ],
    concerns: { count, first: first.map(({ id, name }) => ({ kind: 'monitor', id, name })) },
  })
}
