/** Previews the effect of a monitor's settings without saving them. */

import { Type } from 'typebox'
import { readMailbox } from '../../../common/typed.ts'
import { DailyBudget, monitorSettings, Preset } from '../../contract/monitors/monitor-settings.ts'
import { completeTiming, timingAfterEdit } from '../../contract/monitors/monitor-timing.ts'
import { readPastedHost } from '../../contract/monitors/pasted-host.ts'
import { ChangePreview, ChangeToPreview, Preview } from '../../contract/monitors/previews.ts'
import { field, MonitorId, NewOwner, partial, query, Truth } from '../../contract/schemas.ts'
import { takesBudget } from '../../core/monitors/quotas/budget.ts'
import { sendingFigures } from '../../core/monitors/quotas/sending-quota.ts'
import { legacyTlsWarning, sendingWarnings } from '../../core/monitors/setting-warnings.ts'
import { expectedTimesToAlert } from '../../flow/monitors/expected-time-to-alert.ts'
import { previewWarnings } from '../../flow/monitors/preview-warnings.ts'
import { levelOf } from '../../manage/access/known-customer.ts'
import { customerOf } from '../../manage/actor.ts'
import { previewChange } from '../../manage/monitors/change-preview.ts'
import { beyondLevel, modesGranted, timingErrors } from '../../manage/monitors/monitor-rules.ts'
import { presetSettings } from '../../manage/monitors/presets.ts'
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
    description: 'Nothing is saved. Omitted settings use their defaults.',
    querystring: PreviewQuery,
    response: { 200: Preview },
  }
  app.get('/monitors/preview', { config: { needs: 'read' }, schema }, async ({ identity, query }) => {
    const customer_id = customerOf(identity, query.customer_id)
    const target = {
      address: query.address,
      host: query.host || undefined,
      mailbox: { host: query.mailbox_host },
      submission: query.submission_host ? { host: query.submission_host } : undefined,
    }
    const { level, monitor, boundS } = await read(context, customer_id, async (sql) => {
      const { preset, together = 0, monitor_id } = query
      const level = await levelOf(sql, customer_id)
      const stored =
        monitor_id === undefined ? undefined : await findBareMonitor(sql, customer_id, monitor_id)
      const id = stored?.id ?? null
      // A preset starts from the monitor's stored timing settings.
      const kept = preset &&
        stored && { timeout_s: stored.timeout_s, slow_s: stored.slow_s, open_period_s: stored.open_period_s }
      const settings = { kind: 'roundtrip' as const, ...kept, ...query, target }
      const later = { all: together, of_customer: together }
      const [filled] = preset
        ? await presetSettings({ ...context, sql }, preset, [{ id, customer_id, level, settings }], later)
        : []
      const asked = completeTiming({ ...settings, ...filled, ...query }, level)
      const monitor = stored ? timingAfterEdit(stored, asked, level) : asked
      const effective_team_policy_id = stored?.effective_team_policy_id ?? level.team_policy_id
      const [time] = await expectedTimesToAlert(sql, [
        { ...monitor, id, customer_id, effective_team_policy_id },
      ])
      return { level, monitor, boundS: time?.detection_bound_s ?? null }
    })
    const errors = [...timingErrors(monitor), ...beyondLevel(monitor, level)]
    const { messages_per_day, warnings } = await previewWarnings(
      context,
      { ...monitor, customer_id, id: query.monitor_id ?? null, target },
      { seesProbes: identity.customer_id === null },
    )
    const use = { ...monitor, target }
    const others = takesBudget(monitor.kind)
      ? await read(context, customer_id, (sql) => listSendingUses(sql, customer_id, query.monitor_id ?? null))
      : null
    return {
      settings: monitor,
      sending: others && { ...sendingFigures(use, others), vantages: monitor.vantages },
      detection_bound_s: errors.length > 0 ? null : boundS,
      errors,
      messages_per_day,
      warnings: [
        ...warnings,
        ...(others ? sendingWarnings(use, others) : []),
        ...(query.legacy_tls ? [legacyTlsWarning] : []),
      ],
      service_level: level.name,
      period_min_s: level.period_min_s,
      vantages_max: level.vantages,
      modes: modesGranted(level),
    }
  })
}
