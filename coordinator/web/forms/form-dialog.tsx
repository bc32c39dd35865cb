/** A button that opens a short form in a dialog. */

import type { ComponentChildren } from 'preact'
import { Dialog } from '../parts/dialog.tsx'
import { Form } from './form.tsx'
import type { Values } from './values.ts'

type Props = {
  button: string
  title: string
  /** Shown above the form. */
  intro?: ComponentChildren
  request: string
  id?: string
  initial: object
  send?: (body: Values) => Promise<unknown>
  submit: string
  onDone?: () => void
  children: ComponentChildren
}

export function FormDialog({ button, title, intro, onDone, ...form }: Props) {
  return (
    <Dialog button={button} title={title}>
      {(close) => (
        <>
          {intro}
          <Form
            {...form}
            onDone={() => {
              close()
              onDone?.()
            }}
            beside={
              <button type="button" class="button" onClick={close}>
                Cancel
              </button>
            }
          />
        </>
      )}
    </Dialog>
  )
}
