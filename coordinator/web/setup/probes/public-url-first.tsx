/** A probe's command contains the public URL and is shown only once, so the URL must be right before it. */

import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { isLocal } from '../../../core/access/plain-http.ts'
import { Form } from '../../forms/form.tsx'
import { Waiting } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { browserUrl, PublicUrlField, proposedUrl } from '../settings/public-url.tsx'
import { Question } from '../steps.tsx'

export function PublicUrlFirst({ children }: { children: ComponentChildren }) {
  const { api, publicUrl, reload } = useSession()
  const [isOnThisHost, setOnThisHost] = useState(false)
  const isAsked = isLocal(publicUrl) && !isOnThisHost
  const [settings] = useLoad(() => api.get('/settings'), isAsked ? '' : null)
  if (!isAsked) return <>{children}</>
  if (settings.state === 'loading') return <Waiting what="the settings" />
  const variable = settings.state === 'ready' ? settings.value.locked.public_url : null
  if (variable)
    return (
      <>
        <p class="notice tone-idle" role="note">
          <span>
            Only a probe on this host can reach {publicUrl}. For other hosts, set <code>{variable}</code> to
            the address of your HTTPS proxy, or replace it with <code>MAILSCOUT_HOST_NAME</code>. Then restart
            Mailscout.
          </span>
        </p>
        {children}
      </>
    )
  return (
    <Question
      title="Where can the probe reach Mailscout?"
      about={`Other hosts cannot reach ${publicUrl}. Set MAILSCOUT_HOST_NAME, or enter your proxy’s URL.`}
    >
      <Form
        request="PATCH /settings"
        initial={{}}
        draft={isLocal(browserUrl()) ? {} : { public_url: proposedUrl() }}
        check={({ public_url }) => (public_url ? [] : [{ field: 'public_url', message: 'is required' }])}
        submit="Save and continue"
        onDone={reload}
        beside={
          <button type="button" class="button" onClick={() => setOnThisHost(true)}>
            The probe runs on this host
          </button>
        }
      >
        <PublicUrlField />
      </Form>
    </Question>
  )
}
