/** Once a new password is typed, offers it to the other monitors that have the old one. */
import { useEffect } from 'preact/hooks'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Choices } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { valueAt } from '../../forms/values.ts'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

const name = 'same_login_ids'
const secrets = ['password', 'oauth.client_secret', 'oauth.refresh_token', 'service_account.private_key']

export function SameLogin({ monitor }: { monitor: Monitor }) {
  const { api, mayAct } = useSession()
  const { values, set } = useForm()
  const { id, kind } = monitor
  const server = kind === 'mailbox' ? 'target.mailbox' : 'target'
  const hasLogin = valueAt(monitor, `${server}.auth`) !== undefined
  const [loading] = useLoad(
    () => api.get(apiUrl('/monitors/:id/same-login', { id })),
    hasLogin && mayAct ? id : null,
  )
  const isEntered = secrets.some((secret) => valueAt(values, `${server}.auth.${secret}`) !== undefined)
  const others = isEntered && loading.state === 'ready' ? loading.value.data : []
  // The password for another server or account is probably not one for those that stay behind.
  const isMoved = [`${server}.host`, `${server}.auth.user`].some(
    (path) => valueAt(values, path) !== valueAt(monitor, path),
  )
  const proposed = others.filter(({ recommended }) => recommended && !isMoved).map((one) => one.id)
  useEffect(() => set(name, proposed.length > 0 ? proposed : undefined), [proposed.join(), isEntered])
  if (others.length === 0) return null
  return (
    <Choices
      name={name}
      label="Also save this login in"
      hint="These monitors have the same user name and the previous password"
      options={others.map((one) => ({
        id: one.id,
        name: one.host === null || one.name.includes(one.host) ? one.name : `${one.name} (${one.host})`,
      }))}
    />
  )
}
