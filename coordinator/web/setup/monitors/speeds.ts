/** The speeds that a monitor's form offers, and their figures. Pure. */
import { followUpTimes, overdueSMin } from '../../../../common/follow-up.ts'
import { isService, type Kind } from '../../../../common/monitor-types/kinds.ts'
import { wishNames } from '../../../core/monitors/settings/wish.ts'
import { amount } from '../../../core/text/numbers.ts'
import type { Monitor, MonitorPreview } from '../../api/resources.ts'
import type { Values } from '../../forms/values.ts'
import { seconds } from '../../text/time.ts'

/** `standard` is for the monitors to which no preset applies: service checks, and those with a budget. */
export type Speed = 'quick' | 'classic' | 'standard' | 'custom'

export const speedTexts: Record<Speed, { name: string; about: string }> = {
  quick: { name: 'Quick', about: 'Tests again as soon as a message is late.' },
  classic: { name: 'Classic', about: 'Fewer messages, and tolerates mail that is 10 minutes late.' },
  standard: { name: 'Standard', about: 'A short restart of the server wakes nobody.' },
  custom: { name: 'Custom', about: 'Set some timings yourself. The others stay automatic.' },
}

export const timingNames = [
  'period_s',
  'timeout_s',
  'retest_wait_s',
  'hard_confirm_s',
  'slow_s',
  'open_period_s',
  'mode',
  'follow_up',
] as const

export const timingsOf = (settings: Values): Values =>
  Object.fromEntries(timingNames.map((name) => [name, settings[name]]))

export const takesPreset = (kind: Kind, { daily_budget }: Values): boolean =>
  !isService(kind) && daily_budget === undefined

/** The form holds only what is set, so an empty field means that the value is derived. */
export function withoutDerived(monitor: Monitor): Values {
  const derived: string[] = wishNames.filter((name) => !monitor.set_fields.includes(name))
  return Object.fromEntries(
    Object.entries(monitor).filter(([name]) => name !== 'set_fields' && !derived.includes(name)),
  )
}

/** Without the list, a typed value that equals the derived one would stay derived. */
export const withSetFields = (change: Values, values: Values): Values =>
  wishNames.some((name) => name in change)
    ? { ...change, set_fields: wishNames.filter((name) => values[name] !== undefined) }
    : change

/** Follow-up tests end a test before its timeout, and they wait for a reply that is merely slow. */
export function timeoutHints(settings: MonitorPreview['settings'] | undefined, overdueS: number | null) {
  const times = settings?.follow_up
    ? followUpTimes({ ...settings, overdue_s: overdueS ?? overdueSMin })
    : null
  if (times === null)
    return {
      timeout_s: `A test that takes longer has failed. ${
        settings?.follow_up ? 'This is too short for follow-up tests' : 'A shorter one alerts sooner'
      }`,
      slow_s: 'A test that takes longer shows as slow, without an alert',
    }
  return {
    timeout_s:
      `Follow-up tests fail a test after ${seconds(times.timeoutS)} already, so a shorter timeout ` +
      'alerts no sooner. Greylisted mail gets this long',
    slow_s:
      'A test that takes longer shows as slow. Follow-up tests wait a minute more, ' +
      'so a higher threshold can delay the alert',
  }
}

/** `detection_bound_s` is null while the settings are invalid. */
export type Figures = { detection_bound_s: number | null; messages_per_day: number }

type Previewed = Pick<MonitorPreview, 'detection_bound_s' | 'messages_per_day'>

/** For several monitors: the longest time, and all of their messages. */
export function figuresOf(previews: readonly Previewed[]): Figures {
  const bounds = previews.map(({ detection_bound_s }) => detection_bound_s)
  return {
    detection_bound_s: bounds.includes(null) ? null : Math.max(...bounds.map(Number)),
    messages_per_day: previews.reduce(
      (sum, { messages_per_day: { received, sent } }) => sum + Math.max(received, sent),
      0,
    ),
  }
}

export const figureLines = ({ detection_bound_s: boundS, messages_per_day }: Figures): string =>
  [
    boundS !== null && `Within ${seconds(Math.ceil(boundS))}`,
    messages_per_day > 0 && `${amount(messages_per_day)} messages a day`,
  ]
    .filter(Boolean)
    .join('\n')
