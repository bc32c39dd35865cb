/**
 * Sends the notifications of all channels but SMS. It claims one after the other and does not wait for their
 * responses, so a destination that hangs costs a connection and no worker.
 */
import { errorMessage } from '../../../common/errors.ts'
import { saturatedBy } from '../../core/alerts/capacity.ts'
import { nextRetryDue } from '../../store/alerts/claim.ts'
import { startWorker, type Worker } from '../worker.ts'
import { Outgoing } from './outgoing.ts'
import { type ChannelContext, sendToChannel } from './send-to-channel.ts'

export function startDispatcher(context: ChannelContext): Worker {
  const { runtime, logger, database } = context
  const outgoing = new Outgoing()
  const sending = new Set<Promise<void>>()
  const startNext = async (): Promise<boolean> => {
    const page = await outgoing.take(context, saturatedBy(outgoing.pages))
    if (page === undefined) return false
    const sent: Promise<void> = sendToChannel(context, page)
      .then(
        () => true,
        (error: unknown) => {
          logger.error({ err: error, page: page.id }, `sending a notification: ${errorMessage(error)}`)
          return false
        },
      )
      .then((isRecorded) => {
        outgoing.letGo(page)
        sending.delete(sent)
        // Its destination is free for the next one. After an error, the poll paces the retry.
        if (isRecorded) worker.wake()
      })
    sending.add(sent)
    return true
  }
  const worker = startWorker({
    ...{ name: 'notifications', concurrency: 1, runtime, logger },
    runOne: startNext,
    nextDue: () => nextRetryDue(database.system),
  })
  return {
    ...worker,
    async stop() {
      await worker.stop()
      await Promise.all(sending)
    },
  }
}
