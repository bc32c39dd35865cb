/** A form for one API request. The request's schema provides the validation rules. */

import { type ComponentChildren, createContext } from 'preact'
import { useContext, useEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Node } from '../../contract/expectation.ts'
import { notPublic, unusableUrl } from '../../core/text/field-errors.ts'
import { ApiError, errorSentence } from '../api/problem.ts'
import type { Forms } from '../api/resources.ts'
import type { AnswerTo, ApiRequest, BodyOf } from '../api/routes.ts'
import { browser } from '../browser.ts'
import type { Cost } from '../costs/cost.ts'
import { CostList } from '../costs/cost-list.tsx'
import { ConfirmButtons, Modal } from '../parts/dialog.tsx'
import { Loaded } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { useEdit } from './edit.ts'
import { fieldErrorSentence, labelOf } from './labels.ts'
import { type FormApi, saveChanges } from './save-changes.ts'
import { changes, errorsOf, type FieldError, type Values } from './values.ts'

type FormState = {
  forms: Forms
  schema: Node
  /** The stored values, from which changes count. */
  before: Values
  values: Values
  errors: readonly FieldError[]
  set(field: string, value: unknown): void
  /** Omits a field that no longer applies. It is not sent at all, not even as cleared. */
  drop(field: string): void
  /** While values are still being looked up, a click on the form's button takes effect only afterwards. */
  setWaiting(isWaiting: boolean): void
  /** Shows a `Modal` beside the form, because it may hold a form of its own. Null removes it. */
  showModal(modal: ComponentChildren): void
}

const FormContext = createContext<FormState | null>(null)

export function useForm(): FormState {
  const form = useContext(FormContext)
  if (form === null) throw new Error('a field was rendered outside of a form')
  return form
}

type Props<R, T> = {
  request: R
  id?: string
  /** With an `etag`, a PATCH does not overwrite somebody else's change. It follows a newer version. */
  initial: object
  /** Prefilled values that count as changes, unlike `initial`. */
  draft?: Values
  /** Additional validation that the schema cannot express. */
  check?: ((values: Values, forms: Forms) => FieldError[]) | undefined
  /** What saving would make worse for alerts. The form shows that, and asks first. */
  costs?: ((body: Values) => Promise<Cost[]> | Cost[]) | undefined
  /** Creates what the request depends on, and returns the body to send. */
  prepare?: ((body: Values, values: Values) => Promise<Values>) | undefined
  /** Called instead of sending the request directly. */
  send?: (body: BodyOf<R>) => Promise<T>
  submit: string
  onDone: (answer: NoInfer<T>) => unknown
  beside?: ComponentChildren
  children: ComponentChildren
}

export function Form<R extends ApiRequest, T = AnswerTo<R>>(props: Props<R, T>) {
  const { api } = useSession()
  return (
    <Loaded of={useLoad(api.forms, '')} what="the form">
      {(forms) => <Ready {...props} forms={forms} />}
    </Loaded>
  )
}

function Ready<R extends ApiRequest, T>({
  forms,
  request,
  id = '',
  initial,
  draft,
  check,
  costs,
  prepare,
  send: sendInstead,
  submit,
  onDone,
  beside,
  children,
}: Props<R, T> & { forms: Forms }) {
  const { api: typedApi, me, mayAct } = useSession()
  const api = typedApi as FormApi
  const schema = forms.requests[request] ?? {}
  const [method = '', path = ''] = request.replace(':id', id).split(' ')
  const edit = useEdit({ schema, initial, draft, follows: method === 'PATCH' })
  const { before, values } = edit
  const [busy, setBusy] = useState(false)
  const [modal, showModal] = useState<ComponentChildren>(null)
  const [isWaiting, setWaiting] = useState(false)
  const [isQueued, setQueued] = useState(false)
  const [conflicts, setConflicts] = useState(0)
  const { element, errors, sentence, showErrors, clearErrors } = useFormErrors()
  // The key changes only with the values, so resubmitting after a lost response creates no duplicate.
  const idempotencyKey = useMemo(browser.randomId, [values])
  const set = (field: string, value: unknown) => {
    edit.set(field, value)
    clearErrors(field)
  }
  const drop = (field: string) => {
    edit.forget(field)
    set(field, undefined)
  }
  const isUnsaved = useReloadGuard()
  const done = (answer: T) => {
    isUnsaved.current = false
    return onDone(answer)
  }
  const patch = async (path: string, body: Values): Promise<unknown> => {
    const outcome = await saveChanges<T>(api, { path, schema }, edit.seen.current, body)
    if ('saved' in outcome) {
      edit.takeSaved(outcome.saved as object, values)
      return await done(outcome.saved)
    }
    edit.takeTheirs(outcome.theirs)
    // Some fields keep the text as it was typed, so they are mounted again.
    setConflicts(conflicts + 1)
    return showErrors([], conflictSentence(Object.keys(outcome.theirs)))
  }
  const save = async (typed: Values) => {
    const body = (await prepare?.(typed, values)) ?? typed
    if (method === 'PATCH' && !sendInstead) await patch(path, body)
    else
      await done(await (sendInstead?.(body as BodyOf<R>) ?? api.send<T>(method, path, body, idempotencyKey)))
  }
  const send = async (event: Event) => {
    event.preventDefault()
    if (busy) return
    setQueued(isWaiting)
    if (isWaiting) return
    const body = method === 'PATCH' ? changes(before, values) : values
    const found = [...errorsOf(schema, body), ...(check?.(body, forms) ?? [])]
    showErrors(found)
    if (found.length > 0) return
    await attempt(async () => {
      const worse = (await costs?.(body)) ?? []
      if (worse.length === 0) return await save(body)
      showModal(
        <AskFirst costs={worse} onSave={() => attempt(() => save(body))} onClose={() => showModal(null)} />,
      )
    })
  }
  useEffect(() => {
    if (isQueued && !isWaiting) element.current?.requestSubmit()
  }, [isQueued, isWaiting])
  const attempt = async (work: () => Promise<void>) => {
    setBusy(true)
    try {
      await work()
    } catch (error) {
      const ofFields =
        error instanceof ApiError ? error.errors.filter(({ code }) => code !== 'request_refused') : []
      showErrors(
        me.scope === 'operator' ? ofFields.map(withoutRemedy) : ofFields,
        ofFields.length > 0 ? '' : errorSentence(error),
      )
    }
    setBusy(false)
  }
  const form = (
    <form
      class="form"
      ref={element}
      onSubmit={send}
      onInput={() => {
        isUnsaved.current = method !== 'GET'
      }}
    >
      <fieldset key={conflicts} class="fields" disabled={!mayAct}>
        <FormContext value={{ forms, schema, before, values, errors, set, drop, setWaiting, showModal }}>
          {children}
        </FormContext>
      </fieldset>
      {sentence !== '' && (
        <p class="failure" role="alert">
          {sentence}
        </p>
      )}
      <div class="actions">
        {mayAct && (
          <button type="submit" class="button button-primary" aria-disabled={busy || isQueued}>
            {submit}
          </button>
        )}
        {beside}
      </div>
    </form>
  )
  return (
    <>
      {form}
      {modal}
    </>
  )
}

/** While it is set, the browser asks before a reload. Storing the input instead would store passwords. */
function useReloadGuard() {
  const isUnsaved = useRef(false)
  useEffect(() => {
    const ask = (event: Event) => isUnsaved.current && event.preventDefault()
    addEventListener('beforeunload', ask)
    return () => removeEventListener('beforeunload', ask)
  }, [])
  return isUnsaved
}

type AskProps = { costs: readonly Cost[]; onSave: () => Promise<void>; onClose: () => void }

function AskFirst({ costs, onSave, onClose }: AskProps) {
  return (
    <Modal title="Save this change?" onClose={onClose}>
      {(close) => (
        <>
          <CostList costs={costs} />
          <ConfirmButtons
            yes="Save anyway"
            no="Keep editing"
            close={close}
            act={() => {
              // Errors appear in the form, behind the dialog.
              close()
              return onSave()
            }}
          />
        </>
      )}
    </Modal>
  )
}

function conflictSentence(fields: readonly string[]): string {
  const names = fields.map((name) => `“${labelOf(name)}”`).join(' and ')
  return (
    `Nothing was saved, because someone else has changed ${names} meanwhile. ` +
    'The form now shows their version: make your change again.'
  )
}

/** The API's message ends by pointing to the settings, for which the form has a button (`AllowAddress`). */
const withoutRemedy = (error: FieldError): FieldError =>
  error.code === 'private_address' ? { ...error, message: unusableUrl(notPublic(error.params)) } : error

/** Shows each error at its field and focuses the first. Errors without a field appear below the form. */
function useFormErrors() {
  const element = useRef<HTMLFormElement>(null)
  const [errorState, setErrorState] = useState({
    errors: [] as readonly FieldError[],
    sentence: '',
    count: 0,
  })
  useEffect(() => {
    const faulty = element.current?.querySelectorAll<HTMLElement>('[aria-invalid=true]') ?? []
    for (const fold of element.current?.querySelectorAll('details:has([aria-invalid=true])') ?? [])
      fold.setAttribute('open', '')
    faulty[0]?.focus()
  }, [errorState.count])
  return {
    ...errorState,
    element,
    showErrors(errors: readonly FieldError[], general = '') {
      const withoutField = errors.filter(({ field }) => !element.current?.elements.namedItem(field))
      const sentence = general + withoutField.map((error) => fieldErrorSentence(error)).join(' ')
      setErrorState(({ count }) => ({ errors, sentence, count: count + 1 }))
    },
    clearErrors: (name: string) =>
      setErrorState((old) => ({
        ...old,
        errors: old.errors.filter(({ field }) => !`${field}.`.startsWith(`${name}.`)),
      })),
  }
}
