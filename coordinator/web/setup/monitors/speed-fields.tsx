/** How soon a monitor alerts: one choice, with the single timings under Custom. */

import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Kind } from '../../../../common/monitor-types/kinds.ts'
import { takesBudget } from '../../../core/monitors/quotas/budget.ts'
import type { Monitor } from '../../api/resources.ts'
import { useForm } from '../../forms/form.tsx'
import { Ask } from '../../forms/layout.tsx'
import type { Values } from '../../forms/values.ts'
import { Cards } from '../../parts/cards.tsx'
import { useSession } from '../../state/session.tsx'
import { BudgetField, ProposedBudget } from './budget-field.tsx'
import { type Preview, PreviewNotes, usePreview } from './preview.tsx'
import { figureLines, figuresOf, type Speed, speedTexts, takesPreset, timingsOf } from './speeds.ts'
import { targetQuery } from './target-query.ts'
import { LocationFields, TimingFields } from './timing-fields.tsx'

type Props = { kind: Kind; customerId: string; monitor?: Monitor }

export function SpeedFields(props: Props) {
  const { kind, customerId, monitor } = props
  const { set } = useForm()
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
        (monitor ? <BudgetField /> : <ProposedBudget kind={kind} customerId={customerId} />)}
      <Cards legend="How soon to alert" cards={cards} value={speed} onChange={choose} />
      {speed === 'custom' && (
        <TimingFields kind={kind} settings={chosen.answer?.settings} overdueS={monitor?.overdue_s ?? null} />
      )}
      <PreviewNotes preview={chosen} showsLimits={speed === 'custom'} onInterval={onInterval} />
      <LocationFields settings={chosen.answer?.settings} />
    </Ask>
  )
}

function useSpeed({ kind, customerId, monitor }: Props) {
  const { values, set, setWaiting } = useForm()
  const hasPresets = takesPreset(kind, values)
  const [isCustom, setCustom] = useState(Object.values(timingsOf(values)).some((one) => one !== undefined))
  const [isPicked, setPicked] = useState(false)
  /** The timings that were set by hand, to which Custom returns. */
  const byHand = useRef<Values | null>(null)
  if (isCustom) byHand.current = timingsOf(values)

  const { vantages, quorum, daily_budget, escalation_policy_id, preset } = values
  const whose = { customer_id: customerId, monitor_id: monitor?.id, ...targetQuery(values.target) }
  const shared = { ...whose, kind, vantages, quorum, daily_budget, escalation_policy_id }
  const previews: Record<Speed, Preview> = {
    quick: usePreview(hasPresets ? { ...shared, preset: 'quick' } : null),
    classic: usePreview(hasPresets ? { ...shared, preset: 'classic' } : null),
    standard: usePreview(hasPresets ? null : shared),
    custom: usePreview(byHand.current && { ...shared, preset, ...byHand.current }),
  }
  const ofLevel = previews.quick.answer?.level_preset
  const usual = hasPresets
    ? ((preset as Speed | undefined) ?? ofLevel ?? monitor?.preset ?? 'quick')
    : 'standard'
  const speed = isCustom ? 'custom' : usual

  // A new monitor follows its service level if that names a speed. Otherwise Quick is proposed.
  const isProposed = monitor === undefined && hasPresets && !isPicked
  useLayoutEffect(() => {
    if (isProposed) set('preset', ofLevel ? undefined : 'quick')
  }, [isProposed, ofLevel])
  const isAwaited = isProposed && ofLevel === undefined && previews.quick.isAwaited
  useLayoutEffect(() => setWaiting(isAwaited), [isAwaited])

  const choose = (next: Speed) => {
    const timings = timingsOf((next === 'custom' && byHand.current) || {})
    for (const [name, value] of Object.entries(timings)) if (values[name] !== value) set(name, value)
    setCustom(next === 'custom')
    if (next !== 'quick' && next !== 'classic') return
    setPicked(true)
    set('preset', next)
  }
  const ready: Speed[] = hasPresets ? ['quick', 'classic'] : ['standard']
  const offers = [...ready, 'custom' as const].map((one) => [one, previews[one]] as const)
  return { speed, offers, chosen: previews[speed], choose }
}
