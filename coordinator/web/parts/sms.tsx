/** Notifications on any channel, with their delivery status. */

import type { Notification } from '../api/resources.ts'
import { incidentHref } from '../links.ts'
import { channelName } from '../text/destinations.ts'
import { bubbleTone, deliveryProblem, deliverySummary } from '../text/notifications.ts'
import { deliveryMark, notificationMark, notificationWord } from '../text/verdicts.ts'
import { Mark } from './mark.tsx'
import { Moment } from './time.tsx'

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
  const problem = deliveryProblem(notification)
  return (
    <li class="sms">
      <p class="sms-head">
        <Moment time={notification.accepted_at ?? notification.first_due_at} seconds />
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
      <p class={`bubble bubble-${bubbleTone(notification)}`}>{notification.text}</p>
      <p class="sms-foot">
        <Mark mark={notificationMark(notification.state)} />
        <span>{deliverySummary(notification)}</span>
        {notification.delivery !== null && <Mark mark={deliveryMark(notification.delivery)} />}
      </p>
      {problem !== null && <p class="sms-error">{problem}</p>}
    </li>
  )
}
