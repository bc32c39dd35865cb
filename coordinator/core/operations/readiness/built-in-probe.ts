/** The probe of `mailscout serve`. Under other commands the list has no such item. */

import { stoppedProblem } from '../../fleet/probe-problems/link.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

const statusTexts = {
  starting: 'It is starting.',
  running: 'It is running.',
  retired: 'It was retired and is not started again. Only other probes run tests.',
  elsewhere: 'Another Mailscout process on this database runs it.',
}

export function builtInProbe({ built_in: status }: ReadinessFacts): ReadinessItem | null {
  if (status === null) return null
  if (status.state !== 'failed') return item('built_in_probe', 'ok', statusTexts[status.state])
  const { text, consequence, remedy } = stoppedProblem(status)
  return item('built_in_probe', 'failing', text, { consequence, steps: [step(remedy)] })
}
