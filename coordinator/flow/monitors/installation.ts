/**
 * Installation-wide facts on which every monitor's maximum time to alert depends. Every view of a monitor
 * needs them, so they are cached for a few seconds.
 */

import type { Runtime } from '../../../common/runtime.ts'
import type { UnreadSetting } from '../../../common/setting-names.ts'
import { channelsWithoutAccount, type LiveSettings } from '../../channels/live-settings.ts'
import type { HttpsStatus } from '../../core/https/status.ts'
import type { Installation } from '../../core/monitors/time-to-alert/time-to-alert.ts'
import { smsDelivery } from '../../core/notifications/sms/delivery.ts'
import type { BuiltInStatus } from '../../core/operations/built-in.ts'
import type { LostKey } from '../../core/operations/root-key.ts'
import type { OwnCertificate } from '../../core/warnings/evidence.ts'
import { hasCustomerKeys } from '../../store/access/api-keys.ts'
import type { Database } from '../../store/db/database.ts'
import { readEvaluationLagS } from '../../store/evaluation/evaluation-queue.ts'
import { countedDomains, hasOtherChannels } from '../../store/notifications/sms-way.ts'
import { readGateways } from '../notifications/gateway-health.ts'

/** The settings from the environment that determine whether an outage is reported to anyone. */
export type SetupFacts = {
  /** May change at run time, so do not keep a copy. */
  readonly publicUrl: string
  /** Only under `mailscout serve`. */
  builtIn?: { readonly status: BuiltInStatus }
  readonly replica?: { problem: string | null } | undefined
  /** Only with an offline root key: when `coordinator.crt` expires. */
  certifiedUntilMs?: number | undefined
  readonly accountCertificates?: readonly OwnCertificate[]
  /** Only with MAILSCOUT_HOST_NAME. */
  readonly https?: HttpsStatus | undefined
  lostKey?: LostKey | null
  /** This coordinator makes the backups unless another one does. */
  makesBackups?: boolean
  /** The domains that receive replies. They may be configured before the probes exist. */
  returnDomains: readonly string[]
  /** MAILSCOUT_DNS. If empty, the system's resolvers are used. */
  dnsServers?: readonly string[]
  /** A person is watching the terminal, so an SMS printed there counts as delivered. */
  isDemo: boolean
  unread: readonly UnreadSetting[]
  /** Only with the embedded database. `retentionDays` is null if the operator has not set it. */
  embedded?: { dataDir: string; retentionDays: number | null }
}

const freshMs = 5_000

/** The sign-in page, which anybody may ask for, shares this cache. */
type Facts = Installation & { has_customer_keys: boolean }
export type ReadInstallation = () => Promise<Facts>

export function createInstallation(
  { database, runtime, settings }: { database: Database; runtime: Runtime; settings: LiveSettings },
  setup: SetupFacts,
): ReadInstallation {
  let known: { untilMs: number; backing: Promise<Facts> } | null = null
  settings.subscribe(() => {
    known = null
  })
  const load = async (): Promise<Facts> => {
    const { system } = database
    const [gateways, watched_domains, hasOthers, has_customer_keys, evaluation_lag_s] = await Promise.all([
      readGateways(system, settings),
      countedDomains(system),
      hasOtherChannels(system, channelsWithoutAccount(settings)),
      hasCustomerKeys(system),
      readEvaluationLagS(system),
    ])
    return {
      sms: smsDelivery(gateways, setup.isDemo),
      without_account: channelsWithoutAccount(settings),
      has_other_channels: hasOthers,
      references: settings.references.map(({ address }) => address),
      forward_mailbox: settings.forwardMailbox?.address,
      watched_domains,
      evaluation_lag_s,
      has_customer_keys,
    }
  }
  return () => {
    const nowMs = runtime.monotonicMs()
    if (known !== null && nowMs < known.untilMs) return known.backing
    const backing = load()
    known = { untilMs: nowMs + freshMs, backing }
    backing.catch(() => {
      known = null
    })
    return backing
  }
}
