/** What the pages say about installing and updating a reporter. */

import { whoCanReport } from '../../core/reporters/address.ts'
import { CopyBlock } from '../parts/copy.tsx'
import { useSession } from '../state/session.tsx'

const limits = {
  any_host: null,
  this_host: "With this public URL, a reporter works only on Mailscout's own machine.",
  nobody:
    'A reporter says where mail is stuck. It needs HTTPS, unless the public URL leads to a private address.',
}

export function AddressLimit() {
  const limit = limits[whoCanReport(useSession().publicUrl)]
  return limit && <p class="quiet">{limit}</p>
}

/** For a server that has its responder. The script is downloaded again, because an old one lacks the flag. */
export function AddToResponder({ flag }: { flag: string }) {
  const installer = useSession().responderInstaller
  return (
    <>
      <p>Run this as root on a Postfix or Exim server that has the responder:</p>
      <CopyBlock text={`${installer} ${flag}`} label="add the reporter" />
      <p class="quiet">
        With the Debian package, give the same option to <code>mailscout-responder-setup</code>. Each server
        needs a reporter of its own.
      </p>
    </>
  )
}

export function UpdateReporter() {
  const installer = useSession().responderInstaller
  return (
    <>
      <p>
        This reporter is too old to count real mail, unless its log says that Mailscout has refused its
        counts. After an update, it shows deliveries by provider. It also warns if a provider rejects your
        mail, an account sends far more than usual, mail passes a dead filter, or a blocklist rejects every
        sender. Run this as root on the server:
      </p>
      <CopyBlock text={installer} label="update the reporter" />
      <p class="quiet">
        It keeps its token and settings. With the Debian package, update that and run{' '}
        <code>mailscout-responder-setup</code>.
      </p>
    </>
  )
}
