/** The placeholder for a page whose data is loading or failed to load. */

import type { Loading } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { Failure, Waiting } from './panel.tsx'

type Props = { what: string; loading: Loading<unknown>; onRetry: () => void }

export function LoadingPage({ what, loading, onRetry }: Props) {
  return (
    <main class="page">
      <BackLink />
      {loading.state === 'failed' ? (
        <Failure sentence={loading.sentence} onRetry={onRetry} />
      ) : (
        <Waiting what={what} />
      )}
    </main>
  )
}

export function BackLink() {
  return (
    <p class="back">
      <a href={useSession().backHref}>
        <span aria-hidden="true">← </span>Overview
      </a>
    </p>
  )
}
