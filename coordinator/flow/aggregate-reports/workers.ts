/** The background work for DMARC and TLS reports. No alert waits for it. */
import type { Stop } from '../../background.ts'
import type { InstallationSettings } from '../../settings/installation-settings.ts'
import { shares, Turns } from '../../store/db/turns.ts'
import type { HeavyWork, TaskContext } from '../heavy-work.ts'
import { startWorker } from '../worker.ts'
import { readMailboxNext } from './mailbox/read-mailbox.ts'
import { reviewReportsNext } from './review.ts'

export function startAggregateReports(
  given: TaskContext & { settings: InstallationSettings; heavyWork: HeavyWork },
): Stop {
  const stopping = new AbortController()
  const context = { ...given, signal: stopping.signal }
  const { runtime, logger } = context
  const turns = new Turns(shares.reportDomains, runtime)
  const start = (name: string, runOne: () => Promise<boolean>) =>
    startWorker({ name, runOne, runtime, logger, concurrency: 1, nextDue: async () => null })
  const workers = [
    start('report mailbox', () => readMailboxNext(context)),
    start('report review', () => reviewReportsNext(context, turns)),
  ]
  return async () => {
    const stopped = Promise.all(workers.map((worker) => worker.stop()))
    stopping.abort()
    await stopped
  }
}
