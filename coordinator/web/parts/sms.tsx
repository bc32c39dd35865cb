/** Notifications on any channel, and what became of them. */

import { measured } from '../../core/text/numbers.ts'
import type { Page } from '../api/resources.ts'
import { incidentHref } from '../links.ts'
import { channelName } from '../words/destinations.ts'
import { timeOf } from '../words/time.ts'
import { deliveryMark, pageMark, pageWord } from '../words/verdicts.ts'
import { Mark } from './mark.tsx'
import { Moment } from './time.tsx'

export function SmsList({ pages }: { pages: readonly Page[] }) {
  return (
    <ol class="sms-list">
      {pages.map((page) => (
        <Sms key={page.id} page={page} />
      ))}
    </ol>
  )
}

function Sms({ page }: { page: Page }) {
  return (
    <li class="sms">
      <p class="sms-head">
        <Moment time={page.accepted_at ?? page.due_at} seconds />
        <span>
          {page.incident_id === null ? (
            pageWord(page)
          ) : (
            <a href={incidentHref(page.incident_id)}>{pageWord(page)}</a>
          )}
          {` via ${channelName(page.channel)} to `}
          <span class="sms-address num">{page.address}</span>
        </span>
      </p>
      <p
        class={`bubble bubble-${page.kind === 'resolved' ? 'good' : page.kind === 'down' ? 'bad' : 'plain'}`}
      >
        {page.text}
      </p>
      <p class="sms-foot">
        <Mark mark={pageMark(page.state)} />
        <span>{fate(page)}</span>
        {page.delivery !== null && <Mark mark={deliveryMark(page.delivery)} />}
      </p>
      {page.last_error !== null && (page.state !== 'accepted' || page.delivery === 'failed') && (
        <p class="sms-fault">{page.last_error}</p>
      )}
    </li>
  )
}

/** Which gateway took it, how fast, and at which attempt. */
function fate(page: Page): string {
  const parts: string[] = []
  if (page.channel === 'sms' && page.gateway !== null)
    parts.push(page.state === 'accepted' ? `by ${page.gateway}` : `via ${page.gateway}`)
  if (page.accepted_at !== null)
    parts.push(`${measured(Math.max(0, timeOf(page.accepted_at) - timeOf(page.due_at)))} after it was due`)
  if (page.attempts > 1) parts.push(`attempt ${page.attempts}`)
  return parts.join(', ')
}
