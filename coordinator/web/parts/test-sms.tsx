/** A button that sends a test SMS, shows the gateway's response, and asks whether the SMS arrived. */
import { useState } from 'preact/hooks'
import type { SmsTest, Testable } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { useAction } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { awaitsAnswer, testText } from '../text/readiness.ts'
import { ActionError } from './panel.tsx'

type Props = { what: Testable; onChange: () => void; onArrived?: (() => void) | undefined }

export function TestSms({ what, onChange, onArrived }: Props) {
  const { api, mayAct } = useSession()
  const [test, setTest] = useState<SmsTest | null>(null)
  const [sending, send] = useAction(async () => {
    setTest(null)
    setTest(await api.post('/sms-tests', what.request))
    onChange()
  })
  if (!mayAct) return null
  const unansweredId = test === null ? what.unanswered_id : awaitsAnswer(test) ? test.id : null
  const text = test === null ? null : testText(test)
  return (
    <div class="test-sms">
      <button type="button" class="button button-small" disabled={sending.state === 'busy'} onClick={send}>
        {sending.state === 'busy' ? 'Sending…' : 'Send test SMS'}
        <span class="hidden"> to {what.name}</span>
      </button>
      <p class={text === null ? 'small' : `small tone-${text.tone} strong`} role="status">
        {text?.text}
      </p>
      <ActionError of={[sending]} />
      {unansweredId !== null && sending.state !== 'busy' && (
        <Arrival
          key={unansweredId}
          id={unansweredId}
          onAnswer={(answered) => {
            setTest(answered)
            if (answered.arrived) onArrived?.()
            onChange()
          }}
        />
      )}
    </div>
  )
}

function Arrival({ id, onAnswer }: { id: string; onAnswer: (test: SmsTest) => void }) {
  const { api } = useSession()
  const answer = async (arrived: boolean) =>
    onAnswer(await api.post(apiUrl('/sms-tests/:id/answer', { id }), { arrived }))
  const [yes, sayYes] = useAction(() => answer(true))
  const [no, sayNo] = useAction(() => answer(false))
  return (
    <fieldset class="arrival">
      <legend>Did the SMS arrive?</legend>
      <button type="button" class="button button-small" onClick={sayYes}>
        Yes, it arrived
      </button>
      <button type="button" class="button button-small" onClick={sayNo}>
        No, not after a few minutes
      </button>
      <ActionError of={[yes, no]} />
    </fieldset>
  )
}
