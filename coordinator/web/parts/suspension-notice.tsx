import type { Me } from '../api/resources.ts'
import { StateShape } from './mark.tsx'

export const SuspensionNotice = ({ me: { suspension } }: { me: Me }) =>
  suspension && (
    <aside class="stale" aria-label="Suspension">
      <StateShape shape="pause" />
      <p>
        <strong>This account is suspended.</strong> Your mail is not tested, nobody is alerted, and nothing
        can be changed. {suspension.notice ?? 'Contact your provider.'}
      </p>
    </aside>
  )
