/**
 * The checklist of whether this installation can alert on an outage, in the order in which a new operator
 * works through it. An item that is not ok says what is wrong, what that means for an outage, and what to do.
 */

import { reportMailbox } from '../../../features/aggregate-reports/core/readiness.ts'
import { causesAmong, type PartFailure } from '../partial-facts.ts'
import { blocklists } from './blocklists.ts'
import { builtInProbe } from './built-in-probe.ts'
import { destinations } from './destinations.ts'
import { excusingDrains } from './drained-probes.ts'
import { evaluationLag } from './evaluation-lag.ts'
import type { ReadinessFacts } from './facts.ts'
import { heartbeat } from './heartbeat.ts'
import { incompleteChecks } from './incomplete.ts'
import {
  backgroundWork,
  dailyBackups,
  diskSpace,
  forwardMailbox,
  offlineCertificates,
  readReplica,
  unreportedOutages,
} from './installation.ts'
import type { ReadinessItem, Status } from './item.ts'
import { newLocations } from './new-locations.ts'
import { onCallGaps } from './on-call.ts'
import { outgoingMail } from './outgoing-mail.ts'
import { pendingMonitors } from './pending-monitors.ts'
import {
  clocks,
  impairedProbes,
  inboxes,
  listedProbes,
  offlineProbes,
  rejectedProbes,
} from './probe-problems.ts'
import { independentProbes } from './probes.ts'
import { providerLimits } from './quotas.ts'
import { references } from './references.ts'
import { relayCaps } from './relay-caps.ts'
import { returnDomains } from './return-domains.ts'
import { newRootKey } from './root-key.ts'
import { monitors, passwords, publicAddress, settingNames } from './setup.ts'
import { severeWarnings } from './severe-warnings.ts'
import { contacts, operatorPhone, silentPolicies, smsGateways, smsPerDay } from './sms.ts'
import { spareLocations } from './spare-locations.ts'
import { teamAlerts } from './team-alerts.ts'
import { unreachedAlerts } from './unreached.ts'

export type Readiness = { status: Status; items: ReadinessItem[] }

const items: readonly ((facts: ReadinessFacts) => ReadinessItem | null)[] = [
  unreportedOutages,
  unreachedAlerts,
  backgroundWork,
  evaluationLag,
  settingNames,
  publicAddress,
  newRootKey,
  builtInProbe,
  independentProbes,
  offlineProbes,
  impairedProbes,
  spareLocations,
  outgoingMail,
  relayCaps,
  references,
  returnDomains,
  newLocations,
  smsGateways,
  operatorPhone,
  heartbeat,
  monitors,
  pendingMonitors,
  passwords,
  dailyBackups,
  readReplica,
  offlineCertificates,
  forwardMailbox,
  reportMailbox,
  silentPolicies,
  teamAlerts,
  onCallGaps,
  contacts,
  destinations,
  severeWarnings,
  inboxes,
  rejectedProbes,
  listedProbes,
  blocklists,
  clocks,
  providerLimits,
  smsPerDay,
  diskSpace,
]

/** `ofSources`: why some of the facts are unread. `failures` has those, and the items that have thrown. */
export function evaluateReadiness(
  facts: ReadinessFacts,
  ofSources: readonly PartFailure[] = [],
): Readiness & { failures: PartFailure[] } {
  const thrown = [...ofSources]
  const checked = items.map((evaluate) => {
    try {
      return excusingDrains(evaluate, facts)
    } catch (error) {
      thrown.push({ key: evaluate.name, title: `Readiness check ${evaluate.name}`, error })
      return null
    }
  })
  const failures = causesAmong(thrown)
  const evaluated = [incompleteChecks(failures), ...checked].filter((item) => item !== null)
  const worst = (['failing', 'warning'] as const).find((status) =>
    evaluated.some((item) => item.status === status),
  )
  return { status: worst ?? 'ok', items: evaluated, failures }
}
