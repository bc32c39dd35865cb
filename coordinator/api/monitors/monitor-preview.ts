/** Previews the effect of a monitor's settings without saving them. */

import { Type } from 'typebox'
import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import { readMailbox } from '../../../common/typed.ts'
import type { MonitorTarget } from '../../../common/wire/assignment.ts'
import { DailyBudget, monitorSettings, Preset } from '../../contract/monitors/monitor-settings.ts'
import { readPastedHost } from '../../contract/monitors/pasted-host.ts'
import { ChangePreview, ChangeToPreview, Preview } from '../../contract/monitors/previews.ts'
import { field, MonitorId, NewOwner, partial, query, Truth } from '../../contract/schemas.ts'
import { takesBudget } from '../../core/monitors/quotas/budget.ts'
import { mailboxUseOf } from '../../core/monitors/quotas/monitor-quota.ts'
import { sendingFigures } from '../../core/monitors/quotas/sending-quota.ts'
import { slowedWarning } from '../../core/monitors/quotas/sharing-warnings.ts'
import { volumeOf } from '../../core/monitors/quotas/volume.ts'
import { legacyTlsWarning, sendingWarnings } from '../../core/monitors/setting-warnings.ts'
import { modesGranted } from '../../core/monitors/settings/derive.ts'
import { wishOf } from '../../core/monitors/settings/wish.ts'
import { deriveAll } from '../../flow/monitors/derive.ts'
import { expectedTimesToAlert } from '../../flow/monitors/expected-time-to-alert.ts'
import { lookUpRoutes } from '../../flow/monitors/look-up-routes.ts'
import { levelOf } from '../../manage/access/known-customer.ts'
import { customerOf } from '../../manage/actor.ts'
import { found } from '../../manage/errors.ts'
import { previewChange } from '../../manage/monitors/change-preview.ts'
import { beyondLevel, forKind, timingErrors } from '../../manage/monitors/monitor-rules.ts'
import { findOnlyPolicyId } from '../../store/alerting/escalation-policies.ts'
import { findBareMonitor } from '../../store/monitors/monitor-rows.ts'
import { listSendingUses } from '../../store/monitors/volumes.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'

const { name: _, target: __, accept_echo: ___, mail_system_id: ____, ...timing } = monitorSettings

/** Accepts any text, because the form requests a preview while the user is still typing. */
const typed = (description: string, example: string, read: (text: string) => string) =>
  Type.String({ maxLength: 320, expects: 'at most 320 characters', description, examples: [example], read })
const host = (description: string, example: string) =>
  typed(description, example, (text) => readPastedHost(text).host)

const ofTarget = {
  monitor_id: field(MonitorId, 'The monitor that is being changed, so that it is not counted twice'),
  address: typed('`target.address`', 'scout@acme.example', readMailbox),
  host: host('`target.host`', 'mx.acme.example'),
  mailbox_host: host('`target.mailbox.host`', 'imap.acme.example'),
  submission_host: host('`target.submission.host`', 'smtp.acme.example'),
  legacy_tls: field(Truth, 'Whether `legacy_tls` is set anywhere in the target', false),
}
const ofPreset = {
  preset: Preset,
  together: Type.Integer({
    minimum: 0,
    maximum: 1000,
    examples: [0],
    description: 'How many other new monitors of the customer get the preset with it',
  }),
}
const daily_budget = field(DailyBudget, 'The daily budget of an outgoing monitor. Leave it out for none')
const PreviewQuery = query({
  customer_id: NewOwner,
  ...partial({ ...timing, daily_budget, ...ofTarget, ...ofPreset }).properties,
})

export function registerMonitorPreview(app: ApiServer, context: ApiContext): void {
  addSettingsPreview(app, context)
  addChangePreview(app, context)
}

function addChangePreview(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['monitors'],
    operationId: 'previewMonitorChange',
    summary: 'Compare the time to alert before and after a change',
    description: 'For up to 500 monitors. Nothing is saved. Omitted settings stay as they are.',
    body: ChangeToPreview,
    response: { 200: ChangePreview },
  }
  app.post('/monitors/preview', { config: { needs: 'write' }, schema }, async ({ identity, body }) => {
    const installation = await context.backing()
    return await read(context, identity.customer_id, (sql) =>
      previewChange({ ...context, sql }, identity, body, installation),
    )
  })
}

function addSettingsPreview(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['monitors'],
    operationId: 'previewMonitor',
    summary: 'Preview time to alert, messages per day and warnings',
    description: 'Nothing is saved. Omitted settings are derived, also for a `monitor_id`.',
    querystring: PreviewQuery,
    response: { 200: Preview },
  }
  app.get('/monitors/preview', { config: { needs: 'read' }, schema }, async ({ identity, query }) => {
    const customer_id = customerOf(identity, query.customer_id)
    const { kind = 'roundtrip', daily_budget = null, together = 0, monitor_id } = query
    const target = {
      address: query.address,
      host: query.host || undefined,
      mailbox: { host: query.mailbox_host },
      submission: query.submission_host ? { host: query.submission_host } : undefined,
    }
    const wish = forKind(kind, wishOf(query))
    const looked_up = await lookUpRoutes(context, sendsMail(kind) ? target : {})
    return await read(context, customer_id, async (sql) => {
      const level = await levelOf(sql, customer_id)
      const stored =
        monitor_id === undefined ? undefined : await findBareMonitor(sql, customer_id, monitor_id)
      const draft = {
        customer_id,
        kind,
        daily_budget,
        wish,
        level,
        looked_up,
        target: target as MonitorTarget,
      }
      // The others have their own mailboxes, and share only the operator's accounts with it.
      const companions = Array.from({ length: together }, (_, index) => ({
        ...draft,
        id: `companion ${index}`,
        stored: 'none' as const,
        looked_up: { mx: [], routes: 0 },
        target: { ...draft.target, address: '' },
      }))
      const own = { ...draft, ...(stored ? { id: stored.id } : { id: 'new', stored: 'none' as const }) }
      const { derived } = await deriveAll({ sql, settings: context.settings }, [own, ...companions])
      const { settings, warnings } = found(derived[0], 'monitor')
      const monitor = { ...settings, kind, daily_budget, target }
      const { escalation_policy_id = stored ? null : await findOnlyPolicyId(sql, customer_id) } = query
      const effective_team_policy_id = stored?.effective_team_policy_id ?? level.team_policy_id
      const [time] = await expectedTimesToAlert(sql, [
        { ...monitor, id: stored?.id ?? null, customer_id, escalation_policy_id, effective_team_policy_id },
      ])
      const errors = [...timingErrors(draft, level, stored?.wish), ...beyondLevel(wish, level, stored?.wish)]
      const others = takesBudget(kind) ? await listSendingUses(sql, customer_id, monitor_id ?? null) : null
      return {
        settings,
        sending: others && { ...sendingFigures(monitor, others), vantages: monitor.vantages },
        detection_bound_s: errors.length > 0 ? null : (time?.detection_bound_s ?? null),
        errors,
        messages_per_day: volumeOf(mailboxUseOf(monitor, looked_up)),
        warnings: [
          ...slowedWarning(settings),
          ...warnings(),
          ...(others ? sendingWarnings(monitor, others) : []),
          ...(query.legacy_tls ? [legacyTlsWarning] : []),
        ],
        service_level: level.name,
        level_preset: level.preset,
        period_min_s: level.period_min_s,
        vantages_max: level.vantages,
        modes: modesGranted(level),
      }
    })
  })
}
