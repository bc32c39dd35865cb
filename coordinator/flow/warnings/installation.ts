/**
 * Opens and clears the warnings about the probes and the installation. Every coordinator does so, because
 * some of the evidence, such as the state of its backups, is known only to one of them.
 */

import { domainOf } from '../../../common/mail/headers.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { teamId } from '../../core/access/team.ts'
import type { InstallationEvidence } from '../../core/warnings/evidence.ts'
import { reconcile, withoutSubject } from '../../core/warnings/reconcile.ts'
import { readMailboxState } from '../../store/aggregate-reports/mailbox.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { readDiskUse } from '../../store/embedded/disk-use.ts'
import { readProbeFacts } from '../../store/fleet/probe-facts.ts'
import { listSmsOverages } from '../../store/notifications/sms-allowance.ts'
import { listCertificateEnds } from '../../store/operations/root-keys.ts'
import { forgetExpiredFailures, listFailingWork } from '../../store/queues/failures.ts'
import { listSilentMonitors } from '../../store/safety-net/silent-monitors.ts'
import {
  announceWarnings,
  installationWarningsToReview,
  lockInstallation,
} from '../../store/warnings/warnings.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { readFleetImpact } from '../fleet/quorum-loss.ts'
import type { SetupFacts } from '../monitors/installation.ts'
import { applyReview, type Review } from './apply.ts'
import type { Subject } from './send.ts'

type Context = Pick<DatabaseContext, 'database' | 'settings'> & { setup: SetupFacts }

export async function readInstallationEvidence({
  database,
  settings,
  setup,
}: Context): Promise<InstallationEvidence> {
  const { system } = database
  const until_ms = setup.certifiedUntilMs
  return {
    now_ms: await database.nowMs(),
    probes: await readProbeFacts(system, settings.blocklists.length > 0),
    built_in: setup.builtIn?.status ?? null,
    references: settings.references.map(({ address }) => ({ address, domain: domainOf(address) })),
    replica: setup.replica ?? null,
    ...(until_ms !== undefined && {
      offline_certificates: [{ until_ms }, ...(await listCertificateEnds(system))],
    }),
    report_mailbox: await readMailboxState(system),
    backups: setup.backups ?? null,
    disk: setup.embedded === undefined ? null : await readDiskUse(system, setup.embedded),
    failing_work: await listFailingWork(system),
    silent_monitors: await listSilentMonitors(system),
    sms_overages: await listSmsOverages(system),
  }
}

export async function reviewInstallation(context: DatabaseContext & Context): Promise<void> {
  await forgetExpiredFailures(context.database.system)
  const read = await readInstallationEvidence(context)
  // In this order and apart, because the first tells the operator if the second keeps failing.
  for (const reviewsOf of [ofInstallation, ofProbes])
    await inTransaction(context, async (tx) => {
      await lockInstallation(tx.sql)
      // Another coordinator may have stored a later time meanwhile.
      const evidence = { ...read, now_ms: await databaseNowMs(tx.sql) }
      for (const review of await reviewsOf(tx, evidence))
        await announceWarnings(tx.sql, (await applyReview(tx, review)).changed)
    })
}

const subjectOf = (id: string | null, now_ms: number): Subject => ({
  type: id === null ? 'installation' : 'probe',
  id,
  owner_id: teamId,
  situation: { now_ms, mail_arrives: false },
})

async function ofInstallation(tx: Transaction, evidence: InstallationEvidence): Promise<Review[]> {
  const known = await installationWarningsToReview(tx.sql, 'installation')
  const warnings = reconcile('installation', known, evidence, () => uuidv7(tx.runtime))
  return [{ subject: subjectOf(null, evidence.now_ms), known, warnings }]
}

async function ofProbes(
  tx: Transaction,
  { probes, built_in, now_ms }: InstallationEvidence,
): Promise<Review[]> {
  const impact = await readFleetImpact(tx.sql, probes)
  const knownOf = Map.groupBy(
    await installationWarningsToReview(tx.sql, 'probe'),
    ({ subject_id }) => subject_id,
  )
  return [...new Set([...probes.map(({ id }) => id), ...knownOf.keys()])].map((id) => {
    const known = knownOf.get(id) ?? []
    const probe = probes.find((one) => one.id === id)
    const warnings =
      probe === undefined
        ? withoutSubject(known, 'probe_retired', now_ms)
        : reconcile('probe', known, { ...impact, probe, built_in, now_ms }, () => uuidv7(tx.runtime))
    return { subject: subjectOf(id, now_ms), known, warnings }
  })
}
