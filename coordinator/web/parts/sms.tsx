/** Notifications on any channel, with their delivery status. */

import { measured } from '../../core/text/numbers.ts'
import type { Notification } from '../api/resources.ts'
import { incidentHref } from '../links.ts'
import { channelName } from '../text/destinations.ts'
import { timeOf } from '../text/time.ts'
import { deliveryMark, notificationMark, notificationWord } from '../text/verdicts.ts'
import { Mark } from './mark.tsx'
import { Moment } from './time.tsx'

const tones: Partial<Record<Notification['kind'], string>> = { resolved: 'good', down: 'bad' }

export function NotificationList({ notifications }: { notifications: readonly Notification[] }) {
  return (
    <ol class="sms-list">
      {notifications.map((notification) => (
        <NotificationItem key={notification.id} notification={notification} />
      ))}
    </ol>
  )
}

function NotificationItem({ notification }: { notification: Notification }) {
  return (
    <li class="sms">
      <p class="sms-head">
        <Moment time={notification.accepted_at ?? notification.due_at} seconds />
        <span>
          {notification.incident_id === null ? (
            notificationWord(notification)
          ) : (
            <a href={incidentHref(notification.incident_id)}>{notificationWord(notification)}</a>
          )}
          {` via ${channelName(notification.channel)} to `}
          {notification.contact_name && `${notification.contact_name}, `}
          <span class="sms-address num">{notification.address}</span>
        </span>
      </p>
      <p class={`bubble bubble-${tones[notification.kind] ?? 'plain'}`}>{notification.text}</p>
      <p class="sms-foot">
        <Mark mark={notificationMark(notification.state)} />
        <span>{deliverySummary(notification)}</span>
        {notification.delivery !== null && <Mark mark={deliveryMark(notification.delivery)} />}
      </p>
      {notification.last_error !== null &&
        (notification.state !== 'accepted' || notification.delivery === 'failed') && (
          <p class="sms-error">{notification.last_error}</p>
        )}
    </li>
  )
}

/** Which gateway accepted the notification, how quickly, and on which attempt. */
function deliverySummary(notification: Notification): string {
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
