import { useState } from 'preact/hooks'
import type { Monitor } from '../../api/resources.ts'
import { lazy } from '../../parts/lazy.tsx'
import { Panel } from '../../parts/panel.tsx'

const Guide = lazy('the steps', async () => (await import('./responder-guide.tsx')).Guide)

export function ResponderPanel({ monitor }: { monitor: Monitor }) {
  const [open, setOpen] = useState(false)
  return (
    <Panel title="Responder">
      <p class="quiet">
        A small program that receives test messages at the test address, verifies them and replies with a
        timestamp. On Postfix and Exim, a <a href="#/reporters">reporter</a> beside it also watches the queue.
      </p>
      <details class="disclose" onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>Installation steps</summary>
        {open && <Guide monitor={monitor} />}
      </details>
    </Panel>
  )
}
