import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import { isRelayable } from '../../../common/wire/abilities.ts'
import { settingsOf } from '../../contract/monitors/monitor-settings.ts'
import type { Monitor, Verdict } from '../../contract/monitors/monitors.ts'
import { awaitsTest } from '../../core/monitors/awaited-test.ts'
import { forwardAddressOf } from '../../core/monitors/forwards/guide.ts'
import { takesBudget } from '../../core/monitors/quotas/budget.ts'
import { mailboxExcess, mailboxUseOf } from '../../core/monitors/quotas/monitor-quota.ts'
import { relayExcess } from '../../core/monitors/quotas/relay-cap.ts'
import { sendingServiceAt } from '../../core/monitors/quotas/sending-services.ts'
import { slowedWarning } from '../../core/monitors/quotas/sharing-warnings.ts'
import { volumeOf } from '../../core/monitors/quotas/volume.ts'
import {
  allowsLegacyTls,
  legacyTlsWarning,
  quotaWarnings,
  sendingWarnings,
  trialWarnings,
} from '../../core/monitors/setting-warnings.ts'
import { presetOf } from '../../core/monitors/settings/derive.ts'
import { setFields } from '../../core/monitors/settings/wish.ts'
import { evaluationDelayS } from '../../core/monitors/time-to-alert/detection-bound.ts'
import type { Installation } from '../../core/monitors/time-to-alert/time-to-alert.ts'
import { isMailArriving } from '../../core/warnings/evidence.ts'
import { type EvaluatedLocation, statedTimeToAlert } from '../../flow/monitors/time-to-alert.ts'
import { showTarget } from '../../manage/monitors/login.ts'
import type { MonitorRow } from '../../store/monitors/monitor-rows.ts'
import { etagOf } from '../etag.ts'
import { isoOrNull } from '../views.ts'
import { showMonitorWarnings } from '../warnings/warning-view.ts'
import { showCertificates } from './monitor-certificates.ts'
import { showCurrentFailure } from './monitor-failure.ts'
import { showRoute } from './monitor-routes.ts'

export function showMonitor(monitor: MonitorRow, installation: Installation): Monitor {
  const {
    latest,
    relay_loads,
    warnings,
    routes,
    now_ms,
    created_at,
    edited_at,
    decision_since,
    watched_since,
    decision,
    maintenance,
    steps,
    pause,
    resume_at,
    effective_team_policy_id,
    forward_tag,
    running_tests,
    wish,
    level,
    trials,
    sharing = [],
    wanted_period_s,
    slowed_by,
    relayed: ____,
    evidence: ___,
    failed_attempts: _,
    suspected_ms: __,
    ...row
  } = monitor
  const situation = { now_ms, mail_arrives: isMailArriving(decision) }
  const { locations, alertTime } = statedTimeToAlert(monitor, installation)
  const mx = [...routes.map(({ mx }) => mx), ...latest.flatMap(({ detail }) => detail?.mx ?? [])]
  const use = mailboxUseOf(row, { mx, routes: routes.length })
  // Whoever has set a budget knows the real plan.
  const lacksBudget = takesBudget(row.kind) && row.daily_budget === null && sendingServiceAt(row.target.host)
  const isRelayed = sendsMail(row.kind) && isRelayable(row.target) && pause === null
  const relays = relay_loads.filter(
    ({ probe }) => isRelayed && (latest.length === 0 || latest.some(({ probe_id }) => probe_id === probe.id)),
  )
  // A derived interval follows the limits, at the latest in a moment.
  const exceeded =
    wanted_period_s === null
      ? [
          ...quotaWarnings('mailbox_quota', [mailboxExcess(use)]),
          ...quotaWarnings('relay_cap', [relayExcess(relays, row.period_s)]),
        ]
      : []
  return {
    ...row,
    // The stored target has the id of its password, so a new password changes the ETag too.
    etag: etagOf([settingsOf(row), wish, row.external_id, row.labels, row.team_policy_id]),
    preset: presetOf(row.kind, wish, level),
    set_fields: setFields(wish),
    effective_team_policy_id,
    alerts_team: effective_team_policy_id !== null,
    target: showTarget(row.target),
    forward_address: forwardAddressOf(installation.forward_mailbox, forward_tag),
    maintenance:
      maintenance === null
        ? null
        : { id: maintenance.id, ends_at: maintenance.endless ? null : isoTime(maintenance.ends_ms) },
    pause: pause && {
      since: isoTime(pause.since_ms),
      until: isoOrNull(resume_at),
      by: pause.by,
      suspended: pause.with_suspension === true,
    },
    decision: decision as Monitor['decision'],
    created_at: isoTime(created_at),
    watched_since: isoOrNull(watched_since),
    decision_since: isoTime(decision_since),
    verdicts: locations.map(showVerdict),
    current_failure: showCurrentFailure(monitor, locations, installation),
    awaits_test: pause === null && awaitsTest({ ...row, edited_at, now_ms, latest }),
    running_tests: (pause === null ? running_tests : []).map(({ started_ms, ...test }) => ({
      ...test,
      started_at: isoTime(started_ms),
    })),
    working_vantages: pause === null ? locations.filter(isTesting).length : 0,
    open_warnings: warnings.filter(({ muted_ms }) => muted_ms === null).length,
    notices: warnings.flatMap((warning) => showMonitorWarnings(warning, situation)),
    messages_per_day: volumeOf(use),
    warnings: [
      ...slowedWarning({ period_s: row.period_s, wanted_period_s, slowed_by }),
      ...sharing,
      ...exceeded.filter(({ code }) => !sharing.some((one) => one.code === code)),
      ...(allowsLegacyTls(row.target) ? [legacyTlsWarning] : []),
      ...(lacksBudget ? sendingWarnings(row, []) : []),
      ...(pause === null ? trialWarnings(trials, row.accept_echo) : []),
    ],
    routes: routes.map((route) => showRoute(route, now_ms)),
    certificates: showCertificates({ target: row.target, latest, routes }),
    detection_bound_s: alertTime.contract_s,
    detection_bound_now_s: alertTime.now_s,
    evaluation_delay_s: evaluationDelayS(installation.evaluation_lag_s),
    detection_bound_lacks: alertTime.lacks,
  }
}

const isTesting = ({ lost, verdict, reason }: EvaluatedLocation): boolean =>
  !lost && verdict !== 'abstain' && reason !== 'stale'

function showVerdict({
  test,
  probe_id,
  probe_name,
  region,
  rtt_ms,
  verdict,
  reason,
  detail,
  overdue_ms,
  return_address,
  lost,
}: EvaluatedLocation): Static<typeof Verdict> {
  return {
    probe_id,
    probe_name,
    region,
    verdict,
    at: isoOrNull(test?.finished_ms ?? null),
    reason,
    rtt_ms,
    return_address,
    relay: detail?.relay ?? null,
    overdue_since: isoOrNull(overdue_ms),
    offline: lost,
  }
}
