/**
 * Shows newly generated signing secrets. The API returns them only once, so the dialog stays open across the
 * navigation that follows saving the form.
 */
import { type ComponentChildren, createContext } from 'preact'
import { useContext, useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Destination } from '../api/resources.ts'
import { CopyBlock } from './copy.tsx'

type Show = (saved: readonly Destination[]) => void

const ShowContext = createContext<Show>(() => {})

/** Call the returned function with the destinations from every response that saved any. */
export const useShowSecrets = (): Show => useContext(ShowContext)

export function NewSecrets({ children }: { children: ComponentChildren }) {
  const id = useId()
  const dialog = useRef<HTMLDialogElement>(null)
  const [saved, show] = useState<readonly Destination[]>([])
  const signed = saved.filter(({ secret }) => secret)
  useLayoutEffect(() => dialog.current?.showModal(), [saved])
  return (
    <ShowContext value={show}>
      {children}
      {signed.length > 0 && (
        <dialog ref={dialog} class="dialog dialog-wide" aria-labelledby={id} onClose={() => show([])}>
          <div class="stack">
            <h2 id={id}>Copy the signing secret now: it is shown only once</h2>
            {signed.map(({ id, address, secret }, index) => (
              <div key={id} class="stack">
                <p>The receiver at {address} needs it to verify that a request comes from Mailscout.</p>
                <CopyBlock label={index === 0 ? 'secret' : `secret ${index + 1}`} text={secret ?? ''} />
              </div>
            ))}
            <p class="actions">
              <button type="button" class="button button-primary" onClick={() => dialog.current?.close()}>
                Done
              </button>
            </p>
          </div>
        </dialog>
      )}
    </ShowContext>
  )
}
