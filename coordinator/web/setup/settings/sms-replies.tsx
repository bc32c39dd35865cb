/** Replies to an SMS alert, on the page of the gateways that pass them on. */
import { useRef, useState } from 'preact/hooks'
import type { Settings } from '../../api/resources.ts'
import { ActionError, Panel } from '../../parts/panel.tsx'
import { Toggle } from '../../parts/toggle.tsx'
import { useAction } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { ReplyUrls } from './reply-urls.tsx'

export function SmsReplies({ settings }: { settings: Settings }) {
  const { api, mayAct } = useSession()
  const [isOn, setOn] = useState(settings.sms_answers)
  const wanted = useRef(isOn)
  const [saving, save] = useAction(async () =>
    setOn((await api.send('PATCH', '/settings', { sms_answers: wanted.current })).sms_answers),
  )
  return (
    <Panel title="SMS replies">
      <div class="stack">
        <p>
          A reply with the alert’s code acknowledges it. So does “ack” or “ok”, if it is the only open alert
          to that number.
        </p>
        <fieldset disabled={!mayAct}>
          <Toggle
            label="Answer replies"
            isOn={isOn}
            onChange={(on) => {
              wanted.current = on
              save()
            }}
          >
            <p class="field-hint">
              Tells the sender what was acknowledged, or why nothing was. Each answer costs one SMS
            </p>
          </Toggle>
        </fieldset>
        <p class={saving.state === 'done' ? 'tone-good strong' : 'hidden'} role="status">
          {saving.state === 'done' && 'Saved.'}
        </p>
        <ActionError of={[saving]} />
        {settings.sms_gateways.length > 0 && <ReplyUrls />}
      </div>
    </Panel>
  )
}
