import { useSession } from '../state/session.tsx'
import { DrillPage } from './drill-page.tsx'
import { DrillList } from './list.tsx'
import { PreviewPage } from './preview.tsx'

export function DrillPages() {
  const { id, params } = useSession().route
  if (id === 'new' && (params.policy ?? params.monitor) !== undefined) return <PreviewPage />
  return id === '' || id === 'new' ? <DrillList /> : <DrillPage key={id} id={id} />
}
