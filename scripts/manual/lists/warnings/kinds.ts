import { formatDuration } from '../../../../common/durations.ts'
import {
  anchorOfKeyword,
  type Keyword,
  warningKeywords,
} from '../../../../coordinator/core/notifications/keywords.ts'
import { faultTiming } from '../../../../coordinator/core/warnings/fault.ts'
import {
  faultKinds,
  kindOf,
  ownKindOf,
  timingOf,
  type WarningKind,
  warningKinds,
} from '../../../../coordinator/core/warnings/kinds.ts'
import { anchor, blocks, code } from '../../markdown.ts'
import { unindented } from '../multiline.ts'
import { aboutDomains } from './domains.ts'
import type { WarningHelp } from './help.ts'
import { aboutMonitors } from './monitors.ts'
import { aboutDestinations, aboutInstallation, aboutProbes } from './own.ts'
import { aboutReporters } from './reporters.ts'

type Group = { heading: string; intro?: string; help: Partial<Record<WarningKind, WarningHelp>> }

const groups: Group[] = [
  { heading: 'Warnings about a monitor', help: aboutMonitors },
  {
    heading: 'Warnings about a domain',
    intro: `These warnings appear on the domain's monitors, and each names the exact fault and its fix.

      Anybody can send a DMARC or TLS report, so a report opens a warning only if it passes DKIM, and its
      sender first reported on the domain at least 36 hours earlier. A patient stranger can meet these
      conditions too.`,
    help: aboutDomains,
  },
  {
    heading: 'Warnings from a reporter',
    intro: `These warnings go to the **Owner** of the [reporter](../testing/reporter.md), and never
      escalate. A customer's warnings go to the policies of its running monitors, and wait while maintenance
      covers the whole customer. The operator's warnings go to the operator's destinations.`,
    help: aboutReporters,
  },
  { heading: 'Warnings about a destination', help: aboutDestinations },
  { heading: 'Warnings about a probe', help: aboutProbes },
  { heading: 'Warnings about the installation', help: aboutInstallation },
]

function severityOf(name: WarningKind, { severeIf }: WarningHelp): string | undefined {
  const { isSevere = () => false } = kindOf(name)
  const depends = isSevere('highest') && !isSevere('normal')
  if (depends !== (severeIf !== undefined))
    throw new Error(`${name} needs \`severeIf\` exactly if its severity depends on its urgency`)
  if (severeIf) return `Severe if ${severeIf}`
  if (isSevere('normal')) return 'Always severe'
  return ownKindOf(name) ? undefined : 'Not severe'
}

function faultOf(name: WarningKind): string | undefined {
  if (!faultKinds.includes(name)) return undefined
  const { opensAfterMs } = timingOf(name)
  // Without a delay, the kind's own text says when it opens.
  if (opensAfterMs === faultTiming.opensAfterMs || opensAfterMs === 0) return '[Fault](#faults)'
  return `[Fault](#faults), opens after ${formatDuration(opensAfterMs)}`
}

function factsOf(name: WarningKind, help: WarningHelp): string {
  const keywordOf: Partial<Record<WarningKind, Keyword>> = warningKeywords
  const keyword = keywordOf[name]
  return [
    code(name),
    severityOf(name, help),
    faultOf(name),
    keyword && `Sent as [${keyword}](../alerts/messages.md#${anchorOfKeyword(keyword)})`,
    kindOf(name).isNeverPaid && 'Never by SMS or call',
  ]
    .filter(Boolean)
    .join(' · ')
}

function section(name: WarningKind, help: WarningHelp): string {
  const advice = ownKindOf(name)?.advice.replace(/\b[A-Z]+(_[A-Z]+)+\b/g, code)
  return blocks(
    `### ${anchor(name)}${kindOf(name).title}`,
    factsOf(name, help),
    unindented(help.means),
    unindented(help.todo ?? advice ?? ''),
  )
}

export const render = (): string =>
  blocks(
    ...groups.flatMap(({ heading, intro, help }) => [
      `## ${heading}`,
      intro && unindented(intro),
      ...warningKinds.map((name) => help[name] && section(name, help[name])),
    ]),
  )
