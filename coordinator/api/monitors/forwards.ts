/** What a customer needs to set up the forward of a monitor. */

import { isoTime } from '../../../common/durations.ts'
import { errorMessage, MailscoutError } from '../../../common/errors.ts'
import { isOfKind } from '../../../common/wire/assignment.ts'
import { ForwardConfirmations, ForwardGuide } from '../../contract/monitors/forwards.ts'
import { ById } from '../../contract/schemas.ts'
import { forwardAddressOf, forwardSteps } from '../../core/monitors/forwards/guide.ts'
import type { Reader } from '../../core/text/remedies.ts'
import { Confirmations } from '../../flow/monitors/forwards/confirmations.ts'
import { knownMonitor } from '../../manage/monitors/monitors.ts'
import { requireRights } from '../access/auth.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { noForwardMailbox } from './no-forward-mailbox.ts'

export function registerForwards(app: ApiServer, context: ApiContext): void {
  const tags = ['monitors']
  const confirmations = new Confirmations(context)

  const guide = {
    tags,
    operationId: 'getForwardGuide',
    summary: 'Show how to set up the forward',
    params: ById,
    response: { 200: ForwardGuide },
  }
  app.get(
    '/monitors/:id/forward',
    { config: { needs: 'read' }, schema: guide },
    async ({ identity, params }) => {
      const { address, forward_address } = await addressesOf(context, identity, params.id)
      return { forward_address, systems: forwardSteps(address, forward_address) }
    },
  )

  const list = {
    tags,
    operationId: 'getForwardConfirmations',
    summary: "Show Google's requests to confirm a forward",
    description:
      "Those that were sent to this customer's address and have Google's valid DKIM signature. The mailbox " +
      'is read at most every 10 seconds. Mailscout never follows the link.',
    params: ById,
    response: { 200: ForwardConfirmations },
  }
  app.get(
    '/monitors/:id/forward/confirmations',
    { config: { needs: 'write' }, schema: list },
    async (request) => {
      // Whoever has the link can turn the forward on, so reading it counts as a change.
      requireRights(request.identity, 'write', false)
      const { forward_address } = await addressesOf(context, request.identity, request.params.id)
      const received = await confirmations.sentTo(forward_address).catch((error: unknown) => {
        request.log.warn({ reason: errorMessage(error) }, 'the forward mailbox cannot be read')
        throw new MailscoutError('NOT_READY', 'The forward mailbox cannot be read: try again later')
      })
      return {
        confirmations: received.map(({ to: _, received_ms, ...one }) => ({
          ...one,
          received_at: isoTime(received_ms),
        })),
      }
    },
  )
}

async function addressesOf(context: ApiContext, reader: Reader, id: string) {
  const whose = reader.customer_id
  const monitor = await read(context, whose, (sql) => knownMonitor(sql, whose, id))
  if (!isOfKind(monitor, 'forward'))
    throw new MailscoutError('CONFLICT', `A monitor of kind ${monitor.kind} needs no forward`)
  const forward_address = forwardAddressOf(context.settings.forwardMailbox?.address, monitor.forward_tag)
  if (forward_address === null) throw new MailscoutError('CONFLICT', noForwardMailbox(reader))
  return { address: monitor.target.address, forward_address }
}
