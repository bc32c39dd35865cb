/** The built-in probe's mail account: its line in the settings, and the form that tests and saves it. */
import { useEffect, useRef, useState } from 'preact/hooks'
import type { AccountTest, MailProvider, Settings } from '../../api/resources.ts'
import { Field, Group } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { valueAt } from '../../forms/values.ts'
import { settingsHref, withQuery } from '../../links.ts'
import { Confirm } from '../../parts/dialog.tsx'
import { StateShape } from '../../parts/mark.tsx'
import { Page } from '../../parts/page.tsx'
import { useDebounced } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { LoginMethod } from '../monitors/login-fields.tsx'
import { Locked } from './locked.tsx'
import type { Row } from './row.tsx'
import { Cancel } from './section-page.tsx'

export const mailAccountPath = 'mail-account'
const request = `/settings/${mailAccountPath}`
const title = 'Account for test messages'
const about =
  'The built-in probe sends its test messages through this account and reads the replies from its inbox, ' +
  'so this host needs no port 25. Use a separate account at another provider than the one you monitor.'

const stateText = {
  starting: null,
  running: null,
  failed: 'The built-in probe cannot start',
  retired: 'The built-in probe was retired and no longer runs.',
  elsewhere: 'Another Mailscout process runs the built-in probe.',
}

function problemOf({ built_in_probe: probe }: Settings): string | undefined {
  const text = probe && stateText[probe.state]
  if (!text) return undefined
  return probe.problem ? `${text}: ${probe.problem}` : text
}

export const mailAccountRow = (settings: Settings): Row => ({
  path: mailAccountPath,
  title,
  value: settings.locked.mail_account ? '' : (settings.mail_account?.address ?? ''),
  problem: problemOf(settings),
  isLocked: Boolean(settings.locked.mail_account),
})

export function MailAccountPage({ settings }: { settings: Settings }) {
  const { api, reload, mayAct } = useSession()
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
  const problem = problemOf(settings)
  const variable = settings.locked.mail_account
  const isSaved = typeof outcome === 'object' && outcome?.ok
  return (
    <Page
      title={title}
      about={about}
      tools={
        account &&
        mayAct &&
        !variable && (
          <Confirm button="Remove" title="Remove the account?" act={remove}>
            <p>The built-in probe then runs service checks only.</p>
            {settings.smtp_uses_mail_account && <p>Alert e-mails use this account too, and will stop.</p>}
          </Confirm>
        )
      }
    >
      <div class="panel stack">
        {problem && <p class="tone-warn strong">{problem}</p>}
        {variable && <Locked variable={variable} />}
        {!isSaved && !variable && (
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
            beside={<Cancel />}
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
  const hint = isNew ? 'Many providers require an app password' : 'Enter it again if you change a server'
  const known = provider === null ? '' : `Filled in for ${provider}`
  return (
    <>
      <Field name="address" label="E-mail address" hint="Replies to test messages arrive here" />
      <LoginMethod prefix="" password={{ hint }} />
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
