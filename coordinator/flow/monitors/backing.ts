/**
 * What the promises of all monitors rest on. Every view of a monitor needs it, so it is kept for a few
 * seconds.
 */

import type { Runtime } from '../../../common/runtime.ts'
import type { UnreadSetting } from '../../../common/setting-names.ts'
import type { ProbeHost } from '../../built-in/host.ts'
import { channelsWithoutAccount, type LiveSettings, operatorPhoneOf } from '../../channels/live-settings.ts'
import type { BuiltInStatus } from '../../core/operations/built-in.ts'
import type { DailyBackups } from '../../core/operations/daily-backups.ts'
import { smsWay } from '../../core/sms/way.ts'
import type { Backing } from '../../core/time-to-alert/time-to-alert.ts'
import {
  countedDomains,
  hasOtherChannels,
  listOperatorTests,
  readStuckNotifications,
} from '../../store/alerts/sms-way.ts'
import type { Database } from '../../store/db/database.ts'

/** The settings of the environment that decide whether anybody is told of an outage. */
export type SetupFacts = {
  /** It may change: read it when it is needed. */
  readonly publicUrl: string
  /** Only under `mailscout serve`. */
  builtIn?: { readonly status: BuiltInStatus }
  readonly replica?: { problem: string | null } | undefined
  backups?: Readonly<DailyBackups>
  /** Where test mails return to, named before the probes are there. */
  returnDomains: readonly string[]
  /** MAILSCOUT_DNS; without any, the system's are asked. */
  dnsServers?: readonly string[]
  /** Somebody is watching the terminal, so an SMS printed there has arrived. */
  trial: boolean
  unread: readonly UnreadSetting[]
  /** Only with the embedded database. `retentionDays`: null where the operator has not said. */
  embedded?: { dataDir: string; retentionDays: number | null }
}

/** In the coordinator itself, where the built-in probe can also be operated. */
export type Setup = SetupFacts & { builtIn?: { readonly host: ProbeHost } }

const freshMs = 5_000

export type ReadBacking = () => Promise<Backing>

export function createBacking(
  { database, runtime, settings }: { database: Database; runtime: Runtime; settings: LiveSettings },
  setup: SetupFacts,
): ReadBacking {
  let known: { untilMs: number; backing: Promise<Backing> } | null = null
  settings.subscribe(() => {
    known = null
  })
  const readAnew = async (): Promise<Backing> => {
    const { system } = database
    const [tests, stuck, watched_domains, hasOthers] = await Promise.all([
      listOperatorTests(system, operatorPhoneOf(settings)),
      readStuckNotifications(system),
      countedDomains(system),
      hasOtherChannels(system, channelsWithoutAccount(settings)),
    ])
    return {
      sms: smsWay({ gateways: settings.gateways, trial: setup.trial }, tests, stuck),
      without_account: channelsWithoutAccount(settings),
      has_other_channels: hasOthers,
      references: settings.references.map(({ address }) => address),
      watched_domains,
    }
  }
  return () => {
    const nowMs = runtime.monotonicMs()
    if (known !== null && nowMs < known.untilMs) return known.backing
    const backing = readAnew()
    known = { untilMs: nowMs + freshMs, backing }
    backing.catch(() => {
      known = null
    })
    return backing
  }
}
