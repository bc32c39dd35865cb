/** What a change of monitors makes worse for their alerts. */
import { several } from '../../core/text/numbers.ts'
import type { Api } from '../api/client.ts'
import type { MonitorChangeToPreview, PreviewedChange } from '../api/resources.ts'
import { seconds } from '../text/time.ts'
import type { Cost } from './cost.ts'

const monitorsPerRequest = 500

/** Splits monitors into as many as a preset, or its preview, takes at once. */
export const inBatches = <T>(monitors: readonly T[]): T[][] => [
  ...Map.groupBy(monitors, (_, index) => Math.floor(index / monitorsPerRequest)).values(),
]

export async function previewChange(
  api: Api,
  { monitor_ids, ...change }: MonitorChangeToPreview,
): Promise<PreviewedChange[]> {
  const previews = []
  for (const batch of inBatches(monitor_ids))
    previews.push(...(await api.send('POST', '/monitors/preview', { ...change, monitor_ids: batch })).data)
  return previews
}

const boundOf = ({ detection_bound_s }: PreviewedChange['after']): number => Math.ceil(detection_bound_s ?? 0)
const lossS = ({ before, after }: PreviewedChange): number => boundOf(after) - boundOf(before)

/** Of several monitors that become slower, the figures are those of the monitor that loses most. */
export function monitorCosts(previews: readonly PreviewedChange[]): Cost[] {
  const silenced = previews.filter(({ before, after }) => before.alerts_anybody && !after.alerts_anybody)
  const slower = previews.filter((one) => !silenced.includes(one) && lossS(one) > 0)
  const [worst] = slower.toSorted((a, b) => lossS(b) - lossS(a))
  const ofWhich = ([first, ...others]: readonly PreviewedChange[]) =>
    previews.length === 1
      ? ''
      : ` for ${first?.name}${others.length > 0 ? ` and ${several(others.length, 'other monitor')}` : ''}`
  const costs: Cost[] = []
  if (silenced.length > 0)
    costs.push({
      what: `Who is alerted${ofWhich(silenced)}`,
      before: 'The contacts of the policy',
      after: 'Nobody',
    })
  if (worst !== undefined)
    costs.push({
      what: `Time to alert${ofWhich([worst, ...slower.filter((one) => one !== worst)])}`,
      before: `Within ${seconds(boundOf(worst.before))}`,
      after: `Within ${seconds(boundOf(worst.after))}`,
    })
  return costs
}
