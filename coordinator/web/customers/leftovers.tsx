import { apiUrl } from '../api/routes.ts'
import { CopyBlock } from '../parts/copy.tsx'
import { Loaded } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'

const shownMax = 10
const listed = (addresses: string[]): string =>
  addresses.slice(0, shownMax).join(', ') +
  (addresses.length > shownMax ? ` and ${addresses.length - shownMax} more` : '')

/** What Mailscout cannot remove itself when a customer leaves. */
export function Leftovers({ customerId }: { customerId: string }) {
  const { api } = useSession()
  const path = apiUrl('/customers/:id/leftovers', { id: customerId })
  return (
    <Loaded of={useLoad(() => api.get(path), path)} what="what is on its mail servers">
      {({ command, responder_addresses, forward_addresses, shared_addresses }) => (
        <>
          {command !== null && (
            <>
              <p>
                Run this as root on each of its mail servers. It removes only this customer’s test addresses
                and reporters. The responder stays as long as another address uses it.
              </p>
              <CopyBlock label="removal command" text={command} />
            </>
          )}
          <details open={command === null || forward_addresses.length > 0}>
            <summary>Forwards, mailboxes and Windows</summary>
            <ul class="bullets">
              {responder_addresses.length > 0 && (
                <li>
                  For a mailbox agent or on Windows, take {listed(responder_addresses)} out of{' '}
                  <code>responder.json</code>. If no address would be left, remove the service, task or event
                  sink instead: an empty list answers every address.
                </li>
              )}
              {forward_addresses.length > 0 && (
                <li>Delete the forwarding rule of {listed(forward_addresses)}.</li>
              )}
              {shared_addresses.length > 0 && (
                <li>Keep {listed(shared_addresses)}, which another customer still tests.</li>
              )}
              <li>
                Close any test mailbox, and withdraw the passwords and OAuth consent given to Mailscout.
              </li>
            </ul>
          </details>
        </>
      )}
    </Loaded>
  )
}
