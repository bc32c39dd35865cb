/** Warns if a mail server could not download the responder, and asks for the public URL in place. */
import { isLocal } from '../../../core/access/plain-http.ts'
import { Form } from '../../forms/form.tsx'
import { Locked } from '../../setup/settings/locked.tsx'
import { PublicUrlField } from '../../setup/settings/public-url.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

export function DownloadAddress() {
  const { api, me, publicUrl, reload } = useSession()
  const mayChange = isLocal(publicUrl) && me.scope === 'operator'
  const [settings] = useLoad(() => api.get('/settings'), mayChange ? '' : null)
  if (!isLocal(publicUrl)) return null
  const variable = settings.state === 'ready' ? settings.value.locked.public_url : undefined
  return (
    <div class="asked stack">
      <p class="notice tone-warn">
        The responder is downloaded from {publicUrl}, which other machines cannot reach. For a mail server on
        another host, {mayChange ? 'enter an address that it can reach' : 'ask the operator for a public URL'}
        .
      </p>
      {variable && <Locked variable={variable} />}
      {variable === null && (
        <Form request="PATCH /settings" initial={{}} submit="Save the public URL" onDone={reload}>
          <PublicUrlField />
        </Form>
      )}
    </div>
  )
}
