/** What responses say about forwards while the installation has no mailbox for them. */
import { type Reader, remedyFor } from '../../core/text/remedies.ts'
import type { RouteContext } from '../context.ts'

export const noForwardMailbox = (reader: Reader): string =>
  `There is no forward mailbox yet: ${remedyFor(reader, 'add_forward_mailbox')}`

/** For the response to a request that has saved these monitors. */
export const forwardNotes = (
  { settings }: Pick<RouteContext, 'settings'>,
  reader: Reader,
  monitors: readonly { kind: string }[],
): string[] =>
  !settings.forwardMailbox && monitors.some(({ kind }) => kind === 'forward')
    ? [`${noForwardMailbox(reader)}.`]
    : []
