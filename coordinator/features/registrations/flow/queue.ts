/** Makes one request at a time to each RDAP server, and stores what follows from it. */
import { minuteMs } from '../../../../common/durations.ts'
import { randomFraction } from '../../../../common/runtime.ts'
import { inTransaction, type Transaction } from '../../../flow/context.ts'
import type { Queue } from '../../../flow/queues/queue.ts'
import { afterReply, finish, pauseAfter, type Reply } from '../core/look-up.ts'
import { requestRegistrationReviews } from '../store/links.ts'
import { findNextWaiting, lockWaiting, saveFinished, saveSteps, type Waiting } from '../store/look-ups.ts'
import { claimServers, freeServers, releaseServer } from '../store/servers.ts'
import { type RdapContext, request } from './request.ts'

const serversAtOnce = 16
const leaseMs = minuteMs

export const registryQueue = (context: RdapContext): Queue<string> => ({
  rows: freeServers,
  title: 'Look-up of domain registrations',
  leaseMs,
  isDetached: true,
  claim: (sql, selection, inHand) => claimServers(sql, selection, serversAtOnce - inHand.length, leaseMs),
  keyOf: (origin) => origin,
  perform: (origin) => askServer(context, origin),
})

async function askServer(context: RdapContext, origin: string): Promise<void> {
  const { database, settings, signal } = context
  const waiting = await findNextWaiting(database.system, origin)
  if (waiting === undefined || settings.rdapBootstrapUrl === null) return
  const reply = await request(context, waiting.step.url)
  if (signal?.aborted) return
  await inTransaction(context, async (tx) => {
    await takeReply(tx, waiting, reply)
    await releaseServer(tx.sql, origin, waiting.turn, pauseAfter(reply))
  })
}

async function takeReply({ sql, runtime }: Transaction, waiting: Waiting, reply: Reply): Promise<void> {
  const { name } = waiting
  const nowMs = await lockWaiting(sql, waiting)
  if (nowMs === undefined) return
  const next = afterReply(waiting, waiting.step, reply, nowMs)
  if ('step' in next) return await saveSteps(sql, [{ name, step: next.step }])
  await saveFinished(sql, [finish(waiting, next, nowMs, randomFraction(runtime))])
  await requestRegistrationReviews(sql, [name])
}
