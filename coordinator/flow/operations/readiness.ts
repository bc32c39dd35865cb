/** Collects the facts for the readiness list, and logs what is not ready after the start. */

import { errorMessage } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { withFacts } from '../../core/operations/partial-facts.ts'
import { evaluateReadiness, type Readiness } from '../../core/operations/readiness/readiness.ts'
import type { ReadSecretKeys } from '../../settings/keys/secret-keys.ts'
import { listFailedItems } from '../../store/queues/failures.ts'
import type { DatabaseContext } from '../context.ts'
import type { HeavyWork, TaskContext } from '../heavy-work.ts'
import type { SetupFacts } from '../monitors/installation.ts'
import { failingPartsOf } from '../queues/failing-parts.ts'
import { smallSizes } from '../small-work.ts'
import { installationSources } from '../warnings/installation-sources.ts'
import { readinessSources, ungrouped } from './readiness-sources.ts'
import { readSources } from './sources.ts'

export type ReadinessContext = Pick<DatabaseContext, 'database' | 'settings' | 'runtime' | 'logger'> & {
  rootKey: string
  secretKeys: ReadSecretKeys
  setup: SetupFacts
}

const work = 'readiness'

/** Also notes which of its sources and items throw, so that they become faults. */
export async function readReadiness(context: ReadinessContext): Promise<Readiness> {
  const { database, logger } = context
  const sql = database.system
  const now_ms = await database.nowMs()
  const shared = await readSources(installationSources, { ...context, sql })
  const own = await readSources(readinessSources, { ...context, sql, installation: shared.facts })
  const facts = withFacts(withFacts(shared.facts, { now_ms }), ungrouped(own.facts))
  const { failures, ...readiness } = evaluateReadiness(facts, [...shared.failures, ...own.failures])
  const noteFailures = failingPartsOf(context, work)
  // The review of the installation reports the shared sources.
  await noteFailures(failures.filter((failure) => !shared.failures.includes(failure))).catch(
    (error: unknown) => logger.warn({ err: error }, 'could not note which readiness checks fail'),
  )
  return readiness
}

export const readOwnReadiness = (context: TaskContext): Promise<Readiness> =>
  readReadiness({ ...context, rootKey: context.keys.rootX })

export const smallReadiness = { whose: null, rowsMax: smallSizes.readiness }

export const readinessFrom = (heavyWork: HeavyWork): Promise<Readiness> =>
  heavyWork.run(
    { owner: 'readiness', name: 'readiness', smallIf: smallReadiness },
    { module: import.meta.url, run: readOwnReadiness },
    () => null,
  )

/** Readiness is read only on request. Once a part has failed, this finds out whether it keeps doing so. */
export async function retryReadiness({ database }: DatabaseContext, heavyWork: HeavyWork): Promise<void> {
  if ((await listFailedItems(database.system, work)).length > 0) await readinessFrom(heavyWork)
}

/** Probes reconnect within this time after a coordinator restart. */
const reconnectMs = 60_000
const ofProbes: readonly string[] = [
  'independent_probes',
  'offline_probes',
  'references',
  'inboxes',
  'clocks',
]

/**
 * Logs what is not ready, one line per item. Items about probes wait until known probes have had time to
 * reconnect. Unread settings and passwords were already logged at startup. The returned function cancels the
 * second check.
 */
export function logReadiness(
  { logger, runtime, setup }: { runtime: Runtime; logger: Logger; setup: SetupFacts },
  heavyWork: HeavyWork,
): () => void {
  const logged = new Set(['settings', 'passwords'])
  const logNewItems = async (isAtStart: boolean) => {
    const { items } = await readinessFrom(heavyWork)
    const mayReturn =
      isAtStart && items.some(({ concerns }) => concerns.first.some(({ kind }) => kind === 'probe'))
    const newItems = items.filter(
      ({ id, status }) => status !== 'ok' && !logged.has(id) && !(mayReturn && ofProbes.includes(id)),
    )
    for (const { id, status, title, finding, consequence } of newItems) {
      logged.add(id)
      logger[status === 'failing' ? 'error' : 'warn'](
        { item: id, status },
        `not ready: ${title}: ${finding} ${consequence ?? ''}`,
      )
    }
    if (newItems.length > 0) logger.warn('for how to fix this, see the dashboard or GET /v1/readiness')
  }
  const check = (isAtStart: boolean) =>
    void logNewItems(isAtStart).catch((error: unknown) =>
      logger.warn({ reason: errorMessage(error) }, 'could not check whether this installation is ready'),
    )
  // The demo is set up only after the coordinator has started.
  if (!setup.isDemo) check(true)
  return runtime.setTimer(reconnectMs, () => check(false))
}
