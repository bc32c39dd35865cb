import { apiUrl } from '../../api/routes.ts'
import { Incidents } from '../incidents/incident-table.tsx'
import { Changes } from './changes.tsx'
import type { TabProps } from './subject.ts'

export function HistoryTab({ of, checks: [checked] }: TabProps) {
  const path = apiUrl('/incidents', { customer_id: of.customer_id, domain: of.group })
  return (
    <>
      <Incidents title="Incidents" path={path} pageSize={20} empty="No incidents." />
      {checked.state === 'ready' && checked.value !== null && <Changes domain={checked.value} />}
    </>
  )
}
