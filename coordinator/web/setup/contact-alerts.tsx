import type { Contact } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { PagedList } from '../parts/page.tsx'
import { NotificationList } from '../parts/sms.tsx'
import { useSession } from '../state/session.tsx'

/** What a contact has been sent, newest first. */
export function ContactAlerts({ item }: { item: Contact }) {
  const { loads, notifications } = useSession().state
  const path = apiUrl('/pages', { contact_id: item.id })
  const changes = [...notifications.values()]
    .filter(({ customer_id }) => customer_id === item.customer_id)
    .map(({ id, state, delivery, attempts }) => `${id}${state}${delivery}${attempts}`)
  return (
    <PagedList
      key={path}
      title="Recent alerts"
      path={path}
      pageSize={10}
      version={`${loads} ${changes.join()}`}
      empty="None yet."
    >
      {(items) => <NotificationList notifications={items} />}
    </PagedList>
  )
}
