import { Form } from '../../forms/form.tsx'
import { ReturnDomainsField } from '../../setup/settings/return-domains.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

export function ReturnDomainsOffer({ onNamed }: { onNamed: () => void }) {
  const { api, me } = useSession()
  const [loading, reload] = useLoad(() => api.get('/settings'), me.scope === 'operator' ? '' : null)
  if (loading.state !== 'ready') return null
  const named = loading.value.return_domains
  if (named.length > 0)
    return (
      <p class="quiet" role="status">
        The responder will also reply to future probes below {named.join(', ')}.
      </p>
    )
  const onDone = () => {
    reload()
    onNamed()
  }
  return (
    <details class="disclose">
      <summary>Adding locations later? Name their domain first</summary>
      <div class="stack">
        <p>
          A responder replies only to the domains that it was installed with. Name the one under which future
          probes will live, and adding them needs no visit to this mail server. It needs no DNS records yet.
        </p>
        <Form
          request="PATCH /settings"
          initial={{ return_domains: [] }}
          submit="Add to the command"
          onDone={onDone}
        >
          <ReturnDomainsField />
        </Form>
      </div>
    </details>
  )
}
