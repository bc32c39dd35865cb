/** The Quick or Classic choice, each with its maximum time to alert and message volume. */
import { useId } from 'preact/hooks'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { amount } from '../../../core/text/numbers.ts'
import type { MonitorPreview } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import type { Params } from '../../links.ts'
import { useDebounced, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { seconds } from '../../text/time.ts'

/** `detection_bound_s` is null while the other settings are invalid. */
type Figures = { detection_bound_s: number | null; messages_per_day: number; period_s: number }

const presets: readonly { preset: Preset; name: string; about: string }[] = [
  { preset: 'quick', name: 'Quick', about: 'Sends follow-up messages when a reply is overdue.' },
  { preset: 'classic', name: 'Classic', about: 'Waits for the full timeout, and then tests again.' },
]

type Props = { value: Preset; onChange: (preset: Preset) => void; note?: string }

export function PresetChoice({
  value,
  onChange,
  note,
  figures,
}: Props & { figures: Record<Preset, Figures> | undefined }) {
  const id = useId()
  return (
    <fieldset class="presets field-wide">
      <legend>How soon to alert</legend>
      {presets.map(({ preset, name, about }) => (
        <label key={preset} class={preset === value ? 'preset chosen' : 'preset'}>
          <input type="radio" name={id} checked={preset === value} onChange={() => onChange(preset)} />
          <span>
            <strong>{name}</strong>
            {figures && <span class="preset-figures">{figureText(figures[preset])}</span>}
            <span class="fact-note">{about}</span>
          </span>
        </label>
      ))}
      {note !== undefined && <p class="field-hint">{note}</p>}
    </fieldset>
  )
}

function figureText({ detection_bound_s: boundS, messages_per_day, period_s }: Figures): string {
  const cost = `${amount(messages_per_day)} messages a day, every ${seconds(period_s)}`
  return boundS === null ? cost : `Alert within ${seconds(Math.ceil(boundS))} · ${cost}`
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

function figuresOf(previews: readonly MonitorPreview[]): Figures {
  const bounds = previews.map(({ detection_bound_s }) => detection_bound_s)
  return {
    detection_bound_s: bounds.includes(null) ? null : Math.max(...bounds.map(Number)),
    messages_per_day: previews.reduce(
      (sum, { messages_per_day: { received, sent } }) => sum + Math.max(received, sent),
      0,
    ),
    period_s: Math.max(...previews.map(({ settings }) => settings.period_s)),
  }
}
