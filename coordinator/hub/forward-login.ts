import { testsForwards } from '../store/monitors/forwards.ts'
import type { HubContext } from './context.ts'

/** The forward mailbox's login, if its secret is among `asked` and this probe tests a forward. */
export async function forwardLoginFor(
  { database, settings }: HubContext,
  probeId: string,
  asked: readonly string[],
) {
  const { forwardMailbox: mailbox, forwardLogin: login } = settings
  if (mailbox === null || login === undefined || !asked.includes(mailbox.secret)) return undefined
  return (await testsForwards(database.system, probeId)) ? { secret: mailbox.secret, login } : undefined
}
