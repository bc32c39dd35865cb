/** Where the evidence for the warnings about the probes and the installation comes from. */

import { domainOf } from '../../../common/mail/headers.ts'
import { isTooOld } from '../../../common/wire/versions.ts'
import { has } from '../../core/fleet/impairments.ts'
import type { FleetImpact, InstallationEvidence } from '../../core/warnings/evidence.ts'
import { featureSources } from '../../features/stored.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readDiskUse } from '../../store/embedded/disk-use.ts'
import { readMissingResults } from '../../store/fleet/missing-results.ts'
import { isPort25Used } from '../../store/fleet/monitor-groups.ts'
import { readProbeFacts } from '../../store/fleet/probe-facts.ts'
import { readDependents } from '../../store/fleet/too-old.ts'
import { listSharedRefusals } from '../../store/monitors/forward-refusals.ts'
import { listSlowingLimits } from '../../store/monitors/senders.ts'
import { listSmsOverages } from '../../store/notifications/sms-allowance.ts'
import { readBackups } from '../../store/operations/backups.ts'
import { listCertificateEnds } from '../../store/operations/root-keys.ts'
import { readUpgrade } from '../../store/operations/upgrades.ts'
import { listFailingWork } from '../../store/queues/failures.ts'
import { listSilentMonitors } from '../../store/safety-net/silent-monitors.ts'
import type { DatabaseContext } from '../context.ts'
import { readQuorumLosses } from '../fleet/quorum-loss.ts'
import type { SetupFacts } from '../monitors/installation.ts'
import { readAccounts, readGateways } from '../notifications/gateway-health.ts'
import type { Sources } from '../operations/sources.ts'

export type SourceContext = Pick<DatabaseContext, 'database' | 'runtime' | 'settings'> & {
  sql: Sql
  setup: SetupFacts
}
export type InstallationFacts = Omit<InstallationEvidence, 'now_ms' | 'probe_faults'>

export const installationSources: Sources<SourceContext, InstallationFacts> = {
  failing_work: { what: 'the failing work', read: ({ sql }) => listFailingWork(sql) },
  silent_monitors: { what: 'the unreported outages', read: ({ sql }) => listSilentMonitors(sql) },
  probes: {
    what: 'the state of the probes',
    read: ({ sql, settings }) => readProbeFacts(sql, settings.blocklists.length > 0),
  },
  built_in: { what: 'the state of the built-in probe', read: ({ setup }) => setup.builtIn?.status ?? null },
  references: {
    what: 'the reference servers',
    read: ({ settings }) =>
      settings.references.map(({ address }) => ({ address, domain: domainOf(address) })),
  },
  replica: { what: 'the state of the read replica', read: ({ setup }) => setup.replica ?? null },
  offline_certificates: {
    what: 'the certificates',
    read: async ({ sql, setup: { certifiedUntilMs: until_ms } }) =>
      until_ms === undefined ? undefined : [{ until_ms }, ...(await listCertificateEnds(sql))],
  },
  account_certificates: {
    what: "the accounts' certificates",
    read: ({ setup }) => setup.accountCertificates,
  },
  https: { what: 'the state of HTTPS', read: ({ setup }) => setup.https },
  lost_key: { what: 'the keys', read: ({ setup }) => setup.lostKey ?? null },
  ...featureSources,
  backups: {
    what: 'the state of the backups',
    read: ({ sql, setup }) => readBackups(sql, setup.makesBackups),
  },
  upgrade: { what: 'the last upgrade', read: ({ sql }) => readUpgrade(sql) },
  disk: {
    what: 'the disk space',
    read: ({ sql, setup }) => (setup.embedded === undefined ? null : readDiskUse(sql, setup.embedded)),
  },
  shared_refusals: { what: 'the refused forwards', read: ({ sql }) => listSharedRefusals(sql) },
  sms_gateways: {
    what: 'the state of the SMS gateways',
    read: ({ sql, settings }) => readGateways(sql, settings),
  },
  alert_accounts: {
    what: 'the state of the accounts for alerts',
    read: ({ sql, settings }) => readAccounts(sql, settings),
  },
  slowing_limits: { what: 'the slowed monitors', read: ({ sql }) => listSlowingLimits(sql) },
  sms_overages: { what: 'the SMS counts', read: ({ sql }) => listSmsOverages(sql) },
}

export const impactSources: Sources<SourceContext & { installation: InstallationFacts }, FleetImpact> = {
  quorum_losses: { what: 'the lost quorums', read: ({ sql }) => readQuorumLosses(sql) },
  missing_results: { what: 'the missing results', read: ({ sql }) => readMissingResults(sql) },
  misses_port_25: {
    what: 'the use of port 25',
    read: ({ sql, installation }) =>
      installation.probes.some((probe) => has(probe, 'port_25_blocked')) && isPort25Used(sql),
  },
  dependents: {
    what: 'the monitors of old probes',
    read: ({ sql, installation }) =>
      readDependents(
        sql,
        installation.probes.flatMap(({ id, version }) => (isTooOld(version) ? id : [])),
      ),
  },
}
