import { settingsHref } from '../../links.ts'
import { Panel } from '../../parts/panel.tsx'
import { useSession } from '../../state/session.tsx'
import '../../styles/settings.css'

export type Row = {
  path: string
  title: string
  /** Empty while it is not set. A page of several sections has a line for each. */
  value: string
  problem?: string | undefined
  isLocked?: boolean
}

export function Rows({ title, rows }: { title: string; rows: readonly Row[] }) {
  const { mayAct } = useSession()
  return (
    <Panel title={title}>
      <ul class="setting-rows">
        {rows.map(({ path, title, value, problem, isLocked }) => (
          <li key={path}>
            <strong>{title}</strong>
            <div class="setting-value">
              {value || (!isLocked && <span class="quiet">Not set</span>)}
              {isLocked && <span class="quiet"> (set in the environment)</span>}
              {problem && <p class="small strong tone-warn">{problem}</p>}
            </div>
            <a href={settingsHref(path)}>
              {mayAct && !isLocked ? 'Edit' : 'View'}
              <span class="hidden"> {title}</span>
            </a>
          </li>
        ))}
      </ul>
    </Panel>
  )
}
