/** A button that sends a test on any channel but SMS, and the provider's response. */
import { useState } from 'preact/hooks'
import type { NewTestMessage, TestMessage } from '../api/resources.ts'
import { useAction } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { testMessageText } from '../text/destinations.ts'
import { ActionError } from './panel.tsx'

type Props = { name: string; request: NewTestMessage; onChange: () => void }

export function TestButton({ name, request, onChange }: Props) {
  const { api, mayAct } = useSession()
  const [test, setTest] = useState<TestMessage | null>(null)
  const [sending, send] = useAction(async () => {
    setTest(null)
    setTest(await api.post<TestMessage>('/test-messages', request))
    onChange()
  })
  if (!mayAct) return null
  const text = test === null ? null : testMessageText(test)
  return (
    <div class="test-sms">
      <button
        type="button"
        class="button button-small"
        aria-disabled={sending.state === 'busy'}
        onClick={send}
      >
        {sending.state === 'busy' ? 'Sending…' : 'Send test'}
        <span class="hidden"> to {name}</span>
      </button>
      <p class={text === null ? 'small' : `small tone-${text.tone} strong`} role="status">
        {text?.text}
      </p>
      <ActionError of={[sending]} />
    </div>
  )
}
