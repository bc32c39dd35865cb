import { Switch } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { valueAt } from '../../forms/values.ts'

/** The choice to log in to a server of a mail account without verifying it. */
export function VerifySwitch({ server, label = 'Verify certificate' }: { server: string; label?: string }) {
  const { values } = useForm()
  if (valueAt(values, `${server}.tls`) === 'none') return null
  const hint = 'Without this, an impostor could get the login'
  return <Switch name={`${server}.verify_tls`} label={label} hint={hint} byDefault />
}
