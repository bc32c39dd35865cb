import { useState } from 'preact/hooks'
import { apiUrl } from '../api/routes.ts'
import { ActionError } from '../parts/panel.tsx'
import { useAction } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { previewText } from '../text/report-mail.ts'

/** Lets an operator see a customer's monthly e-mail in their own mailbox. */
export function SendToMe({ id, month }: { id: string; month: string }) {
  const { api, me } = useSession()
  const [result, setResult] = useState('')
  const [sending, send] = useAction(async () => {
    setResult('')
    setResult(previewText(await api.post(apiUrl('/reports/:id/send-to-me', { id }), { month })))
  })
  if (me.scope !== 'operator') return null
  const isBusy = sending.state === 'busy'
  return (
    <>
      <div class="actions">
        <button type="button" class="button" aria-disabled={isBusy} onClick={send}>
          {isBusy ? 'Sending…' : 'Send it to me'}
        </button>
      </div>
      <p class={result === '' ? 'quiet' : ''} role="status">
        {result || 'Shows you the monthly e-mail. Nobody else gets it.'}
      </p>
      <ActionError of={[sending]} />
    </>
  )
}
