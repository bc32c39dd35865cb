/** Who sends as a domain. What cannot be fixed is folded. */

import { dateText } from '../../core/text/dates.ts'
import { amount, several } from '../../core/text/numbers.ts'
import type { ReportSummary } from '../../features/aggregate-reports/contract/summary.ts'
import { senderGroups, sumOf } from '../../features/aggregate-reports/core/report.ts'
import { groupTexts, shareText } from '../../features/aggregate-reports/core/text.ts'
import { Fold } from '../parts/fold.tsx'
import { Mark } from '../parts/mark.tsx'
import { Panel } from '../parts/panel.tsx'
import type { Mark as MarkText } from '../text/verdicts.ts'

type Sender = ReportSummary['senders'][number]

export function Senders({ senders }: Pick<ReportSummary, 'senders'>) {
  return senderGroups.map((group) => {
    const own = senders.filter((sender) => sender.group === group)
    if (own.length === 0) return null
    const { title, about } = groupTexts[group]
    const total = several(
      sumOf(own, ({ messages }) => messages),
      'message',
    )
    const canBeFixed = group === 'own' || group === 'unconfirmed'
    const content = (
      <>
        <p class="quiet">{about}</p>
        <ul class="record-rows">
          {(canBeFixed ? own.toSorted((a, b) => b.failed - a.failed) : own).map((sender) => (
            <Row key={sender.name} sender={sender} mark={canBeFixed ? markOf(sender) : null} />
          ))}
        </ul>
      </>
    )
    return canBeFixed ? (
      <Panel key={group} title={title} note={total}>
        {content}
      </Panel>
    ) : (
      <Fold key={group} title={`${title}: ${total}`}>
        {content}
      </Fold>
    )
  })
}

function markOf({ last_failed_on: failed, last_passed_on: passed }: Sender): MarkText {
  const meaning = ''
  if (failed === null) return { word: 'Passes', tone: 'good', shape: 'check', meaning }
  if (passed === null) return { word: 'Fails', tone: 'bad', shape: 'cross', meaning }
  if (failed > passed)
    return { word: `Fails, last passed on ${dateText(passed)}`, tone: 'bad', shape: 'cross', meaning }
  const word = `Last failed on ${dateText(failed)}`
  return failed === passed
    ? { word, tone: 'warn', shape: 'alert', meaning }
    : { word, tone: 'idle', shape: 'check', meaning }
}

function Row({ sender, mark }: { sender: Sender; mark: MarkText | null }) {
  const { name, messages, failed, spf_passed, dkim_passed, addresses, problems } = sender
  const figures = {
    Messages: amount(messages),
    Failed: amount(failed),
    SPF: shareText(spf_passed, messages),
    DKIM: shareText(dkim_passed, messages),
  }
  return (
    <li class="sender">
      <div>
        <h3>
          {name ?? 'Other senders'} {mark && <Mark mark={mark} />}
        </h3>
        <p class="quiet small">{addresses.filter((address) => address !== name).join(', ')}</p>
      </div>
      <Figures of={figures} />
      {problems.map(({ code, fails_dmarc, messages, detail, fix }) => (
        <p key={`${code} ${fails_dmarc}`} class={fails_dmarc ? '' : 'quiet small'}>
          {several(messages, 'message')}: {detail} {fails_dmarc ? <strong>{fix}</strong> : fix}
        </p>
      ))}
    </li>
  )
}

export const Figures = ({ of, class: extra = '' }: { of: Record<string, string>; class?: string }) => (
  <dl class={`num ${extra}`}>
    {Object.entries(of).map(([term, value]) => (
      <div key={term}>
        <dt class="quiet small">{term}</dt>
        <dd>{value}</dd>
      </div>
    ))}
  </dl>
)
