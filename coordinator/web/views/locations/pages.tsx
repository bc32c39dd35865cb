import { CollectionPages } from '../../setup/collection.tsx'
import { probes } from '../../setup/probes.tsx'
import { useSession } from '../../state/session.tsx'
import { LocationsPage } from './locations-page.tsx'

export const ProbePages = () =>
  useSession().route.id === '' ? <LocationsPage /> : <CollectionPages of={probes} />
