/** The speeds that a monitor's form offers, and the single timings that each stands for. Pure. */
import { isService, type Kind, monitorTypes } from '../../../../common/monitor-types/kinds.ts'
import { restartTolerance } from '../../../core/monitors/restart-tolerance.ts'
import { amount } from '../../../core/text/numbers.ts'
import type { MonitorPreview } from '../../api/resources.ts'
import type { Values } from '../../forms/values.ts'
import { seconds } from '../../text/time.ts'

/** `standard` is for the monitors to which no preset applies: service checks, and those with a budget. */
export type Speed = 'quick' | 'classic' | 'standard' | 'custom'

export const speedTexts: Record<Speed, { name: string; about: string }> = {
  quick: { name: 'Quick', about: 'Tests again as soon as a message is late.' },
  classic: { name: 'Classic', about: 'Fewer messages, and tolerates mail that is 10 minutes late.' },
  standard: { name: 'Standard', about: 'A short restart of the server wakes nobody.' },
  custom: { name: 'Custom', about: 'Set each timing yourself.' },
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

/** An interval during an incident that fits the interval of either preset. */
const presetOpenPeriodS = 300

/**
 * What to ask the preview for. By the API's rule a preset keeps a monitor's own timeouts. The form hides
 * those unless the speed is Custom, so here a preset stands for the defaults of all of them.
 */
export function settingsToPreview(speed: Exclude<Speed, 'custom'>, kind: Kind): Values {
  if (speed === 'standard') return restartTolerance(kind)
  const { timeout_s, slow_s } = monitorTypes[kind].defaults
  return { preset: speed, timeout_s, slow_s, open_period_s: presetOpenPeriodS }
}

/** A speed is not stored, so a monitor has a speed only if it has every timing of it. */
export function speedOf(settings: Values, offers: readonly (readonly [Speed, MonitorPreview])[]): Speed {
  const matching = offers.find(([, offer]) =>
    timingNames.every((name) => offer.settings[name] === settings[name]),
  )
  return matching?.[0] ?? 'custom'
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
