/** The probes cannot read the forward mailbox, or their control messages do not reach it. */
import type { ProbeFact } from '../../../fleet/probe-fact.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

/** The connected probes that use the mailbox. */
export const readersOf = (probes: readonly ProbeFact[]): ProbeFact[] =>
  probes.filter(
    ({ state, forward_mailbox_problem }) => state === 'connected' && forward_mailbox_problem !== undefined,
  )

/** One text for all probes, because the cause is usually the same. */
export function forwardMailboxProblem(probes: readonly ProbeFact[]): string | null {
  const readers = readersOf(probes)
  const failing = readers.filter(({ forward_mailbox_problem }) => forward_mailbox_problem !== null)
  const [first] = failing
  if (first === undefined) return null
  const others = failing.length > 1 ? ` and ${failing.length - 1} more` : ''
  const where = failing.length === readers.length ? '' : ` (at ${first.name}${others})`
  return `${first.forward_mailbox_problem}${where}`
}

export const forwardMailboxFailing = fault<InstallationEvidence>({
  title: 'Forward mailbox',
  advice:
    'Check its login, its quota, and that it takes mail for name+anything@ from the probes. Until then, ' +
    'missing forwards do not count.',
  find({ probes }) {
    const text = forwardMailboxProblem(probes)
    return text === null ? [] : [{ name: 'Forward mailbox', text }]
  },
})
