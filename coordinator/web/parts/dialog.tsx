/** Buttons that open a dialog before they act. */
import type { ComponentChildren } from 'preact'
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { useAction } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { ActionError } from './panel.tsx'

type Text = { button: string; title: string }

type Content = { children: (close: () => void) => ComponentChildren }

/** Open for as long as it is rendered. */
export function Modal({ title, onClose, children }: Content & { title: string; onClose: () => void }) {
  const id = useId()
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => dialog.current?.showModal(), [])
  return (
    <dialog ref={dialog} class="dialog" aria-labelledby={id} onClose={onClose}>
      <div class="stack">
        <h2 id={id}>{title}</h2>
        {children(() => dialog.current?.close())}
      </div>
    </dialog>
  )
}

export function Dialog({ button, title, children }: Text & Content) {
  const [open, setOpen] = useState(false)
  if (!useSession().mayAct) return null
  return (
    <>
      <button type="button" class="button" onClick={() => setOpen(true)}>
        {button}
      </button>
      {open && (
        <Modal title={title} onClose={() => setOpen(false)}>
          {children}
        </Modal>
      )}
    </>
  )
}

type ConfirmProps = Text & { act: () => Promise<unknown>; no?: string; children: ComponentChildren }

/** `children` describe the consequences of the action. */
export function Confirm({ act, no = 'Cancel', children, ...text }: ConfirmProps) {
  return (
    <Dialog {...text}>
      {(close) => (
        <>
          {children}
          <ConfirmButtons yes={`${text.button} now`} no={no} act={() => act().then(close)} close={close} />
        </>
      )}
    </Dialog>
  )
}

export function ConfirmButtons({
  yes,
  no,
  act,
  close,
}: {
  /** Null while the action is not possible. */
  yes: string | null
  no: string
  act: () => Promise<void>
  close: () => void
}) {
  const [doing, start] = useAction(act)
  return (
    <div class="actions">
      {yes !== null && (
        <button
          type="button"
          class="button button-danger"
          aria-disabled={doing.state === 'busy'}
          onClick={start}
        >
          {yes}
        </button>
      )}
      {/* biome-ignore lint/a11y/noAutofocus: with this one focused, a hasty Enter does no harm. */}
      <button type="button" class="button" autoFocus onClick={close}>
        {no}
      </button>
      <ActionError of={[doing]} />
    </div>
  )
}
