/**
 * Opens and clears the warnings about the probes and the installation. Every coordinator does so, because
 * some of the evidence, such as the state of its backups, is known only to one of them.
 */

import { uuidv7 } from '../../../common/runtime.ts'
import { teamId } from '../../core/access/team.ts'
import { causesAmong, type PartFailure, UnreadFact, withFacts } from '../../core/operations/partial-facts.ts'
import { reconcileEachKind } from '../../core/warnings/each-kind.ts'
import type { FleetImpact, InstallationEvidence } from '../../core/warnings/evidence.ts'
import type { WarningKind } from '../../core/warnings/kinds.ts'
import { withoutSubject } from '../../core/warnings/reconcile.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { forgetExpiredFailures } from '../../store/queues/failures.ts'
import {
  announceWarnings,
  installationWarningsToReview,
  lockInstallation,
} from '../../store/warnings/warnings.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import type { SetupFacts } from '../monitors/installation.ts'
import { readSources } from '../operations/sources.ts'
import { failingPartsOf } from '../queues/failing-parts.ts'
import { applyReview, type Review } from './apply.ts'
import { impactSources, installationSources } from './installation-sources.ts'
import type { Subject } from './send.ts'

type Context = DatabaseContext & { setup: SetupFacts }
type PartialReview = Review & { failures: PartFailure[] }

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
const review = (context: Context, reviewsOf: (tx: Transaction, nowMs: number) => Promise<PartialReview[]>) =>
  inTransaction(context, async (tx) => {
    await lockInstallation(tx.sql)
    // The time is read under the lock, because another coordinator may have stored a later one meanwhile.
    const reviews = await reviewsOf(tx, await databaseNowMs(tx.sql))
    for (const one of reviews) await announceWarnings(tx.sql, (await applyReview(tx, one)).changed)
    return reviews.flatMap(({ failures }) => failures)
  })

const subjectOf = (id: string | null, now_ms: number): Subject => ({
  type: id === null ? 'installation' : 'probe',
  id,
  owner_id: teamId,
  situation: { now_ms, mail_arrives: false },
})

async function ofInstallation(tx: Transaction, evidence: InstallationEvidence): Promise<PartialReview[]> {
  const known = await installationWarningsToReview(tx.sql, 'installation')
  const reconciled = reconcileEachKind('installation', known, evidence, () => uuidv7(tx.runtime))
  return [{ subject: subjectOf(null, evidence.now_ms), ...reconciled }]
}

async function ofProbes(
  tx: Transaction,
  evidence: InstallationEvidence & FleetImpact,
): Promise<PartialReview[]> {
  const { probes, now_ms } = evidence
  const knownOf = Map.groupBy(
    await installationWarningsToReview(tx.sql, 'probe'),
    ({ subject_id }) => subject_id,
  )
  return [...new Set([...probes.map(({ id }) => id), ...knownOf.keys()])].map((id) => {
    const known = knownOf.get(id) ?? []
    const probe = probes.find((one) => one.id === id)
    const reconciled =
      probe === undefined
        ? { known, warnings: withoutSubject(known, 'probe_retired', now_ms), failures: [] }
        : reconcileEachKind('probe', known, withFacts(evidence, { probe }), () => uuidv7(tx.runtime))
    return { subject: subjectOf(id, now_ms), ...reconciled }
  })
}
