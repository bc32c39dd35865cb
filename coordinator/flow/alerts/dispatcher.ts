/**
 * Claims due notifications and does not wait for their responses, so a destination that hangs
 * costs a connection and no worker. After a crash between claim and outcome, another coordinator finds the
 * abandoned claim and sends it again: two alerts are better than none.
 */

import { type Saturated, saturatedBy } from '../../core/alerts/capacity.ts'
import { reportFailure } from '../../process/background.ts'
import { claimDuePages, nextPageDue } from '../../store/alerts/claim.ts'
import type { ClaimedPage } from '../../store/alerts/outbox.ts'
import { shares, Turns } from '../../store/db/turns.ts'
import type { DatabaseContext } from '../context.ts'
import { startWorker, type Worker } from '../worker.ts'
import { type ChannelContext, sendPage } from './send.ts'

/** Longer than the time-outs of all gateways together. A claim that is held longer is abandoned. */
const leaseMs = 120_000

/** `inHand`: those that this process is sending. It must make only one claim at a time. */
export const takePages = (
  { database, coordinatorId }: DatabaseContext,
  inHand: readonly ClaimedPage[],
  saturated: Saturated = saturatedBy(inHand),
  turns?: Turns,
): Promise<ClaimedPage[]> =>
  claimDuePages(
    database.system,
    { coordinatorId, leaseMs, saturated, inHand: inHand.map(({ id }) => id) },
    turns,
  )

export function startDispatcher(context: ChannelContext): Worker {
  const { runtime, logger, database } = context
  const name = 'notifications'
  const turns = new Turns(shares.pages, runtime)
  const sending = new Map<ClaimedPage, Promise<void>>()
  const finish = async (page: ClaimedPage): Promise<void> => {
    try {
      await sendPage(context, page)
      // There is room for the next one. After an error, the poll paces the retry.
      queueMicrotask(worker.wake)
    } catch (error) {
      reportFailure(logger, name, error, { page: page.id })
    } finally {
      sending.delete(page)
    }
  }
  const worker = startWorker({
    ...{ name, concurrency: 1, runtime, logger },
    async runOne() {
      const pages = await takePages(context, [...sending.keys()], undefined, turns)
      for (const page of pages) sending.set(page, finish(page))
      return pages.length > 0
    },
    nextDue: () => nextPageDue(database.system),
  })
  return {
    ...worker,
    async stop() {
      await worker.stop()
      await Promise.all(sending.values())
    },
  }
}
