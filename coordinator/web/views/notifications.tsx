import { Page } from '../parts/page.tsx'
import { Empty } from '../parts/panel.tsx'
import { NotificationList } from '../parts/sms.tsx'
import { notificationsInOrder } from '../state/select.ts'
import { useSession } from '../state/session.tsx'

export function NotificationsPage() {
  const notifications = notificationsInOrder(useSession().state.notifications.values())
  return (
    <Page
      title="Sent alerts"
      about="The latest alerts, also those about a recovery. Each incident lists its own."
    >
      <div class="panel">
        {notifications.length === 0 ? (
          <Empty title="No alerts yet." />
        ) : (
          <NotificationList notifications={notifications} />
        )}
      </div>
    </Page>
  )
}
