/** Notifications on any channel, with their delivery status. */

import { measured } from '../../core/text/numbers.ts'
import type { Notification } from '../api/resources.ts'
import { incidentHref } from '../links.ts'
import { channelName } from '../text/destinations.ts'
import { timeOf } from '../text/time.ts'
import { deliveryMark, notificationMark, notificationWord } from '../text/verdicts.ts'
import { Mark } from './mark.tsx'
import { Moment } from './time.tsx'

export function SmsList({ pages }: { pages: readonly Notification[] }) {
  return (
    <ol class="sms-list">
      {pages.map((notification) => (
        <Sms key={notification.id} page={notification} />
      ))}
    </ol>
  )
}

function Sms({ page }: { page: Notification }) {
  return (
    <li class="sms">
      <p class="sms-head">
        <Moment time={page.accepted_at ?? page.due_at} seconds />
        <span>
          {page.incident_id === null ? (
            notificationWord(page)
          ) : (
            <a href={incidentHref(page.incident_id)}>{notificationWord(page)}</a>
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
        <Mark mark={notificationMark(page.state)} />
        <span>{fate(page)}</span>
        {page.delivery !== null && <Mark mark={deliveryMark(page.delivery)} />}
      </p>
      {page.last_error !== null && (page.state !== 'accepted' || page.delivery === 'failed') && (
        <p class="sms-fault">{page.last_error}</p>
      )}
    </li>
  )
}

/** Which gateway accepted the notification, how quickly, and on which attempt. */
function fate(notification: Notification): string {
  const parts: string[] = []
  if (notification.channel === 'sms' && notification.gateway !== null)
    parts.push(
      notification.state === 'accepted' ? `by ${notification.gateway}` : `via ${notification.gateway}`,
    )
  const { accepted_at, due_at } = notification
  if (accepted_at !== null)
    parts.push(`${measured(Math.max(0, timeOf(accepted_at) - timeOf(due_at)))} after it was due`)
  if (notification.attempts > 1) parts.push(`attempt ${notification.attempts}`)
  return parts.join(', ')
}
