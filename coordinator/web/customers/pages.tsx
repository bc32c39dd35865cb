import { CollectionPages } from '../setup/collection.tsx'
import { customers } from '../setup/customers.tsx'
import { useSession } from '../state/session.tsx'
import { CustomerHome } from './home.tsx'
import { CustomerList } from './list.tsx'

export function CustomerPages() {
  const { id, action } = useSession().route
  if (id === '') return <CustomerList />
  return id === 'new' || action === 'edit' ? <CollectionPages of={customers} /> : <CustomerHome id={id} />
}
