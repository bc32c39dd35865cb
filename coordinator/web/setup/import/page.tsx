import { BeforeSecondCustomer } from '../../account/operator-access.tsx'
import { Page } from '../../parts/page.tsx'
import { useSession } from '../../state/session.tsx'
import { Progress } from './progress.tsx'
import { Upload } from './upload.tsx'

export function ImportPage() {
  const { id } = useSession().route
  return (
    <Page
      title="Import a spreadsheet"
      about="One row per customer and domain. A probe finds the mail servers, and you see a preview first."
    >
      {id !== '' && <BeforeSecondCustomer />}
      {id === '' ? <Upload /> : <Progress key={id} id={id} />}
    </Page>
  )
}
