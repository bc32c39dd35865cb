/**
 * Every setting of a monitor, once. The API's schemas, the columns that are read and written, and what makes
 * a new order for the probes all follow from here.
 *
 * To add a setting: its line in `monitorSettings` and its default; its column in a new migration, with a
 * default for the monitors that exist; and if probes must know it, its line in `PlanRules`
 * (common/wire/assignment.ts).
 */
import { type Static, Type } from 'typebox'
import { kinds, type MonitorTarget, planMembers } from '../../common/wire/assignment.ts'
import { field, Mode, Name, oneOf, PolicyId, Seconds, SystemId } from './schemas.ts'
import { Target } from './target.ts'

/** With the bounds that hold whatever the contract grants. */
export const monitorSettings = {
  name: field(Name, 'The name of the monitor. It appears at the start of SMS alerts'),
  kind: field(
    oneOf(...kinds),
    'The monitor type. `roundtrip`: sends a test message and waits for the reply. `mailbox`: sends a test ' +
      'message and looks for it in the mailbox. `smtp`, `imap`, `pop3`: connects to the service and checks ' +
      'its responses',
    'roundtrip',
  ),
  target: Target,
  period_s: field(Seconds(1, 86_400, 1200), 'How often each location runs a test, in seconds'),
  timeout_s: field(Seconds(2, 6 * 3600, 600), 'How long a test may take before it fails, in seconds'),
  slow_s: field(Seconds(1, 6 * 3600, 120), 'How long a test may take before it counts as slow, in seconds'),
  retest_wait_s: field(
    Seconds(1, 3600, 30),
    'How long a probe waits after a failed test before it tests again, in seconds',
  ),
  hard_confirm_s: field(
    Seconds(0, 3600, 180),
    'How long a permanent error (such as a 5xx rejection, bounce, unknown domain or failed login) must ' +
      'last before an alert is sent, in seconds',
  ),
  open_period_s: field(
    Seconds(1, 86_400, 300),
    'How often each location runs a test while an incident is open, in seconds',
  ),
  vantages: Type.Integer({
    minimum: 1,
    maximum: 50,
    examples: [3],
    description: 'The number of locations to test from',
  }),
  quorum: Type.Integer({
    minimum: 1,
    maximum: 50,
    examples: [2],
    description: 'How many independent locations must see a failure before the monitor is down',
  }),
  mode: Mode,
  follow_up: field(
    Type.Boolean(),
    'For round trips and mailbox checks: when a reply is overdue by the history of the monitor, send ' +
      'follow-up tests, and fail before `timeout_s` if those go unanswered too',
    false,
  ),
  accept_echo: field(
    Type.Boolean(),
    'Also accept a test message that comes back without a responder timestamp, as from a plain forward',
    false,
  ),
  escalation_policy_id: field(
    Type.Union([PolicyId, Type.Null()]),
    'The escalation policy that decides who is alerted; null to alert nobody',
    '01a10b2a-50ee-76b1-af03-675a1600a35a',
  ),
  mail_system_id: field(
    Type.Union([SystemId, Type.Null()]),
    'The mail system (group of monitors) it belongs to. Monitors of one mail system that fail together ' +
      'share one alert; null for none',
    null,
  ),
}

/** No setting: it stands for some of them (manage/presets.ts). */
export const Preset = field(
  oneOf('quick', 'classic'),
  'Fills in `follow_up` and `period_s` of a round trip or mailbox check, unless they are given too. ' +
    '`quick`: follow-up tests, at the shortest interval down to 5 minutes that the service level and all ' +
    'sending limits allow; with three or more locations, 20 minutes. `classic`: none, and 20 minutes',
  'quick',
)
export type Preset = Static<typeof Preset>

type SettingName = keyof typeof monitorSettings
/** As they are stored: the target names a password in the place of holding it (manage/login.ts). */
export type MonitorSettings = {
  [K in SettingName]: K extends 'target' ? MonitorTarget : Static<(typeof monitorSettings)[K]>
}

/**
 * The defaults of settings that depend on the contract or on each other are in monitor-timing.ts.
 */
export const monitorDefaults = {
  retest_wait_s: 30,
  hard_confirm_s: 180,
  follow_up: false,
  accept_echo: false,
  escalation_policy_id: null,
  mail_system_id: null,
} satisfies Partial<MonitorSettings>

export const settingNames = Object.keys(monitorSettings) as SettingName[]

/** The settings alone, of a row that holds more. */
export const settingsOf = (row: MonitorSettings): MonitorSettings =>
  Object.fromEntries(settingNames.map((name) => [name, row[name]])) as MonitorSettings

/** What a probe is told of the monitor. */
export const planSettings = settingNames.filter((name) => planMembers.includes(name))
