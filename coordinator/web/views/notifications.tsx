import { secondMs } from '../../../common/durations.ts'
import { apiUrl } from '../api/routes.ts'
import { Page, PagedList } from '../parts/page.tsx'
import { NotificationList } from '../parts/sms.tsx'
import { useRound } from '../state/hooks.ts'

/** Drills and warnings send no events. */
const renewMs = 5 * secondMs

export function NotificationsPage() {
  return (
    <Page
      title="Sent alerts"
      about="Alerts, recoveries, warnings and drills, newest first. Each incident lists its own."
    >
      <PagedList path={apiUrl('/pages', { all: true })} version={useRound(renewMs)} empty="No alerts yet.">
        {(notifications) => <NotificationList notifications={notifications} />}
      </PagedList>
    </Page>
  )
}
