/** What the wizard's questions have in common. */
import type { ComponentChildren } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Discovery, Settings } from '../../api/resources.ts'
import { ActionError } from '../../parts/panel.tsx'
import { useAction } from '../../state/hooks.ts'
import type { Renewal } from './found.ts'
import type { Selection } from './selection.ts'
import type { Validation } from './validation.ts'

/** `settings` is null for a user who may not change them. */
export type Found = { discovery: Discovery; renewal: Renewal; settings: Settings | null }

export type AskProps = {
  found: Found
  customerId: string
  selection: Selection
  /** A reload has lost the secret that was typed here. */
  isSecretLost: boolean
  onType: (change: Partial<Selection>) => void
  onNext: () => void
  back: ComponentChildren
}

type Props = Pick<AskProps, 'onNext' | 'back'> & {
  /** What keeps the user from going on. It is shown only after an attempt. */
  error?: string | undefined
  validation?: Validation
  children: ComponentChildren
}

export function Answer({ error, validation, onNext, back, children }: Props) {
  const form = useRef<HTMLFormElement>(null)
  const [hasTried, setTried] = useState(false)
  const [doing, goOn] = useAction(async () => {
    if ((await validation?.run()) ?? true) onNext()
  })
  useEffect(() => form.current?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus(), [doing])
  const onSubmit = (event: Event) => {
    event.preventDefault()
    if (error === undefined) goOn()
    else setTried(true)
  }
  const sentence = (hasTried && error) || validation?.sentence
  return (
    <form class="stack" ref={form} onSubmit={onSubmit}>
      {children}
      <div class="actions">
        <button type="submit" class="button button-primary" aria-disabled={doing.state === 'busy'}>
          Next
        </button>
        {back}
        <ActionError of={[sentence ? { state: 'failed', sentence } : doing]} />
      </div>
    </form>
  )
}

export const SecretLost = () => (
  <p class="notice tone-warn field-wide">Your browser does not keep a password or secret. Enter it again.</p>
)
