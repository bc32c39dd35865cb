/** The SMS gateways. Saving them also tests them, so a mistake shows at once. */
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { ApiError } from '../../api/problem.ts'
import type { Forms, Settings } from '../../api/resources.ts'
import type { Cost } from '../../costs/cost.ts'
import { Entries } from '../../forms/entries.tsx'
import { Form } from '../../forms/form.tsx'
import { fieldErrorSentence } from '../../forms/labels.ts'
import { Ask } from '../../forms/layout.tsx'
import type { FieldError, Values } from '../../forms/values.ts'
import { settingsHref } from '../../links.ts'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { TestSms } from '../../parts/test-sms.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { changedGateways, gatewaysToTest, gatewayTitle, gatewayTones } from '../../text/gateways.ts'
import { GatewayFields, gatewayErrors } from './gateway-fields.tsx'
import { Locked } from './locked.tsx'
import type { DetailsProps, Section } from './section.ts'
import { SmsReplies } from './sms-replies.tsx'

const blank = { kind: 'twilio' }

export const smsGateways: Section = {
  path: 'sms-gateways',
  member: 'sms_gateways',
  title: 'SMS gateways',
  about: 'Needed only for alerts by SMS.',
  value: ({ sms_gateways }) => sms_gateways.map(({ kind }) => gatewayTitle(String(kind))).join(', '),
  Body,
}

const ownPhoneOf = ({ operator_phone, operator_destinations }: Settings): string =>
  operator_phone ?? operator_destinations.find(({ kind }) => kind === 'sms')?.address ?? ''

const sends = (gateways: unknown) => ((gateways ?? []) as Values[]).some(({ kind }) => kind !== 'console')

function gatewayCosts(settings: Settings, { sms_gateways: after }: Values): Cost[] {
  if (after === undefined || !sends(settings.sms_gateways) || sends(after)) return []
  return [
    {
      what: 'Alerts by SMS',
      before: `are sent through ${smsGateways.value(settings)}`,
      after: 'are not sent',
    },
  ]
}

const noPhone: FieldError = { field: 'address', message: 'is needed to test the gateway' }

function Body({ settings: loaded, reload }: DetailsProps) {
  const session = useSession()
  const [{ settings, saves }, setSaved] = useState({ settings: loaded, saves: 0 })
  const [phone, setPhone] = useState(ownPhoneOf(settings))
  const [phoneError, setPhoneError] = useState<FieldError>()
  const [gateways, reloadGateways] = useLoad(() => session.api.get('/sms-gateways'), '')
  /** How often each gateway has been saved for a test, and those whose test has not started. */
  const [rounds, setRounds] = useState(new Map<string, number>())
  const waiting = useRef(new Set<string>())
  const changed = useRef<string[]>([])
  const address = phone.trim()

  const check = (values: Values, forms: Forms) => {
    changed.current = changedGateways(settings.sms_gateways, (values.sms_gateways ?? []) as Values[])
    const errors = gatewayErrors(values, forms)
    if (!sends(values.sms_gateways) || address !== '') return errors
    setPhoneError(noPhone)
    return [...errors, noPhone]
  }
  const onSaved = async (saved: Settings) => {
    setSaved({ settings: saved, saves: saves + 1 })
    session.reload()
    reload()
    const { data } = await session.api.get('/sms-gateways')
    const due = gatewaysToTest(data, changed.current)
    if (due.length === 0) return location.assign(settingsHref())
    waiting.current = new Set(due.map(({ name }) => name))
    setRounds(new Map([...rounds, ...due.map(({ name }) => [name, (rounds.get(name) ?? 0) + 1] as const)]))
    reloadGateways()
  }
  const onError = (error: unknown) => {
    const ofPhone = error instanceof ApiError && error.errors.find(({ field }) => field === 'address')
    if (ofPhone) setPhoneError(address === '' ? noPhone : ofPhone)
    return Boolean(ofPhone)
  }
  const onPhone = (typed: string) => {
    setPhone(typed)
    setPhoneError(undefined)
  }
  const phoneField = <PhoneField value={phone} error={phoneError} onInput={onPhone} />
  const variable = settings.locked.sms_gateways
  return (
    <>
      <div class="panel stack">
        {variable ? (
          <>
            <p class="setting-value">{smsGateways.value(settings)}</p>
            <Locked variable={variable} />
            {session.mayAct && <div class="fields">{phoneField}</div>}
          </>
        ) : (
          <Form
            request="PATCH /settings"
            initial={{ sms_gateways: settings.sms_gateways, etag: settings.etag }}
            draft={settings.sms_gateways.length === 0 ? { sms_gateways: [blank] } : {}}
            check={check}
            costs={(body) => gatewayCosts(settings, body)}
            submit="Save and test"
            onDone={onSaved}
            beside={
              <a class="button" href={settingsHref()}>
                {saves === 0 ? 'Cancel' : 'Back to settings'}
              </a>
            }
          >
            <Ask
              title="Who sends your SMS?"
              about="If a gateway does not accept a message, the next one is tried."
            >
              <Entries name="sms_gateways" one="gateway" blank={blank} ordered>
                {(entry) => <GatewayFields name={entry} />}
              </Entries>
            </Ask>
            <Ask title="Where should a test SMS go?">{phoneField}</Ask>
          </Form>
        )}
      </div>
      {settings.sms_gateways.length > 0 && (
        <Panel title="Saved gateways">
          <Loaded of={[gateways, reloadGateways]} what="the status of the gateways">
            {({ data }) =>
              data.map(({ name, kind, status, finding, unanswered_id }, index) => (
                <div key={`${name} ${rounds.get(name)}`} class="destination">
                  <p>
                    <strong>
                      {index + 1}. {gatewayTitle(kind)}
                    </strong>{' '}
                    {name !== kind && name}
                  </p>
                  <TestSms
                    what={{
                      name: `${address || 'your phone'} through ${name}`,
                      request: { gateway: name, address },
                      unanswered_id,
                    }}
                    known={status && finding ? { tone: gatewayTones[status], text: finding } : undefined}
                    sendsAtOnce={() => waiting.current.delete(name)}
                    onChange={reloadGateways}
                    onError={onError}
                  />
                </div>
              ))
            }
          </Loaded>
        </Panel>
      )}
      <SmsReplies key={saves} settings={settings} />
    </>
  )
}

type PhoneProps = { value: string; error: FieldError | undefined; onInput: (typed: string) => void }

/** It is no setting, so its value is not the form's. */
function PhoneField({ value, error, onInput }: PhoneProps) {
  const id = useId()
  const input = useRef<HTMLInputElement>(null)
  useEffect(() => {
    if (error) input.current?.focus()
  }, [error])
  return (
    <div class="field">
      <label for={id}>Phone number for the test SMS</label>
      <input
        id={id}
        ref={input}
        name="address"
        type="tel"
        autoComplete="tel"
        placeholder="e.g. +61412345678"
        aria-invalid={error !== undefined}
        aria-describedby={`${id}-note`}
        value={value}
        onInput={({ currentTarget }) => onInput(currentTarget.value)}
      />
      <p id={`${id}-note`} class={error ? 'field-error' : 'field-hint'}>
        {error
          ? fieldErrorSentence(error, 'The phone number')
          : 'A phone that you have at hand. It is used only for this test'}
      </p>
    </div>
  )
}
