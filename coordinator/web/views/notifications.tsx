import { Page } from '../parts/page.tsx'
import { Empty } from '../parts/panel.tsx'
import { NotificationList } from '../parts/sms.tsx'
import { notificationsInOrder } from '../state/select.ts'
import { useSession } from '../state/session.tsx'

export function NotificationsPage() {
  const notifications = notificationsInOrder(useSession().state.notifications.values())
  return (
    <Page
      title="Notifications"
      about="The latest alerts and recovery notifications. Each incident lists its own."
    >
      <div class="panel">
        {notifications.length === 0 ? (
          <Empty title="No notifications yet." />
        ) : (
          <NotificationList notifications={notifications} />
        )}
      </div>
    </Page>
  )
}
