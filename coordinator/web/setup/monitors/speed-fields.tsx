/** How soon a monitor alerts: one choice, with the single timings under Custom. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Kind } from '../../../../common/monitor-types/kinds.ts'
import { takesBudget } from '../../../core/monitors/quotas/budget.ts'
import { restartTolerance } from '../../../core/monitors/restart-tolerance.ts'
import { useForm } from '../../forms/form.tsx'
import { Ask } from '../../forms/layout.tsx'
import type { Values } from '../../forms/values.ts'
import { Cards } from '../../parts/cards.tsx'
import { useSession } from '../../state/session.tsx'
import { BudgetField, ProposedBudget } from './budget-field.tsx'
import { type Preview, PreviewNotes, usePreview } from './preview.tsx'
import {
  figureLines,
  figuresOf,
  type Speed,
  settingsToPreview,
  speedOf,
  speedTexts,
  takesPreset,
  timingsOf,
} from './speeds.ts'
import { targetQuery } from './target-query.ts'
import { LocationFields, TimingFields } from './timing-fields.tsx'

type Props = { kind: Kind; customerId: string; monitorId?: string }

export function SpeedFields(props: Props) {
  const { kind, customerId, monitorId } = props
  const { values, set } = useForm()
  const { speed, offers, chosen, choose } = useSpeed(props)
  const cards = offers.map(([id, preview]) => ({
    id,
    ...speedTexts[id],
    ...(id === 'standard' && takesBudget(kind) && { about: 'Tests as often as the budget allows.' }),
    figures: preview.answer && preview.errors.length === 0 && figureLines(figuresOf([preview.answer])),
  }))
  const onInterval = (periodS: number) => {
    choose('custom')
    set('period_s', periodS)
  }
  return (
    <Ask
      title="How soon?"
      isWanted={useSession().route.params.show === 'speed'}
      about="The longest time from the start of an outage to the first alert."
    >
      {takesBudget(kind) &&
        (monitorId ? <BudgetField /> : <ProposedBudget kind={kind} customerId={customerId} />)}
      <Cards legend="How soon to alert" cards={cards} value={speed} onChange={choose} />
      {speed === 'custom' && <TimingFields kind={kind} hasBudget={values.daily_budget !== undefined} />}
      <PreviewNotes preview={chosen} showsLimits={speed === 'custom'} onInterval={onInterval} />
      <LocationFields usual={chosen.answer?.settings} />
    </Ask>
  )
}

function useSpeed({ kind, customerId, monitorId }: Props) {
  const { values, set, setWaiting } = useForm()
  const isNew = monitorId === undefined
  const hasPresets = takesPreset(kind, values)
  const usual: Speed = hasPresets ? 'quick' : 'standard'
  /** Undefined until the previews have shown which speed a saved monitor has. */
  const [picked, pick] = useState<Speed | undefined>(isNew ? usual : undefined)
  // A budget that is entered or removed changes the speeds on offer.
  const speed = picked && picked !== 'custom' && (picked === 'standard') === hasPresets ? usual : picked
  /** The timings that were set by hand, to which Custom returns. */
  const byHand = useRef<Values | null>(null)
  if (speed === 'custom') byHand.current = timingsOf(values)

  const { vantages, quorum, daily_budget, escalation_policy_id } = values
  const whose = { customer_id: customerId, monitor_id: monitorId, ...targetQuery(values.target) }
  const shared = { ...whose, kind, vantages, quorum, daily_budget, escalation_policy_id }
  const queryFor = (one: Exclude<Speed, 'custom'>) =>
    (one === 'standard') === hasPresets ? null : { ...shared, ...settingsToPreview(one, kind) }
  const previews: Record<Speed, Preview> = {
    quick: usePreview(queryFor('quick')),
    classic: usePreview(queryFor('classic')),
    standard: usePreview(queryFor('standard')),
    custom: usePreview(byHand.current && { ...shared, ...byHand.current }),
  }
  const ready: Speed[] = hasPresets ? ['quick', 'classic'] : ['standard']
  const chosen = previews[speed ?? usual]
  const setAll = (settings: Values) => {
    for (const [name, value] of Object.entries(settings)) if (values[name] !== value) set(name, value)
  }

  const answers = ready.flatMap((one) => (previews[one].answer ? [[one, previews[one].answer] as const] : []))
  const hasFailed = ready.some((one) => previews[one].failure !== null)
  useLayoutEffect(() => {
    if (picked === undefined && (answers.length === ready.length || hasFailed)) pick(speedOf(values, answers))
  }, [answers.length, hasFailed])
  // The timings of a speed depend on the locations and the target, so they follow those.
  useLayoutEffect(() => {
    if (speed === undefined || speed === 'custom') return
    if (isNew) setAll({ ...timingsOf(restartTolerance(kind)), preset: hasPresets ? speed : undefined })
    else if (chosen.answer && chosen.isCurrent) setAll(timingsOf(chosen.answer.settings))
  }, [speed, chosen.answer, chosen.isCurrent])

  const isAwaited = !isNew && speed !== undefined && speed !== 'custom' && chosen.isAwaited
  useLayoutEffect(() => setWaiting(isAwaited), [isAwaited])

  const choose = (next: Speed) => {
    if (next === 'custom' && speed !== 'custom')
      setAll({ ...(byHand.current ?? timingsOf(chosen.answer?.settings ?? values)), preset: undefined })
    pick(next)
  }
  const offers = [...ready, 'custom' as const].map((one) => [one, previews[one]] as const)
  return { speed, offers, chosen, choose }
}
