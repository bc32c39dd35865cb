/** The form that tests and saves the built-in probe's mail account. Every probe's page has its fields too. */

import type { ComponentChildren } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { outcomeOfStep } from '../../../core/fleet/mail-trial.ts'
import { hasFailed } from '../../../core/monitors/forwards/plus-address.ts'
import type { AccountTest, MailProvider, ProbeMailTest, Settings } from '../../api/resources.ts'
import { apiUrl, type BodyOf } from '../../api/routes.ts'
import { Field } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { Group } from '../../forms/layout.tsx'
import { TextArea } from '../../forms/text-area.tsx'
import { type Values, valueAt } from '../../forms/values.ts'
import { StateShape } from '../../parts/mark.tsx'
import { useDebounced } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { UntrustedCertificates } from '../discovery/certificates.tsx'
import { type Trust, trustedCertificate, type UntrustedServer } from '../discovery/trust.ts'
import { LoginMethod } from '../monitors/login-fields.tsx'
import { VerifySwitch } from './verify-switch.tsx'

export const mailAccountRequest = '/settings/mail-account'

type Props = {
  account: Settings['mail_account']
  draft?: Values
  /** The servers in `draft` whose certificates a discovery did not trust. */
  untrusted?: readonly UntrustedServer[]
  beside: ComponentChildren
  onSaved: () => void
}

export function MailAccountForm({ account, draft = {}, untrusted = [], beside, onSaved }: Props) {
  const { api, reload } = useSession()
  const [outcome, setOutcome] = useState<AccountTest | 'testing' | null>(null)
  const [asksForCa, setAsksForCa] = useState(account?.ca !== undefined)
  const testAndSave = async (values: BodyOf<'PUT /settings/mail-account'>): Promise<AccountTest> => {
    setOutcome('testing')
    try {
      const test = await api.sendSlow('POST', `${mailAccountRequest}/test`, values)
      return test.ok ? await api.sendSlow('PUT', mailAccountRequest, values) : test
    } finally {
      setOutcome(null)
    }
  }
  const onDone = (test: AccountTest) => {
    setOutcome(test)
    if (needsCa(test)) setAsksForCa(true)
    if (!test.ok) return
    reload()
    onSaved()
  }
  const isSaved = typeof outcome === 'object' && outcome?.ok
  return (
    <>
      {!isSaved && (
        <Form
          request={`PUT ${mailAccountRequest}`}
          // Leave the user name empty if it equals the address, so that it changes with the address.
          initial={
            account ? { ...account, user: account.user === account.address ? null : account.user } : {}
          }
          draft={draft}
          send={testAndSave}
          submit="Test and save"
          onDone={onDone}
          beside={beside}
        >
          <AccountFields isNew={account === null} />
          {untrusted.length > 0 && <TrustFields servers={untrusted} />}
          {asksForCa && <CaField />}
        </Form>
      )}
      <div role="status" class="stack">
        {outcome === 'testing' ? (
          <p class="waiting">Logging in and sending a test message. This can take a minute…</p>
        ) : (
          outcome && <Steps test={outcome} />
        )}
      </div>
    </>
  )
}

export const needsCa = ({ steps }: ProbeMailTest): boolean =>
  steps.some(({ reason_code }) => reason_code === 'unknown_authority')

export const CaField = () => (
  <TextArea
    name="ca"
    hint="Paste the certificate of the servers’ CA, or their own if it is self-signed (PEM)"
  />
)

function TrustFields({ servers }: { servers: readonly UntrustedServer[] }) {
  const { set } = useForm()
  const [trusted, setTrusted] = useState<Trust>([])
  const onChange = (chosen: Trust) => {
    setTrusted(chosen)
    const certificates = new Set(servers.flatMap((server) => trustedCertificate(server, chosen) ?? []))
    set('ca', [...certificates].join('') || undefined)
  }
  return (
    <div class="field-wide stack">
      <UntrustedCertificates servers={servers} trusted={trusted} onChange={onChange} />
    </div>
  )
}

type FieldsProps = { isNew: boolean; hasSmtp?: boolean; hasImap?: boolean }

export function AccountFields({ isNew, hasSmtp = true, hasImap = true }: FieldsProps) {
  const provider = useProvider({ hasSmtp, hasImap })
  const hint = isNew ? 'Many providers require an app password' : 'Enter it again if you change a server'
  const known = provider === null ? '' : `Filled in for ${provider}`
  const port = usePort('smtp')
  usePort('imap')
  const ofSmtp = known || (port ? `On port ${port}` : '')
  return (
    <>
      <Field name="address" label="E-mail address" hint="Replies to test messages arrive here" />
      <LoginMethod prefix="" password={{ hint }} />
      {hasSmtp && <Field name="smtp.host" label="SMTP server" hint={ofSmtp} />}
      {hasImap && <Field name="imap.host" label="IMAP server" hint={known} />}
      <details class="disclose field-wide">
        <summary>Ports, encryption and user name</summary>
        <Group title="Optional">
          {hasSmtp && <Field name="smtp.port" label="SMTP port" hint="Default: 587" />}
          {hasSmtp && <Field name="smtp.tls" label="SMTP encryption" none="The usual one for the port" />}
          {hasImap && <Field name="imap.port" label="IMAP port" hint="Default: 993" />}
          {hasImap && <Field name="imap.tls" label="IMAP encryption" none="The usual one for the port" />}
          {hasSmtp && <VerifySwitch server="smtp" label="Verify the SMTP server’s certificate" />}
          {hasImap && <VerifySwitch server="imap" label="Verify the IMAP server’s certificate" />}
          <Field name="user" label="User name" hint="Default: the address" />
        </Group>
      </details>
    </>
  )
}

const hostWithPort = /^(?:(?:smtp|imap)s?:\/\/)?(?:[^:]+|\[.+\]):(\d{1,5})\/?$/i

/** A port that is typed with the server replaces the one in its field, which is folded away and would win. */
function usePort(server: 'smtp' | 'imap'): unknown {
  const { values, set } = useForm()
  const port = valueAt(values, `${server}.port`)
  const typed = hostWithPort.exec(String(valueAt(values, `${server}.host`) ?? '').trim())?.[1]
  useLayoutEffect(() => {
    if (typed !== undefined && port !== undefined) set(`${server}.port`, Number(typed))
  }, [typed])
  return port
}

/** Fills in a known provider's servers without overwriting user input. Returns the provider's name. */
function useProvider({ hasSmtp, hasImap }: Omit<FieldsProps, 'isNew'>): string | null {
  const { api } = useSession()
  const form = useForm()
  const latest = useRef(form)
  latest.current = form
  const [filled, setFilled] = useState<MailProvider | null>(null)
  const address = useDebounced(String(form.values.address ?? ''), 400)
  const hostsOf = (values: unknown) => ['smtp.host', 'imap.host'].map((name) => valueAt(values, name)).join()
  useEffect(() => {
    if (!hasImap || !/@.+\../.test(address)) return
    let isCurrent = true
    const fill = (known: MailProvider) => {
      const found = hasSmtp ? known : { ...known, smtp: null }
      const { values, set } = latest.current
      if (!isCurrent || ![hostsOf({}), hostsOf(filled)].includes(hostsOf(values))) return
      if (found.provider === null && filled === null) return
      set('smtp', found.smtp ?? undefined)
      set('imap', found.imap ?? undefined)
      setFilled(found.provider === null ? null : found)
    }
    // If the lookup fails, the user fills in the fields.
    api.get(apiUrl(`${mailAccountRequest}/provider`, { address })).then(fill, () => {})
    return () => {
      isCurrent = false
    }
  }, [address])
  return hostsOf(filled) === hostsOf(form.values) ? (filled?.provider ?? null) : null
}

const stepNames = {
  mailbox: 'IMAP',
  listener: 'Inbox',
  mx: 'MX record',
  port_25: 'Port 25',
  relay: 'SMTP',
  delivery: 'Delivery',
}

const stepMarks = {
  passed: { tone: 'good', shape: 'check', word: 'passed' },
  failed: { tone: 'bad', shape: 'cross', word: 'failed' },
  skipped: { tone: 'idle', shape: 'dash', word: 'skipped' },
} as const

type StepsProps = { test: ProbeMailTest; passed?: string }

export function Steps({
  test: { ok, steps, plus_address },
  passed = 'The account works and is saved.',
}: StepsProps) {
  return (
    <>
      <p class={`strong tone-${ok ? 'good' : 'bad'}`}>
        {ok ? passed : 'The test failed, and nothing was saved.'}
      </p>
      <dl class="facts">
        {steps.map((step) => {
          const { tone, shape, word } = stepMarks[outcomeOfStep(step)]
          return (
            <div key={step.name}>
              <dt>
                <span class={`mark tone-${tone}`}>
                  <StateShape shape={shape} />
                  {stepNames[step.name]}
                  <span class="hidden"> {word}</span>
                </span>
              </dt>
              <dd>{step.detail}</dd>
            </div>
          )
        })}
      </dl>
      {plus_address && hasFailed(plus_address) && (
        <p>
          Only monitors of the type Forward need a plus address, and its test failed. {plus_address.detail}
        </p>
      )}
    </>
  )
}
