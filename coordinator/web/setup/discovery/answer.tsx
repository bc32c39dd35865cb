/** What the wizard's questions have in common. */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { Discovery, Settings } from '../../api/resources.ts'
import type { Renewal } from './found.ts'
import type { Selection } from './selection.ts'

/** `settings` is null for a user who may not change them. */
export type Found = { discovery: Discovery; renewal: Renewal; settings: Settings | null }

export type AskProps = {
  found: Found
  selection: Selection
  onType: (change: Partial<Selection>) => void
  onNext: () => void
  back: ComponentChildren
}

type Props = Pick<AskProps, 'onNext' | 'back'> & { error?: string | undefined; children: ComponentChildren }

/** `error` is what keeps the user from going on. It is shown only after an attempt. */
export function Answer({ error, onNext, back, children }: Props) {
  const [hasTried, setTried] = useState(false)
  const onSubmit = (event: Event) => {
    event.preventDefault()
    if (error === undefined) onNext()
    else setTried(true)
  }
  return (
    <form class="stack" onSubmit={onSubmit}>
      {children}
      <div class="actions">
        <button type="submit" class="button button-primary">
          Next
        </button>
        {back}
        {hasTried && error !== undefined && (
          <p class="action-error" role="alert">
            {error}
          </p>
        )}
      </div>
    </form>
  )
}
