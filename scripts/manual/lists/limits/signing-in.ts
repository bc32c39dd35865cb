/** How often a password may be tried. */
import { checkLimits, requestRate } from '../../../../coordinator/api/access/passwords/checker.ts'
import { attemptLimits } from '../../../../coordinator/core/access/passwords.ts'
import { blocks } from '../../markdown.ts'
import { rateTable } from './tables.ts'

const attempts: Record<keyof typeof attemptLimits, string> = {
  client: 'from one client for one e-mail address, successful or not',
  address: 'from all unknown browsers for one e-mail address, successful or not',
  browser: 'failures of known browsers, which are then treated as unknown',
  code: 'wrong codes from unknown browsers',
  session: 'wrong passwords under **Your account**, per session',
}

export function render(): string {
  const kinds = Object.keys(attemptLimits) as (keyof typeof attemptLimits)[]
  return blocks(
    rateTable('attempts', [
      ...kinds.map((kind) => [attempts[kind], attemptLimits[kind]] as const),
      ['from one client, per coordinator', requestRate],
    ]),
    `A coordinator checks one password at a time, and up to ${checkLimits.waitingPerKeyMax} attempts can ` +
      "wait. Each customer's known browsers have a queue of their own, so strangers cannot lock them out.",
  )
}
