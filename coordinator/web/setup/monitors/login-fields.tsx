/** The login of a monitor, with only the fields of the chosen method. */
import { useState } from 'preact/hooks'
import { Field, Group } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { JsonField } from '../../forms/json-field.tsx'
import { valueAt } from '../../forms/values.ts'
import { optionsFrom, Select } from '../../parts/select.tsx'

const methods = {
  password: 'Password',
  microsoft: 'Microsoft 365 (OAuth)',
  google: 'Google service account',
  oauth: 'Other OAuth provider',
}
type Method = keyof typeof methods

function methodOf(login: unknown): Method {
  if (valueAt(login, 'service_account') !== undefined) return 'google'
  if (valueAt(login, 'oauth') === undefined) return 'password'
  return valueAt(login, 'oauth.token_url') === undefined ? 'microsoft' : 'oauth'
}

const kept = 'When editing, leave both secrets empty to keep them'

export function LoginFields({ name }: { name: string }) {
  const { values, set } = useForm()
  const [method, setMethod] = useState(methodOf(valueAt(values, name)))
  const choose = (chosen: string) => {
    const user = valueAt(values, `${name}.user`)
    set(name, user === undefined ? undefined : { user })
    setMethod(chosen as Method)
  }
  const oauth = `${name}.oauth`
  return (
    <Group title="Login">
      <Field name={`${name}.user`} />
      <Select label="Login method" options={optionsFrom(methods)} value={method} onChange={choose} />
      {method === 'password' && <Field name={`${name}.password`} />}
      {method === 'google' && (
        <JsonField
          name={`${name}.service_account`}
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
      {method === 'oauth' && <Field name={`${oauth}.scope`} label="Scope (optional)" hint="" />}
    </Group>
  )
}
