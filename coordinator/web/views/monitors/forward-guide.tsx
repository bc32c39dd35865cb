/** Where a monitor's test address must be forwarded to, and how. */

import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { withQuery } from '../../links.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { Select } from '../../parts/select.tsx'
import { mayAddAccount } from '../../setup/discovery/ask-account.tsx'
import { AccountByAddress } from '../../setup/settings/account-by-address.tsx'
import { FailedPlusAddress, ForwardMailboxForm } from '../../setup/settings/forward-mailbox.tsx'
import { useLoad, useNow, usePoll } from '../../state/hooks.ts'
import { useFetchMonitor } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'
import { useSetupTests } from '../../state/setup-tests.ts'
import { targetName } from '../../text/kinds.ts'
import { moment } from '../../text/time.ts'
import { GuideSteps } from './guide-steps.tsx'

export function ForwardGuide({ monitor }: { monitor: Monitor }) {
  if (monitor.kind !== 'forward') return <ReturnAddresses monitor={monitor} />
  if (monitor.forward_address === null) return <NoMailbox monitor={monitor} />
  return <Instructions monitor={monitor} address={monitor.forward_address} />
}

function NoMailbox({ monitor }: { monitor: Monitor }) {
  const { api, me } = useSession()
  const fetchMonitor = useFetchMonitor(monitor.id)
  const isOperator = me.scope === 'operator'
  const [loading, reload] = useLoad(() => api.get('/settings'), isOperator ? '' : null)
  if (!isOperator)
    return <p>There is no mailbox to forward to yet. Ask your provider or administrator to set one up.</p>
  const onSaved = () => {
    reload()
    void fetchMonitor()
  }
  return (
    <Loaded of={[loading, reload]} what="the settings">
      {(settings) =>
        monitor.verdicts.length === 0 && mayAddAccount(settings) && settings.mail_account === null ? (
          <div class="stack">
            <p>
              First, Mailscout needs a mail account to send its tests from and to forward them to. Use a spare
              one at another provider than the one that you monitor. With Gmail, you need a second account.
            </p>
            <AccountByAddress beside={null} onSaved={onSaved} />
          </div>
        ) : (
          <div class="stack">
            <p>
              First, Mailscout needs an IMAP mailbox to forward to. It must be outside the monitored system
              and hold nothing else.
              {settings.mail_account && ' Gmail hides copies of its own mail, so it takes a second account.'}
            </p>
            <ForwardMailboxForm mailbox={null} onDone={onSaved} />
          </div>
        )
      }
    </Loaded>
  )
}

function Instructions({ monitor, address }: { monitor: Monitor; address: string }) {
  const { api, me, mayAct, route, setParams } = useSession()
  const tests = useSetupTests(monitor)
  const path = apiUrl('/monitors/:id/forward', { id: monitor.id })
  const loading = useLoad(() => api.get(path), `${path} ${address} ${targetName(monitor)}`)
  return (
    <div class="guide">
      {me.scope === 'operator' && monitor.decision === 'pending' && <FailedPlusAddress />}
      <p class="strong">Forward {targetName(monitor)} to this address:</p>
      <CopyBlock text={address} label="address" onCopy={tests.hurry} />
      <Loaded of={loading} what="the steps">
        {({ systems }) => {
          const chosen = systems.find(({ system }) => system === route.params.system) ?? systems[0]
          return (
            <>
              <Select
                label="Mail system"
                options={systems.map(({ system: id, title: name }) => ({ id, name }))}
                value={chosen?.system ?? ''}
                onChange={(system) => setParams({ system })}
              />
              <GuideSteps steps={chosen?.steps ?? []} onCopy={tests.hurry} />
              {chosen?.system === 'google' && mayAct && (
                <Confirmations id={monitor.id} onOpen={tests.hurry} />
              )}
            </>
          )
        }}
      </Loaded>
      {monitor.decision === 'pending' && (
        <p class="quiet">
          The monitor turns green by itself once a test message has been forwarded. Until then, tests fail and
          alert nobody.
        </p>
      )}
    </div>
  )
}

const pollMs = 5000

function Confirmations({ id, onOpen }: { id: string; onOpen: () => void }) {
  const { api } = useSession()
  const now = useNow()
  const loading = usePoll(() => api.get(apiUrl('/monitors/:id/forward/confirmations', { id })), id, pollMs)
  return (
    <div class="stack" aria-live="polite">
      <Loaded of={loading} what="Google's confirmation">
        {({ confirmations }) =>
          confirmations.length === 0 ? (
            <p class="quiet">Google's confirmation will appear here.</p>
          ) : (
            confirmations.map(({ link, requested_by, received_at, code }) => (
              <p key={link}>
                <a
                  class="button button-primary"
                  href={link}
                  target="_blank"
                  rel="noreferrer"
                  onClick={onOpen}
                >
                  Confirm at Google
                </a>{' '}
                Requested by {requested_by ?? 'an unnamed account'}, {moment(received_at, now)}
                {code !== null && `. Code: ${code}`}
              </p>
            ))
          )
        }
      </Loaded>
    </div>
  )
}

/** For a round trip that accepts plain forwards. */
function ReturnAddresses({ monitor }: { monitor: Monitor }) {
  const tests = useSetupTests(monitor)
  const addresses = monitor.verdicts.flatMap(({ return_address }) => return_address ?? [])
  const addHref = withQuery('#/monitors/new/address', { kind: 'forward', customer: monitor.customer_id })
  return (
    <div class="guide">
      <p class="strong">Forward {targetName(monitor)} to the return address of each location:</p>
      <CopyBlock text={addresses.join(', ')} label="addresses" onCopy={tests.hurry} />
      <p class="quiet">
        The list changes with the locations, and Exchange's rules and Gmail may not forward to it. A{' '}
        <a href={addHref}>monitor of the type Forward</a> needs one address that never changes.
      </p>
    </div>
  )
}
