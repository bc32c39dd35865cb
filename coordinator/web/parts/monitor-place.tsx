import { inUnicode } from '../../core/text/international-domains.ts'
import type { Monitor } from '../api/resources.ts'
import { groupHref } from '../links.ts'
import { showsCustomers } from '../state/select.ts'
import { useSession } from '../state/session.tsx'

/** A monitor's domain and, for an operator with customers, its customer. */
export function MonitorPlace({ monitor }: { monitor: Monitor }) {
  return (
    <>
      <a href={groupHref(monitor)}>{inUnicode(monitor.group)}</a>
      {showsCustomers(useSession()) && ` · ${monitor.customer_name}`}
    </>
  )
}
