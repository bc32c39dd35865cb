/** A button that sends a test on any channel but SMS, and the provider's response. */
import { useState } from 'preact/hooks'
import type { NewTestMessage, TestMessage } from '../api/resources.ts'
import { useAction } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { testMessageText } from '../text/destinations.ts'
import { ActionError } from './panel.tsx'

/** With `onArrived`, the user is asked whether an accepted test has arrived. */
type Props = {
  name: string
  request: NewTestMessage
  onChange: () => void
  onArrived?: (() => void) | undefined
}

export function TestButton({ name, request, onChange, onArrived }: Props) {
  const { api, mayAct } = useSession()
  const [test, setTest] = useState<TestMessage | null>(null)
  const [sending, send] = useAction(async () => {
    setTest(null)
    setTest(await api.post('/test-messages', request))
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
      {onArrived && text !== null && text.tone !== 'bad' && <Arrival onArrived={onArrived} />}
    </div>
  )
}

function Arrival({ onArrived }: { onArrived: () => void }) {
  const [isMissing, setMissing] = useState(false)
  return (
    <fieldset class="arrival">
      <legend>Did it arrive?</legend>
      <button type="button" class="button button-small button-primary" onClick={onArrived}>
        Yes, it arrived
      </button>
      <button type="button" class="button button-small" onClick={() => setMissing(true)}>
        No
      </button>
      {isMissing && (
        <p role="status">
          Check that your app follows this topic or channel and may show notifications, or look in the spam
          folder. To correct the address, open the contact above.
        </p>
      )}
    </fieldset>
  )
}
