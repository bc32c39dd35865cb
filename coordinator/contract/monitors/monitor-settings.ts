/**
 * Every setting of a monitor, declared once. The API's schemas, the configuration file and the database
 * column lists are all derived from this file.
 *
 * A new setting also needs a column, with a default for existing monitors, and a field in
 * web/setup/monitors. If probes need it, add it to `PlanRules` in common/wire/assignment.ts.
 */

import { type Static, type TSchema, Type } from 'typebox'
import { kinds, monitorTypes } from '../../../common/monitor-types/kinds.ts'
import { type MonitorTarget, planFields } from '../../../common/wire/assignment.ts'
import { budgetMin } from '../../core/monitors/quotas/budget.ts'
import { derivedNames, wishNames } from '../../core/monitors/settings/wish.ts'
import { differences } from '../../core/text/differences.ts'
import { nameSchemas } from '../names.ts'
import { field, Mode, Name, oneOf, PolicyId, Seconds, SystemId } from '../schemas.ts'
import { Target } from './target.ts'

const typeSummaries = [...Map.groupBy(kinds, (kind) => monitorTypes[kind].summary)]
  .map(([summary, group]) => `${group.map((kind) => `\`${kind}\``).join(', ')}: ${summary}`)
  .join('. ')

export const DailyBudget = Type.Integer({ minimum: budgetMin(1), maximum: 1_000_000, examples: [50] })

/**
 * These bounds apply to every service level. Settings without a default are derived unless they are set
 * (core/monitors/settings).
 */
const settings = {
  name: { schema: field(Name, 'The name of the monitor. It appears at the start of SMS alerts') },
  kind: { schema: field(oneOf(...kinds), `The monitor type. ${typeSummaries}`, 'roundtrip') },
  target: { schema: Target },
  daily_budget: {
    default: null,
    schema: field(
      Type.Union([DailyBudget, Type.Null()]),
      'The most messages that an outgoing monitor sends in 24 hours, over all locations and also during ' +
        'incidents; null for no limit. It lengthens `period_s` as needed, sets `open_period_s` to match, ' +
        'and turns `follow_up` off',
      null,
    ),
  },
  period_s: { schema: field(Seconds(1, 86_400, 1200), 'How often each location runs a test, in seconds') },
  timeout_s: {
    schema: field(Seconds(2, 6 * 3600, 600), 'How long a test may take before it fails, in seconds'),
  },
  slow_s: {
    schema: field(Seconds(1, 6 * 3600, 120), 'How long a test may take before it counts as slow, in seconds'),
  },
  retest_wait_s: {
    schema: field(
      Seconds(1, 3600, 30),
      'How long a probe waits after a failed test before it tests again, in seconds',
    ),
  },
  hard_confirm_s: {
    schema: field(
      Seconds(0, 3600, 180),
      'How long a permanent error (such as a 5xx rejection, bounce, unknown domain or failed login) must ' +
        'last before an alert is sent, in seconds',
    ),
  },
  open_period_s: {
    schema: field(
      Seconds(1, 86_400, 300),
      'How often each location runs a test while an incident is open, in seconds',
    ),
  },
  vantages: {
    schema: Type.Integer({
      minimum: 1,
      maximum: 50,
      examples: [3],
      description: 'The number of locations to test from',
    }),
  },
  quorum: {
    schema: Type.Integer({
      minimum: 1,
      maximum: 50,
      examples: [2],
      description: 'How many independent locations must see a failure before the monitor is down',
    }),
  },
  mode: { schema: Mode },
  follow_up: {
    schema: field(
      Type.Boolean(),
      'For monitors that send a message: when a reply is overdue by the history of the monitor, send ' +
        'follow-up tests, and fail before `timeout_s` if those go unanswered too',
      false,
    ),
  },
  accept_echo: {
    default: false,
    schema: field(
      Type.Boolean(),
      'Also accept a test message that comes back without a responder timestamp. That needs a forward ' +
        'to the return address of every location, so prefer the type `forward`',
      false,
    ),
  },
  escalation_policy_id: {
    default: null,
    schema: field(
      Type.Union([PolicyId, Type.Null()]),
      "The customer's escalation policy; null for none. A new monitor gets the customer's only policy by " +
        'default. A team policy alerts either way',
      '01a10b2a-50ee-76b1-af03-675a1600a35a',
    ),
  },
  mail_system_id: {
    default: null,
    schema: field(
      Type.Union([SystemId, Type.Null()]),
      'The mail system (group of monitors) it belongs to. Monitors of one mail system that fail together ' +
        'share one alert; null for none',
      null,
    ),
  },
}

export const Preset = field(
  oneOf('quick', 'classic'),
  'The speed of a monitor that sends a message. `quick`: follow-up tests, and a test from some location ' +
    'every 5 minutes. `classic`: none, and an interval of 20 minutes. The service level and sending limits ' +
    "can lengthen both. Default: the service level's, or else `classic`",
  'quick',
)
export type Preset = Static<typeof Preset>

export const SetFields = Type.Array(oneOf(...wishNames), {
  maxItems: wishNames.length,
  uniqueItems: true,
  description: 'The settings that a user has set. Mailscout derives the others, and keeps them right',
  examples: [['preset']],
})

type SettingName = keyof typeof settings
export const settingNames = Object.keys(settings) as SettingName[]

export const monitorSettings = Object.fromEntries(
  settingNames.map((name) => [name, settings[name].schema]),
) as {
  [K in SettingName]: (typeof settings)[K]['schema']
}

const releasable = <Schema extends TSchema>(schema: Schema) =>
  Type.Union([schema, Type.Null()], {
    description: `${(schema as { description?: string }).description}. Null lets Mailscout derive it`,
  })

/** What a request can say about the wish. */
export const wishValues = {
  ...(Object.fromEntries(derivedNames.map((name) => [name, releasable(monitorSettings[name])])) as {
    [K in (typeof derivedNames)[number]]: ReturnType<typeof releasable<(typeof monitorSettings)[K]>>
  }),
  preset: releasable(Preset),
}

export const wishChange = {
  ...wishValues,
  set_fields: field(
    SetFields,
    'Which settings are set afterwards, besides the preset and those that get another value. Without it, ' +
      'a setting that is sent with its present value stays as it is, set or derived',
  ),
}

/** As stored: the target refers to a password instead of containing it (manage/monitors/login.ts). */
export type MonitorSettings = {
  [K in SettingName]: K extends 'target' ? MonitorTarget : Static<(typeof monitorSettings)[K]>
}

type WithDefault = {
  [K in SettingName]: (typeof settings)[K] extends { default: unknown } ? K : never
}[SettingName]

export const monitorDefaults = Object.fromEntries(
  Object.entries(settings).flatMap(([name, setting]) =>
    'default' in setting ? [[name, setting.default]] : [],
  ),
) as Pick<MonitorSettings, WithDefault>

/** Picks the settings from a row that has other fields too. */
export const settingsOf = (row: MonitorSettings): MonitorSettings =>
  Object.fromEntries(settingNames.map((name) => [name, row[name]])) as MonitorSettings

/** The settings that are sent to probes. */
export const planSettings = settingNames.filter((name) => planFields.includes(name))

/** Whether it needs new assignments, because the test plan or its slots in the timetable differ. */
export const needsReassignment = (before: MonitorSettings, after: MonitorSettings): boolean =>
  [...planSettings, 'vantages' as const, 'follow_up' as const].some(
    (name) => differences(before[name], after[name]).length > 0,
  )

nameSchemas({ MonitorKind: monitorSettings.kind, Preset })
