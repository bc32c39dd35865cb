/** Moving the installation to another address: the announcement, and what still uses the old one. */
import type { ComponentChildren } from 'preact'
import type { ShownAddressChange as Change } from '../../../contract/settings/address-change.ts'
import type { OutsideUse } from '../../../core/fleet/address-change.ts'
import { amount, several } from '../../../core/text/numbers.ts'
import type { Settings } from '../../api/resources.ts'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { probeHref } from '../../links.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { Confirm } from '../../parts/dialog.tsx'
import { Mark, StateShape } from '../../parts/mark.tsx'
import { Page } from '../../parts/page.tsx'
import { ActionError, Loaded, Panel } from '../../parts/panel.tsx'
import { Moment } from '../../parts/time.tsx'
import { useAction, usePoll } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { Locked } from './locked.tsx'
import { Cancel } from './section-page.tsx'

export const addressChangePath = 'move'
export const title = 'Move to another address'
export const addressChangeRequest = '/settings/address-change'

const pollMs = 3000

type Props = { change: Change; reload: () => void }

export function AddressChangePage({ settings }: { settings: Settings }) {
  const { api } = useSession()
  const loading = usePoll(() => api.get(addressChangeRequest), addressChangeRequest, pollMs)
  const [, reload] = loading
  return (
    <Page title={title} about="Give Mailscout another name or another host, without a visit to any probe.">
      <Loaded of={loading} what="the change of address">
        {({ change }) =>
          change === null ? (
            <div class="panel stack">
              <p>
                Each probe tries the new address, and uses it once this installation answers there over TLS. A
                wrong address changes nothing.
              </p>
              <NewHost />
              <Form
                request="PUT /settings/address-change"
                initial={{}}
                submit="Announce"
                onDone={reload}
                beside={<Cancel />}
              >
                <div class="field-wide">
                  <Field name="url" label="New address" hint="For example https://scout.example.com" />
                </div>
              </Form>
            </div>
          ) : (
            <>
              <Status change={change} reload={reload} />
              <Probes change={change} />
              <SingleSignOn change={change} reload={reload} />
              <PublicUrl change={change} reload={reload} variable={settings.locked.public_url ?? null} />
              <Reporters change={change} />
              <SmsReplies change={change} reload={reload} />
            </>
          )
        }
      </Loaded>
    </Page>
  )
}

const NewHost = () => (
  <p>
    For a new host, keep this order: announce, stop Mailscout on the old host for good, back up, restore.{' '}
    <strong>Never leave it running on both.</strong>
  </p>
)

function Status({ change, reload }: Props) {
  const { api } = useSession()
  const { url, old_url, announced_at, can_switch_off } = change
  const old = old_url ?? 'the old address'
  const end = () => api.send('DELETE', addressChangeRequest).then(reload)
  return (
    <div class="panel stack move">
      <p class={`notice tone-${can_switch_off ? 'good' : 'warn'}`} role="status">
        <StateShape shape={can_switch_off ? 'check' : 'clock'} />
        <span>
          {can_switch_off ? `You can switch off ${old}.` : `Keep ${old} working, and let it lead here.`}
        </span>
      </p>
      <p>
        <strong>{url}</strong> was announced <Moment time={announced_at} />. Mailscout cannot see who else has
        the old address: API clients, bookmarks, calendars, visitors of status pages, and links in earlier
        alerts.
      </p>
      {change.probes.some(({ state }) => state !== 'moved') && <NewHost />}
      <div class="actions">
        <Confirm
          button={can_switch_off ? 'Finish' : 'Withdraw'}
          title="Stop announcing the address?"
          act={end}
        >
          <p>
            Probes that know {url} keep using it.{' '}
            {!can_switch_off && 'The others stay at the old address. You can then announce another one.'}
          </p>
        </Confirm>
      </div>
    </div>
  )
}

function Use({ name, isDone, children }: { name: string; isDone: boolean; children: ComponentChildren }) {
  const mark = isDone
    ? ({ tone: 'good', shape: 'check', word: 'Done', meaning: '' } as const)
    : ({ tone: 'warn', shape: 'clock', word: 'To do', meaning: '' } as const)
  return (
    <Panel title={name} tools={<Mark mark={mark} />} class="move">
      <div class="stack">{children}</div>
    </Panel>
  )
}

function Probes({ change: { probes } }: { change: Change }) {
  if (probes.length === 0) return null
  const left = probes.filter(({ state }) => state !== 'moved')
  return (
    <Use name="Probes" isDone={left.length === 0}>
      <p>
        The new address is known to {amount(probes.length - left.length)} of {several(probes.length, 'probe')}
        .
      </p>
      {left.map(({ id, name, state, text }) => (
        <p key={id} class={state === 'left' ? 'tone-bad strong' : undefined}>
          <a href={probeHref(id)}>{name}</a>: {text}
        </p>
      ))}
    </Use>
  )
}

function PublicUrl({ change, reload, variable }: Props & { variable: string | null }) {
  const session = useSession()
  const { url, public_url_changed, probes } = change
  const isUnproven = !probes.some(({ state }) => state === 'moved') && !location.href.startsWith(`${url}/`)
  const apply = async () => {
    await session.api.send('PATCH', '/settings', { public_url: url })
    session.reload()
    reload()
  }
  return (
    <Use name="Public URL" isDone={public_url_changed}>
      <p>Links in alerts, delivery receipts and install commands use {session.publicUrl}.</p>
      {!public_url_changed && variable !== null && <Locked variable={variable} />}
      {!public_url_changed && variable === null && (
        <div class="actions">
          <Confirm button="Use the new address" title={`Make ${url} the public URL?`} act={apply}>
            <p>
              Links in new alerts then lead there.{' '}
              {isUnproven && <strong>No probe has reached it yet, so open it in your browser first.</strong>}
            </p>
          </Confirm>
        </div>
      )}
    </Use>
  )
}

function Reporters({ change: { reporters } }: { change: Change }) {
  const { total, left, first, command } = reporters
  if (total === 0) return null
  return (
    <Use name="Reporters" isDone={left === 0}>
      <p>
        Reports to the new address come from {amount(total - left)} of {several(total, 'reporter')}.{' '}
        {left > 0 && 'Run this as root on the servers of the others. They leave this list within a minute.'}
      </p>
      {left > 0 && <CopyBlock label="command for reporters" text={command} />}
      {first.map(({ id, name, customer_name, reported_at }) => (
        <p key={id}>
          {name}{' '}
          <span class="quiet">
            {customer_name && `(${customer_name}) `}last reported <Moment time={reported_at} />
          </span>
        </p>
      ))}
      {left > first.length && <p class="quiet">And {amount(left - first.length)} more.</p>}
    </Use>
  )
}

function SingleSignOn(props: Props) {
  const { single_sign_on_redirect: uri, confirmed } = props.change
  if (uri === null) return null
  return (
    <Use name="Single sign-on" isDone={confirmed.includes('single_sign_on')}>
      <p>Add this redirect URI at your identity provider before you change the public URL.</p>
      <CopyBlock label="redirect URI" text={uri} />
      <Confirmation {...props} use="single_sign_on" label="I have added it" />
    </Use>
  )
}

function SmsReplies(props: Props) {
  const { sms_replies, confirmed } = props.change
  if (sms_replies.length === 0) return null
  return (
    <Use name="SMS replies" isDone={confirmed.includes('sms_replies')}>
      <p>If a provider passes on incoming SMS, give it the new URL. Then answer a drill to check it.</p>
      {sms_replies.map(
        ({ gateway, url }) => url && <CopyBlock key={gateway} label={`URL for ${gateway}`} text={url} />,
      )}
      <Confirmation {...props} use="sms_replies" label="I have changed it, or do not use replies" />
    </Use>
  )
}

/** Mailscout cannot see what is set at a provider. */
function Confirmation({
  change: { confirmed },
  reload,
  use,
  label,
}: Props & { use: OutsideUse; label: string }) {
  const { api, mayAct } = useSession()
  const isDone = confirmed.includes(use)
  const others = confirmed.filter((one) => one !== use)
  const [saving, save] = useAction(() =>
    api
      .send('PUT', `${addressChangeRequest}/confirmed`, { confirmed: isDone ? others : [...others, use] })
      .then(reload),
  )
  if (!mayAct) return null
  return (
    <div class="actions">
      <button type="button" class="button" aria-disabled={saving.state === 'busy'} onClick={save}>
        {isDone ? 'Mark as not done' : label}
      </button>
      <ActionError of={[saving]} />
    </div>
  )
}
