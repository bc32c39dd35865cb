/** A button that sends a test SMS, shows the gateway's response, and asks whether the SMS arrived. */

import { useEffect, useRef, useState } from 'preact/hooks'
import { lostSmsAdvice } from '../../core/notifications/sms/gateway-text.ts'
import type { SmsTest, Testable } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { useAction, usePoll } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { awaitsAnswer, testText } from '../text/readiness.ts'
import { ActionError } from './panel.tsx'

type Props = {
  what: Testable
  /** Shown until a test is sent from here. */
  known?: ReturnType<typeof testText> | undefined
  /** Asked once, when the button appears. */
  sendsAtOnce?: () => boolean
  onChange: () => void
  onArrived?: (() => void) | undefined
  /** Returns true if it shows this error elsewhere. */
  onError?: (error: unknown) => boolean
}

const pollMs = 3000

export function TestSms({ what, known, sendsAtOnce, onChange, onArrived, onError }: Props) {
  const { api, me, mayAct } = useSession()
  const element = useRef<HTMLDivElement>(null)
  const [test, setTest] = useState<SmsTest | null>(null)
  const [sending, send] = useAction(async () => {
    setTest(null)
    try {
      setTest(await api.post('/sms-tests', what.request))
    } catch (error) {
      if (!onError?.(error)) throw error
    }
    onChange()
  })
  const onAnswer = (answered: SmsTest) => {
    setTest(answered)
    if (answered.arrived) onArrived?.()
    onChange()
  }
  useEffect(() => {
    if (!sendsAtOnce?.()) return
    send()
    element.current?.scrollIntoView({ block: 'center' })
  }, [])
  // A slow gateway, a delivery receipt or the link in the SMS may still tell more.
  const awaitedId = test !== null && awaitsAnswer(test) ? test.id : null
  const [latest] = usePoll(
    () => api.get(apiUrl('/sms-tests/:id', { id: awaitedId ?? '' })),
    awaitedId,
    pollMs,
  )
  useEffect(() => {
    if (latest.state !== 'ready' || latest.value.id !== awaitedId) return
    if (awaitsAnswer(latest.value)) setTest(latest.value)
    else onAnswer(latest.value)
  }, [latest])
  const text = test !== null ? testText(test) : sending.state === 'busy' ? undefined : known
  const status = (
    <p class={text ? `small tone-${text.tone} strong` : 'small'} role="status">
      {text?.text}
    </p>
  )
  if (!mayAct) return known ? status : null
  const unansweredId = test === null ? what.unanswered_id : awaitedId
  return (
    <div class="test-sms" ref={element}>
      <button type="button" class="button button-small" disabled={sending.state === 'busy'} onClick={send}>
        {sending.state === 'busy' ? 'Sending…' : 'Send test SMS'}
        <span class="hidden"> to {what.name}</span>
      </button>
      {status}
      {test?.arrived === false && me.scope === 'operator' && <p class="small">{lostSmsAdvice}</p>}
      <ActionError of={[sending]} />
      {unansweredId !== null && sending.state !== 'busy' && (
        <Arrival key={unansweredId} id={unansweredId} onAnswer={onAnswer} />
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
