/** The login of a monitor or a mail account, with only the fields of the chosen method. */
import { useState } from 'preact/hooks'
import { Field, type FieldProps } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { JsonField } from '../../forms/json-field.tsx'
import { Folded } from '../../forms/layout.tsx'
import { valueAt } from '../../forms/values.ts'
import { optionsFrom, Select } from '../../parts/select.tsx'

const methods = {
  password: 'Password',
  microsoft: 'Microsoft 365 (OAuth)',
  google: 'Google service account',
  oauth: 'Other OAuth provider',
}
type Method = keyof typeof methods

function methodOf(values: unknown, prefix: string): Method {
  if (valueAt(values, `${prefix}service_account`) !== undefined) return 'google'
  if (valueAt(values, `${prefix}oauth`) === undefined) return 'password'
  return valueAt(values, `${prefix}oauth.token_url`) === undefined ? 'microsoft' : 'oauth'
}

const kept = 'When editing, leave both secrets empty to keep them'

export function LoginFields({ name, isOptional }: { name: string; isOptional: boolean }) {
  const [isSaved] = useState(valueAt(useForm().values, name) !== undefined)
  const password = isSaved
    ? { placeholder: 'Unchanged', hint: 'Enter it again if you change the server or the user' }
    : {}
  const fields = (
    <>
      <Field name={`${name}.user`} hint="An account that is used only for monitoring" />
      <LoginMethod prefix={`${name}.`} password={password} />
    </>
  )
  if (!isOptional) return fields
  return (
    <Folded title="Log in too" openIfSet={[name]}>
      {fields}
    </Folded>
  )
}

type MethodProps = { prefix: string; password?: Omit<FieldProps, 'name'> }

export function LoginMethod({ prefix, password }: MethodProps) {
  const { values, set } = useForm()
  const [method, setMethod] = useState(methodOf(values, prefix))
  const choose = (chosen: string) => {
    for (const member of ['password', 'oauth', 'service_account']) set(prefix + member, undefined)
    setMethod(chosen as Method)
  }
  const oauth = `${prefix}oauth`
  return (
    <>
      <Select label="Login method" options={optionsFrom(methods)} value={method} onChange={choose} />
      {method === 'password' && <Field name={`${prefix}password`} {...password} />}
      {method === 'google' && (
        <JsonField
          name={`${prefix}service_account`}
          label="Key file"
          hint="Paste the service account’s JSON key file. The key is never shown again"
        />
      )}
      {method === 'microsoft' && (
        <Field name={`${oauth}.tenant`} label="Directory (tenant) ID" hint="Or one of its domains" />
      )}
      {method === 'oauth' && (
        <Field name={`${oauth}.token_url`} label="Token URL" hint="Not needed for gmail.com" />
      )}
      {(method === 'microsoft' || method === 'oauth') && (
        <>
          <Field name={`${oauth}.client_id`} label="Client ID" />
          <Field name={`${oauth}.client_secret`} hint={`Its value, not its ID. ${kept}`} />
          <Field
            name={`${oauth}.refresh_token`}
            label="Refresh token (optional)"
            hint="To act as the user instead of as an application"
          />
        </>
      )}
      {method === 'oauth' && <Field name={`${oauth}.scope`} label="Scope (optional)" />}
    </>
  )
}
