/** What the guide and the page "Add reporter" both say about installing one. */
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
  const download = `curl -fsSLO ${useSession().publicUrl}/responder/install.sh`
  return (
    <>
      <p>Run this as root on a Postfix or Exim server that has the responder:</p>
      <CopyBlock text={`${download} && sh install.sh ${flag}`} label="add the reporter" />
      <p class="quiet">
        With the Debian package, give the same option to <code>mailscout-responder-setup</code>. Each server
        needs a reporter of its own.
      </p>
    </>
  )
}
