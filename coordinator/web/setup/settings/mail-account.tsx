/** The built-in probe's mail account: its panel in the settings, and the form that tests and saves it. */
import { useEffect, useRef, useState } from 'preact/hooks'
import type { AccountTest, MailProvider, Settings } from '../../api/resources.ts'
import { Field, Group } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { valueAt } from '../../forms/values.ts'
import { settingsHref, withQuery } from '../../links.ts'
import { Confirm } from '../../parts/dialog.tsx'
import { StateShape } from '../../parts/mark.tsx'
import { Page } from '../../parts/page.tsx'
import { Panel } from '../../parts/panel.tsx'
import { useDebounced } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { EditLink } from './edit-link.tsx'
import { Locked } from './locked.tsx'

export const mailAccountPath = 'mail-account'
const request = `/settings/${mailAccountPath}`
const title = 'Mail account'
const about =
  'The built-in probe sends its test messages through this account and reads the replies from its inbox, ' +
  'so this host needs no port 25. Use a separate account at another provider than the one you monitor.'

const stateText = {
  starting: null,
  running: null,
  failed: 'The built-in probe cannot start',
  retired: 'The built-in probe was retired and no longer runs.',
  elsewhere: 'Another coordinator runs the built-in probe.',
}

function ProbeState({ settings: { built_in_probe: probe } }: { settings: Settings }) {
  const text = probe && stateText[probe.state]
  return text ? <p class="tone-warn strong">{probe.problem ? `${text}: ${probe.problem}` : text}</p> : null
}

export function MailAccountPanel({ settings }: { settings: Settings }) {
  const { mail_account: account, locked } = settings
  const edit = useSession().mayAct && !locked.mail_account && (
    <EditLink path={mailAccountPath} title={title} add="Add mail account" isUnset={account === null} />
  )
  return (
    <Panel title={title} tools={edit} class="setting">
      <p class="quiet">{about}</p>
      <ProbeState settings={settings} />
      {locked.mail_account ? (
        <Locked variable={locked.mail_account} />
      ) : (
        account && (
          <p class="destination">
            <span>
              <strong>{account.address}</strong> at {account.smtp.host} and {account.imap.host}
            </span>
          </p>
        )
      )}
    </Panel>
  )
}

export function MailAccountPage({ settings }: { settings: Settings }) {
  const { api, reload } = useSession()
  const [outcome, setOutcome] = useState<AccountTest | 'testing' | null>(null)
  const account = settings.mail_account
  const testAndSave = async (values: object): Promise<AccountTest> => {
    setOutcome('testing')
    try {
      const test = await api.sendSlow<AccountTest>('POST', `${request}/test`, values)
      return test.ok ? await api.sendSlow<AccountTest>('PUT', request, values) : test
    } finally {
      setOutcome(null)
    }
  }
  const remove = async () => {
    await api.send('DELETE', request)
    location.assign(settingsHref())
  }
  const isSaved = typeof outcome === 'object' && outcome?.ok
  return (
    <Page
      title={title}
      about={about}
      tools={
        account && (
          <Confirm button="Remove" title="Remove the account?" act={remove}>
            <p>The built-in probe then runs service checks only.</p>
          </Confirm>
        )
      }
    >
      <div class="panel stack">
        <ProbeState settings={settings} />
        {!isSaved && (
          <Form<AccountTest>
            request={`PUT ${request}`}
            // Leave the user name empty if it equals the address, so that it changes with the address.
            initial={
              account ? { ...account, user: account.user === account.address ? null : account.user } : {}
            }
            send={testAndSave}
            submit="Test and save"
            onDone={(test) => {
              setOutcome(test)
              if (test.ok) reload()
            }}
            beside={
              <a class="button" href={settingsHref()}>
                Cancel
              </a>
            }
          >
            <Fields isNew={account === null} />
          </Form>
        )}
        <div role="status" class="stack">
          {outcome === 'testing' ? (
            <p class="waiting">Logging in and sending a test message. This can take a minute…</p>
          ) : (
            outcome && <Steps test={outcome} />
          )}
        </div>
        {isSaved && (
          <p class="actions">
            <a class="button button-primary" href="#/monitors/new">
              Add monitor
            </a>
            <a class="button" href={settingsHref()}>
              Back to settings
            </a>
          </p>
        )}
      </div>
    </Page>
  )
}

function Fields({ isNew }: { isNew: boolean }) {
  const provider = useProvider()
  const known = provider === null ? '' : `Filled in for ${provider}`
  return (
    <>
      <Field name="address" label="E-mail address" hint="Replies to test messages arrive here" />
      <Field
        name="password"
        hint={isNew ? 'Many providers require an app password' : 'Enter it again if you change a server'}
      />
      <Field name="smtp.host" label="SMTP server" hint={known} />
      <Field name="imap.host" label="IMAP server" hint={known} />
      <details class="disclose field-wide">
        <summary>Ports, encryption and user name</summary>
        <Group title="Optional">
          <Field name="smtp.port" label="SMTP port" hint="Default: 587" />
          <Field name="smtp.tls" label="SMTP encryption" none="Default (by port)" hint="" />
          <Field name="imap.port" label="IMAP port" hint="Default: 993" />
          <Field name="imap.tls" label="IMAP encryption" none="Default (by port)" hint="" />
          <Field name="user" label="User name" hint="Default: the address" />
        </Group>
      </details>
    </>
  )
}

/** Fills in a known provider's servers without overwriting user input. Returns the provider's name. */
function useProvider(): string | null {
  const { api } = useSession()
  const form = useForm()
  const latest = useRef(form)
  latest.current = form
  const [filled, setFilled] = useState<MailProvider | null>(null)
  const address = useDebounced(String(form.values.address ?? ''), 400)
  const hostsOf = (values: unknown) => ['smtp.host', 'imap.host'].map((name) => valueAt(values, name)).join()
  useEffect(() => {
    if (!/@.+\../.test(address)) return
    let isCurrent = true
    const fill = (found: MailProvider) => {
      const { values, set } = latest.current
      if (!isCurrent || ![hostsOf({}), hostsOf(filled)].includes(hostsOf(values))) return
      if (found.provider === null && filled === null) return
      set('smtp', found.smtp ?? undefined)
      set('imap', found.imap ?? undefined)
      setFilled(found.provider === null ? null : found)
    }
    // If the lookup fails, the user fills in the fields.
    api.get<MailProvider>(withQuery(`${request}/provider`, { address })).then(fill, () => {})
    return () => {
      isCurrent = false
    }
  }, [address])
  return hostsOf(filled) === hostsOf(form.values) ? (filled?.provider ?? null) : null
}

const stepNames = { mailbox: 'IMAP', relay: 'SMTP', delivery: 'Delivery' }

function Steps({ test: { ok, steps } }: { test: AccountTest }) {
  return (
    <>
      <p class={`strong tone-${ok ? 'good' : 'bad'}`}>
        {ok ? 'The account works and is saved.' : 'The test failed, and nothing was saved.'}
      </p>
      <dl class="facts">
        {steps.map(({ name, ok, detail }) => (
          <div key={name}>
            <dt>
              <span class={`mark tone-${ok ? 'good' : 'bad'}`}>
                <StateShape shape={ok ? 'check' : 'cross'} />
                {stepNames[name]}
                <span class="hidden"> {ok ? 'passed' : 'failed'}</span>
              </span>
            </dt>
            <dd>{detail}</dd>
          </div>
        ))}
      </dl>
    </>
  )
}
