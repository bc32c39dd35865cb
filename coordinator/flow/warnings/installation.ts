/**
 * Opens and clears the warnings about the probes and the installation. Every coordinator does so, because
 * some of the evidence, such as the state of its read replica, is known only to one of them.
 */

import { uuidv7 } from '../../../common/runtime.ts'
import { causesAmong, type PartFailure, UnreadFact, withFacts } from '../../core/operations/partial-facts.ts'
import { reconcileEachKind } from '../../core/warnings/each-kind.ts'
import type { FleetImpact, InstallationEvidence } from '../../core/warnings/evidence.ts'
import { kindsAbout, type WarningKind } from '../../core/warnings/kinds.ts'
import { withoutSubject } from '../../core/warnings/reconcile.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { forgetExpiredFailures } from '../../store/queues/failures.ts'
import { installationWarningsToReview, lockInstallation } from '../../store/warnings/warnings.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import type { SetupFacts } from '../monitors/installation.ts'
import { readSources } from '../operations/sources.ts'
import { failingPartsOf } from '../queues/failing-parts.ts'
import type { Review } from './apply.ts'
import { impactSources, installationSources } from './installation-sources.ts'
import { applyOwnReviews, ownSubject, withSharedFaults } from './probe-faults.ts'

type Context = DatabaseContext & { setup: SetupFacts }
type Reviewed = { reviews: Review[]; failures: PartFailure[] }

/** The operator hears of all other failures through these, so without them the review itself has failed. */
const vitalKinds: readonly string[] = ['background_work', 'silence'] satisfies WarningKind[]

/** Returns the review, which remembers the parts that have failed in this process. */
export function installationReview(context: Context): () => Promise<void> {
  const sql = context.database.system
  const noteFailures = failingPartsOf(context, 'installation warnings')
  return async () => {
    const { facts, failures } = await readSources(installationSources, { ...context, sql })
    // In this order and apart, because the first tells the operator if the second keeps failing.
    failures.push(
      ...(await review(context, (tx, now_ms) => ofInstallation(tx, withFacts(facts, { now_ms })))),
    )
    const impact = await readSources(impactSources, { ...context, sql, installation: facts })
    failures.push(...impact.failures)
    try {
      const all = withFacts(facts, impact.facts)
      failures.push(...(await review(context, (tx, now_ms) => ofProbes(tx, withFacts(all, { now_ms })))))
    } catch (error) {
      failures.push({ key: 'probes', title: 'Reporting faults of the probes', error })
    }
    await forgetExpiredFailures(sql)
    await noteFailures(causesAmong(failures))
    const vital = failures.find(({ key }) => vitalKinds.includes(key))
    // The log recognizes a database outage only by the source's own error.
    if (vital) throw (vital.error instanceof UnreadFact && vital.error.cause) || vital.error
  }
}

/** Returns the failures of single kinds. */
const review = (context: Context, reviewsOf: (tx: Transaction, nowMs: number) => Promise<Reviewed>) =>
  inTransaction(context, async (tx) => {
    await lockInstallation(tx.sql)
    // The time is read under the lock, because another coordinator may have stored a later one meanwhile.
    const { reviews, failures } = await reviewsOf(tx, await databaseNowMs(tx.sql))
    await applyOwnReviews(tx, reviews)
    return failures
  })

/** A shared cause is found from the probes' faults, and so is reviewed with them. */
const ownKinds = kindsAbout('installation').filter((kind) => kind !== 'shared_cause')

async function ofInstallation(tx: Transaction, evidence: InstallationEvidence): Promise<Reviewed> {
  const known = await installationWarningsToReview(tx.sql, 'installation')
  const newId = () => uuidv7(tx.runtime)
  const { failures, ...reconciled } = reconcileEachKind('installation', known, evidence, newId, ownKinds)
  return { reviews: [{ subject: ownSubject(null, evidence.now_ms), ...reconciled }], failures }
}

async function ofProbes(tx: Transaction, evidence: InstallationEvidence & FleetImpact): Promise<Reviewed> {
  const { probes, now_ms } = evidence
  const stored = await installationWarningsToReview(tx.sql, 'probe')
  const knownOf = Map.groupBy(stored, ({ subject_id }) => subject_id)
  const each = [...new Set([...probes.map(({ id }) => id), ...knownOf.keys()])].map((id) => {
    const known = knownOf.get(id) ?? []
    const probe = probes.find((one) => one.id === id)
    const reconciled =
      probe === undefined
        ? { known, warnings: withoutSubject(known, 'probe_retired', now_ms), failures: [] }
        : reconcileEachKind('probe', known, withFacts(evidence, { probe }), () => uuidv7(tx.runtime))
    return { subject: ownSubject(id, now_ms), ...reconciled }
  })
  const reviews = await withSharedFaults(tx, stored, each, now_ms)
  return { reviews, failures: each.flatMap(({ failures }) => failures) }
}
