import { setupOf } from '../../../../common/monitor-types/kinds.ts'
import type { Monitor } from '../../api/resources.ts'
import { lazy } from '../../parts/lazy.tsx'
import { Panel } from '../../parts/panel.tsx'

const ForwardGuide = lazy('the steps', async () => (await import('./forward-guide.tsx')).ForwardGuide)

export const needsForward = ({ kind, accept_echo }: Monitor): boolean =>
  setupOf(kind) === 'forward' || (setupOf(kind) === 'responder' && accept_echo)

export function ForwardPanel({ monitor, title = 'Forward' }: { monitor: Monitor; title?: string }) {
  return (
    <Panel title={title}>
      <ForwardGuide monitor={monitor} />
    </Panel>
  )
}
