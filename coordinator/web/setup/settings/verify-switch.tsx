import { Switch } from '../../forms/fields.tsx'

/** The choice to log in to a server of a mail account without verifying it. */
export const VerifySwitch = ({
  server,
  label = 'Verify certificate',
}: {
  server: string
  label?: string
}) => (
  <Switch
    name={`${server}.verify_tls`}
    label={label}
    hint="Without this, an impostor could get the login"
    byDefault
  />
)
