/** A button that opens a short form in a dialog. */

import type { ComponentChildren } from 'preact'
import type { ApiRequest, BodyOf } from '../api/routes.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Form } from './form.tsx'

type Props<R> = {
  button: string
  title: string
  /** Shown above the form. */
  intro?: ComponentChildren
  request: R
  id?: string
  initial: object
  send?: (body: BodyOf<R>) => Promise<unknown>
  submit: string
  onDone?: () => void
  children: ComponentChildren
}

export function FormDialog<R extends ApiRequest>({ button, title, intro, onDone, ...form }: Props<R>) {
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
