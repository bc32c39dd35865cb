import type { Incident } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { CorrectionActions } from '../../parts/correction.tsx'
import { useSession } from '../../state/session.tsx'

/** Only an incident that has ended can be corrected. */
export function IncidentCorrection({ incident: { id, resolved_at, correction } }: { incident: Incident }) {
  const { api, dispatch } = useSession()
  if (resolved_at === null) return null
  const reload = async () =>
    dispatch({ type: 'incidents_loaded', incidents: [await api.get(apiUrl('/incidents/:id', { id }))] })
  return <CorrectionActions subject={{ incident_id: id }} correction={correction} onChange={reload} />
}
