/** The readiness items, each with an anchor that the dashboard links to. */
import {
  otherTitles,
  type ReadinessId,
  readinessIds,
  readinessTitles,
} from '../../../coordinator/core/operations/readiness/ids.ts'
import { anchor, blocks, code } from '../markdown.ts'
import { aboutAlerts } from './readiness/alerts.ts'
import { aboutInstallation } from './readiness/installation.ts'
import { aboutProbes } from './readiness/probes.ts'

const texts: Record<ReadinessId, string> = { ...aboutAlerts, ...aboutProbes, ...aboutInstallation }

const sections = {
  'Do alerts reach people?': aboutAlerts,
  'Can the probes test?': aboutProbes,
  'Is the installation healthy?': aboutInstallation,
}

function entryOf(id: ReadinessId): string {
  const others: Partial<Record<ReadinessId, string>> = otherTitles
  const other = others[id] === undefined ? '' : `, also shown as **${others[id]}**`
  return blocks(`### ${anchor(id)}${readinessTitles[id]}`, `${code(id)}${other}. ${texts[id]}`)
}

export const render = (): string =>
  blocks(
    ...Object.entries(sections).flatMap(([title, section]) => [
      `## ${title}`,
      ...readinessIds.filter((id) => id in section).map(entryOf),
    ]),
  )
