/** A form for one request of the API. The schema of that request gives its fields their rules. */
import { type ComponentChildren, createContext } from 'preact'
import { useContext, useEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Node } from '../../contract/expectation.ts'
import { ApiError, errorSentence } from '../api/problem.ts'
import type { Forms } from '../api/resources.ts'
import { browser } from '../browser.ts'
import { Loaded } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { errorSentence as faultSentence } from './labels.ts'
import { changes, errorsOf, type FieldError, settable, type Values, withValue } from './values.ts'

type FormState = {
  forms: Forms
  schema: Node
  values: Values
  faults: readonly FieldError[]
  set(field: string, value: unknown): void
  /** For a field that no longer applies: it is not sent, not even as emptied. */
  drop(field: string): void
}

const FormContext = createContext<FormState | null>(null)

export function useForm(): FormState {
  const form = useContext(FormContext)
  if (form === null) throw new Error('a field was rendered outside of a form')
  return form
}

type Props<T> = {
  /** As in `PATCH /contacts/:id`. */
  request: string
  id?: string
  initial: object
  /** Values to start with that count as changes, unlike `initial`. */
  draft?: Values
  /** Finds the faults that the schema cannot. */
  check?: ((values: Values, forms: Forms) => FieldError[]) | undefined
  /** Instead of making the request at once. */
  send?: (body: Values) => Promise<T>
  submit: string
  onDone: (answer: T) => unknown
  /** Further buttons. */
  beside?: ComponentChildren
  children: ComponentChildren
}

export function Form<T>(props: Props<T>) {
  const { api } = useSession()
  return (
    <Loaded of={useLoad(api.forms, '')} what="the form">
      {(forms) => <Ready {...props} forms={forms} />}
    </Loaded>
  )
}

function Ready<T>({
  forms,
  request,
  id = '',
  initial,
  draft,
  check,
  send: sendInstead,
  submit,
  onDone,
  beside,
  children,
}: Props<T> & { forms: Forms }) {
  const { api, mayAct } = useSession()
  const schema = forms.requests[request] ?? {}
  const [before, setBefore] = useState(() => settable(schema, initial) as Values)
  const [values, setValues] = useState({ ...before, ...draft })
  const [busy, setBusy] = useState(false)
  const { element, faults, sentence, refuse, mend } = useRefusal()
  // Sent again after an answer was lost, the same values make nothing twice.
  const once = useMemo(browser.randomId, [values])
  const put = (field: string, value: unknown) => (old: Values) =>
    (withValue(old, field, value) ?? {}) as Values
  const set = (field: string, value: unknown) => {
    setValues(put(field, value))
    mend(field)
  }
  const drop = (field: string) => {
    setBefore(put(field, undefined))
    set(field, undefined)
  }
  const send = async (event: Event) => {
    event.preventDefault()
    if (busy) return
    const [method = '', path = ''] = request.replace(':id', id).split(' ')
    const body = method === 'PATCH' ? changes(before, values) : values
    const found = [...errorsOf(schema, body), ...(check?.(body, forms) ?? [])]
    refuse(found)
    if (found.length > 0) return
    setBusy(true)
    try {
      await onDone(await (sendInstead?.(body) ?? api.send<T>(method, path, body, once)))
    } catch (error) {
      // A message that is the whole refusal is a sentence of its own.
      const ofFields =
        error instanceof ApiError ? error.errors.filter(({ message }) => /^[a-z]/.test(message)) : []
      refuse(ofFields, ofFields.length > 0 ? '' : errorSentence(error))
    }
    setBusy(false)
  }
  return (
    <form class="form" ref={element} onSubmit={send}>
      <fieldset class="fields" disabled={!mayAct}>
        <FormContext value={{ forms, schema, values, faults, set, drop }}>{children}</FormContext>
      </fieldset>
      {sentence !== '' && (
        <p class="failure" role="alert">
          {sentence}
        </p>
      )}
      <div class="actions">
        {mayAct && (
          <button type="submit" class="button button-primary" aria-disabled={busy}>
            {submit}
          </button>
        )}
        {beside}
      </div>
    </form>
  )
}

/** Each fault stands at its field, and the first has the focus. What has no field is said below the form. */
function useRefusal() {
  const element = useRef<HTMLFormElement>(null)
  const [refusal, setRefusal] = useState({ faults: [] as readonly FieldError[], sentence: '', count: 0 })
  useEffect(() => {
    const faulty = element.current?.querySelectorAll<HTMLElement>('[aria-invalid=true]') ?? []
    for (const field of faulty) field.closest('details')?.setAttribute('open', '')
    faulty[0]?.focus()
  }, [refusal.count])
  return {
    ...refusal,
    element,
    refuse(faults: readonly FieldError[], said = '') {
      const apart = faults.filter(({ field }) => !element.current?.elements.namedItem(field))
      const sentence = said + apart.map((error) => faultSentence(error)).join(' ')
      setRefusal(({ count }) => ({ faults, sentence, count: count + 1 }))
    },
    mend: (name: string) =>
      setRefusal((old) => ({
        ...old,
        faults: old.faults.filter(({ field }) => !`${field}.`.startsWith(`${name}.`)),
      })),
  }
}
