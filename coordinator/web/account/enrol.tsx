/** Sets up a second factor: password, QR code, recovery codes. */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { encode } from 'uqr'
import type { Api } from '../api/client.ts'
import { CopyBlock } from '../parts/copy.tsx'
import { Button, CredentialField, CredentialForm, PasswordField } from './credential-form.tsx'
import { EntranceCard } from './entrance-card.tsx'
import type { Enrolment, RecoveryCodes } from './types.ts'

type Props = { api: Api; onDone: () => void }

export function Enrol({ api, onDone, cancel }: Props & { cancel: ComponentChildren }) {
  const [enrolment, setEnrolment] = useState<Enrolment | null>(null)
  const [codes, setCodes] = useState<RecoveryCodes | null>(null)
  if (codes !== null)
    return (
      <div class="credentials">
        <p role="status">
          <strong>Save these recovery codes now.</strong> They are not shown again. If you lose your phone,
          each one works once in place of a code.
        </p>
        <CopyBlock label="recovery codes" text={codes.recovery_codes.join('\n')} />
        <div class="actions">
          <Button onClick={onDone}>I have saved them</Button>
        </div>
      </div>
    )
  if (enrolment === null)
    return (
      <CredentialForm
        submit="Continue"
        beside={cancel}
        send={({ password = '' }) => api.post('/account/second-factor', { password }).then(setEnrolment)}
      >
        <PasswordField label="Your password" takesFocus />
      </CredentialForm>
    )
  return (
    <CredentialForm
      key="code"
      submit="Confirm"
      beside={cancel}
      send={({ code = '' }) => api.post('/account/second-factor/confirm', { code }).then(setCodes)}
    >
      <p>
        Scan this with an authenticator app, <a href={enrolment.uri}>open it on this device</a>, or enter the
        setup key.
      </p>
      <QrCode text={enrolment.uri} />
      <div class="shown-once">
        <CopyBlock label="setup key" text={enrolment.secret} />
      </div>
      <CredentialField
        name="code"
        label="Code"
        hint="The six digits that the app shows"
        autoComplete="one-time-code"
        inputMode="numeric"
      />
    </CredentialForm>
  )
}

export function RequiredEnrolment({ onSignOut, ...props }: Props & { onSignOut: () => void }) {
  return (
    <EntranceCard title="Set up a second factor">
      <p class="quiet">Signing in here needs a code from an authenticator app as well as a password.</p>
      <Enrol {...props} cancel={<Button onClick={onSignOut}>Sign out</Button>} />
    </EntranceCard>
  )
}

function QrCode({ text }: { text: string }) {
  const { data, size } = encode(text, { border: 4, ecc: 'M' })
  const squares = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : '')))
  return (
    <svg class="qr-code" viewBox={`0 0 ${size} ${size}`} role="img" aria-label="QR code of the setup key">
      <path d={squares.join('')} />
    </svg>
  )
}
