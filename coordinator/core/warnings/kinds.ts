/** All kinds of warning, by subject. A new kind is a file in `kinds` and a line here. */

import { reportWarnings } from '../../features/aggregate-reports/core/warnings/kinds.ts'
import { domainRegistration } from '../../features/registrations/core/warning.ts'
import type { EvidenceBySubject, SubjectType, TestOutcome } from './evidence.ts'
import { type Kind, type OwnKind, type Timing, usualTiming } from './kind.ts'
import { destinationDisabled } from './kinds/destination/disabled.ts'
import { destinationFailing } from './kinds/destination/failing.ts'
import { accountCertificate } from './kinds/installation/account-certificate.ts'
import { alertAccountFailing, smsGatewayFailing } from './kinds/installation/alert-accounts.ts'
import { workFailing } from './kinds/installation/background-work.ts'
import { backupFailing } from './kinds/installation/backup.ts'
import { certificateExpiring } from './kinds/installation/certificate.ts'
import { diskFilling } from './kinds/installation/disk.ts'
import { forwardMailboxFailing } from './kinds/installation/forward-mailbox.ts'
import { forwardsRefused } from './kinds/installation/forwards-refused.ts'
import { httpsFailing } from './kinds/installation/https.ts'
import { keyLost } from './kinds/installation/lost-key.ts'
import { referenceSilent } from './kinds/installation/reference.ts'
import { replicaUnused } from './kinds/installation/replica.ts'
import { limitSlows } from './kinds/installation/sending-limit.ts'
import { sharedCause } from './kinds/installation/shared-cause.ts'
import { silentMonitors } from './kinds/installation/silence.ts'
import { smsExceeded } from './kinds/installation/sms-exceeded.ts'
import { upgradeWithoutBackup } from './kinds/installation/upgrade-backup.ts'
import { certificateExpires } from './kinds/monitor/certificate-expires.ts'
import { deliverabilityKinds } from './kinds/monitor/deliverability.ts'
import { failingSinceEdit } from './kinds/monitor/failing-since-edit.ts'
import { filedAsJunk } from './kinds/monitor/filed-as-junk.ts'
import { formerMx } from './kinds/monitor/former-mx.ts'
import { forwardRefused } from './kinds/monitor/forward-refused.ts'
import { locationFailing } from './kinds/monitor/location-failing.ts'
import { mailLoss } from './kinds/monitor/mail-loss.ts'
import { mailRejected } from './kinds/monitor/mail-rejected.ts'
import { nearLimit } from './kinds/monitor/near-limit.ts'
import { neverPassed } from './kinds/monitor/never-passed.ts'
import { oauthRejected } from './kinds/monitor/oauth-rejected.ts'
import { responderOutdated } from './kinds/monitor/responder-outdated.ts'
import { routeFailing } from './kinds/monitor/route-failing.ts'
import { searchUnfinished } from './kinds/monitor/search-unfinished.ts'
import { senderBlocked } from './kinds/monitor/sender-blocked.ts'
import {
  inboxFailing,
  port25Blocked,
  probeDuplicate,
  probeOffline,
  relayFailing,
  resultsMissing,
} from './kinds/probe/faults.ts'
import { probeListed } from './kinds/probe/listed.ts'
import { probeRejected } from './kinds/probe/rejected.ts'
import { relayCapped } from './kinds/probe/relay-capped.ts'
import { blocklistBroken } from './kinds/reporter/blocklist-broken.ts'
import { filterOpen } from './kinds/reporter/filter-open.ts'
import { providerRejecting } from './kinds/reporter/provider-rejecting.ts'
import { queuePiling } from './kinds/reporter/queue-piling.ts'
import { reporterSilent } from './kinds/reporter/reporter-silent.ts'
import { sendingSurge } from './kinds/reporter/sending-surge.ts'
import { spoolFull } from './kinds/reporter/spool-full.ts'

type OwnSubject = Exclude<SubjectType, 'monitor' | 'reporter'>
type KindAbout<S extends SubjectType> = S extends OwnSubject
  ? OwnKind<object, EvidenceBySubject[S]>
  : Kind<object, EvidenceBySubject[S]>

const bySubject = {
  // In the order of a monitor's `notices`.
  monitor: {
    failing_since_edit: failingSinceEdit,
    never_passed: neverPassed,
    mail_loss: mailLoss,
    mail_rejected: mailRejected,
    forward_refused: forwardRefused,
    location_failing: locationFailing,
    sender_blocked: senderBlocked,
    filed_as_junk: filedAsJunk,
    route_failing: routeFailing,
    former_mx: formerMx,
    certificate_expires: certificateExpires,
    near_limit: nearLimit,
    search_unfinished: searchUnfinished,
    oauth_rejected: oauthRejected,
    responder_outdated: responderOutdated,
    domain_registration: domainRegistration,
    ...deliverabilityKinds,
    ...reportWarnings.monitor,
  },
  reporter: {
    queue_piling: queuePiling,
    spool_full: spoolFull,
    provider_rejecting: providerRejecting,
    sending_surge: sendingSurge,
    filter_open: filterOpen,
    blocklist_broken: blocklistBroken,
    reporter_silent: reporterSilent,
  },
  probe: {
    probe: probeOffline,
    inbox: inboxFailing,
    relay: relayFailing,
    port_25: port25Blocked,
    probe_duplicate: probeDuplicate,
    probe_results: resultsMissing,
    probe_rejected: probeRejected,
    probe_listed: probeListed,
    relay_capped: relayCapped,
  },
  destination: {
    destination_failing: destinationFailing,
    destination_disabled: destinationDisabled,
  },
  installation: {
    shared_cause: sharedCause,
    reference: referenceSilent,
    backup: backupFailing,
    upgrade_backup: upgradeWithoutBackup,
    disk: diskFilling,
    replica: replicaUnused,
    signing_certificate: certificateExpiring,
    account_certificate: accountCertificate,
    https: httpsFailing,
    key_lost: keyLost,
    ...reportWarnings.installation,
    forward_mailbox: forwardMailboxFailing,
    forwards_refused: forwardsRefused,
    sms_gateway: smsGatewayFailing,
    alert_account: alertAccountFailing,
    background_work: workFailing,
    silence: silentMonitors,
    sms_exceeded: smsExceeded,
    sending_limit: limitSlows,
  },
} satisfies { [S in SubjectType]: Record<string, KindAbout<S>> }

type KindNames = { [S in SubjectType]: keyof (typeof bySubject)[S] }
export type WarningKind<S extends SubjectType = SubjectType> = KindNames[SubjectType] & KindNames[S]

export const subjectTypes = Object.keys(bySubject) as SubjectType[]

export const kindsAbout = <S extends SubjectType>(...subjects: S[]): WarningKind<S>[] =>
  subjects.flatMap((subject) => Object.keys(bySubject[subject]) as WarningKind<S>[])

export const warningKinds = kindsAbout(...subjectTypes)

const entries = new Map(
  subjectTypes.flatMap((subject) =>
    Object.entries(bySubject[subject]).map(([name, kind]) => [name, { subject, kind }] as const),
  ),
)

function entryOf(name: WarningKind) {
  const entry = entries.get(name)
  if (entry === undefined) throw new Error(`There is no kind of warning called ${name}`)
  return entry
}

export const subjectOf = (name: WarningKind): SubjectType => entryOf(name).subject

/** The facts of a warning are only ever passed back to the kind that made them. */
export const kindOf = <S extends SubjectType = SubjectType>(
  name: WarningKind<S>,
): Kind<object, EvidenceBySubject[S]> => entryOf(name).kind

/** Undefined for a kind about a monitor or a reporter. */
export function ownKindOf(name: string): OwnKind<object, never> | undefined {
  const kind = entries.get(name)?.kind
  return kind !== undefined && 'advice' in kind ? kind : undefined
}

export const timingOf = (name: WarningKind): Timing => kindOf(name).timing ?? usualTiming

/** The kinds that are sent as MAILSCOUT FAULT, and those that have a keyword of their own. */
export const faultKinds = warningKinds.filter((name) => ownKindOf(name) && !ownKindOf(name)?.wording)
export const keywordKinds = warningKinds.filter((name) => ownKindOf(name)?.wording)

/** The faults that can explain why a monitor has too few results (cover.ts). */
export const coveringKinds: readonly WarningKind[] = [
  ...faultKinds.filter((name) => subjectOf(name) === 'probe'),
  'forward_mailbox',
]

export const kindsAwaitingPass = warningKinds.filter((name) => kindOf(name).awaitsPass)

const ofMonitors: Kind<object>[] = Object.values(bySubject.monitor)

export const suggestsWarning = (test: TestOutcome, nowMs: number): boolean =>
  ofMonitors.some((kind) => kind.isSuggestedBy?.(test, nowMs))
