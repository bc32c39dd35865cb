/**
 * Claims one notification after the other and does not wait for their responses. So a destination that hangs
 * costs a connection and no worker, and a new notification is looked for once, not by every idle worker.
 */
import { errorMessage } from '../../../common/errors.ts'
import { saturatedBy, smsAtOnce } from '../../core/alerts/capacity.ts'
import { type Lane, nextPageDue, nextRetryDue } from '../../store/alerts/claim.ts'
import type { Due } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { DatabaseContext } from '../context.ts'
import { startWorker, type Worker } from '../worker.ts'
import { Outgoing, type PageInHand } from './outgoing.ts'
import { type SendContext, sendSms } from './send-sms.ts'
import { type ChannelContext, sendToChannel } from './send-to-channel.ts'

type Queue = {
  name: string
  outgoing: Outgoing
  /** What may be claimed beside those that are being sent; null: nothing. */
  laneBeside: (inFlight: readonly PageInHand[]) => Lane | null
  send: (page: PageInHand) => Promise<void>
  nextDue: (sql: Sql) => Promise<Due | null>
}

export const startSmsDispatcher = (context: DatabaseContext & SendContext): Worker =>
  dispatch(context, {
    name: 'pages',
    outgoing: context.outgoing,
    laneBeside: (inFlight) => (inFlight.length < smsAtOnce ? 'all' : null),
    send: (page) => sendSms(context, page),
    nextDue: nextPageDue,
  })

/** For all channels but SMS. */
export const startDispatcher = (context: ChannelContext): Worker =>
  dispatch(context, {
    name: 'notifications',
    outgoing: new Outgoing(),
    laneBeside: saturatedBy,
    send: (page) => sendToChannel(context, page),
    nextDue: nextRetryDue,
  })

function dispatch(context: DatabaseContext, { name, outgoing, laneBeside, send, nextDue }: Queue): Worker {
  const { runtime, logger, database } = context
  const sending = new Map<PageInHand, Promise<void>>()
  const laneNow = () => laneBeside([...sending.keys()])
  const finish = async (page: PageInHand): Promise<void> => {
    try {
      await send(page)
      // There is room for the next one. After an error, the poll paces the retry.
      queueMicrotask(worker.wake)
    } catch (error) {
      logger.error(
        { worker: name, err: error, page: page.id },
        `${name}: ${errorMessage(error)}; trying again`,
      )
    } finally {
      outgoing.letGo(page)
      sending.delete(page)
    }
  }
  const worker = startWorker({
    ...{ name, concurrency: 1, runtime, logger },
    async runOne() {
      const lane = laneNow()
      const page = lane === null ? undefined : await outgoing.take(context, lane)
      if (page !== undefined) sending.set(page, finish(page))
      return page !== undefined
    },
    nextDue: async () => (laneNow() === null ? null : await nextDue(database.system)),
  })
  return {
    ...worker,
    async stop() {
      await worker.stop()
      await Promise.all(sending.values())
    },
  }
}
