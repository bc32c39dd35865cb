/** Quick or Classic for several monitors at once, each with its maximum time to alert and its messages. */
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { apiUrl } from '../../api/routes.ts'
import type { Params } from '../../links.ts'
import { Cards } from '../../parts/cards.tsx'
import { useDebounced, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { type Figures, figureLines, figuresOf, speedTexts } from './speeds.ts'

type Props = {
  value: Preset
  onChange: (preset: Preset) => void
  figures: Record<Preset, Figures> | undefined
  note?: string
}

export function PresetChoice({ value, onChange, figures, note }: Props) {
  const cards = (['quick', 'classic'] as const).map((id) => ({
    id,
    ...speedTexts[id],
    figures: figures && figureLines(figures[id]),
  }))
  return (
    <div class="stack field-wide">
      <Cards legend="How soon to alert" cards={cards} value={value} onChange={onChange} />
      {note && <p class="field-hint">{note}</p>}
    </div>
  )
}

/** `queries` has one preview query per monitor that gets the preset. Returns undefined until loaded. */
export function usePresetPreviews(queries: readonly Params[]) {
  const { api } = useSession()
  const settled = useDebounced(JSON.stringify(queries), 200)
  const [loading] = useLoad(async () => {
    const asked: Params[] = JSON.parse(settled)
    const together = String(asked.length - 1)
    const previews = (preset: Preset) =>
      Promise.all(asked.map((query) => api.get(apiUrl('/monitors/preview', { ...query, preset, together }))))
    const [quick, classic] = await Promise.all([previews('quick'), previews('classic')])
    return { quick, classic }
  }, settled)
  if (loading.state !== 'ready' || loading.value.quick.length === 0) return undefined
  const { quick, classic } = loading.value
  return { ...loading.value, figures: { quick: figuresOf(quick), classic: figuresOf(classic) } }
}
