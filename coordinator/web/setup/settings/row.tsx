import { settingsHref } from '../../links.ts'
import { useSession } from '../../state/session.tsx'
import '../../styles/settings.css'

export type Row = {
  path: string
  title: string
  /** Empty while it is not set. */
  value: string
  problem?: string | undefined
  isLocked?: boolean
  /** Listed under "More settings" until it is set. */
  isForProviders?: boolean
}

export function Rows({ rows }: { rows: readonly Row[] }) {
  const { mayAct } = useSession()
  return (
    <ul class="panel setting-rows">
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
  )
}
