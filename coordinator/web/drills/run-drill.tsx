/** The way to a drill's preview. The rest of this folder is loaded when it is needed. */
import { type Drilled, newDrillHref } from '../links.ts'
import { useSession } from '../state/session.tsx'

export function RunDrill({ of, label = 'Run a drill' }: { of: Drilled; label?: string }) {
  if (!useSession().mayAct) return null
  return (
    <a class="button" href={newDrillHref(of)}>
      {label}
    </a>
  )
}
