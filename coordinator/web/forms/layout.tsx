/** What gives a form its order: the user's questions, groups of fields, and folds for what few need. */
import type { ComponentChildren } from 'preact'
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { useForm } from './form.tsx'
import { valueAt } from './values.ts'

type Props = { title: string; children: ComponentChildren }

/** `isWanted`: the user came here for this question, so the page scrolls to it. */
type AskProps = Props & { about?: ComponentChildren; isWanted?: boolean }

/** A question in the user's words, beside the fields that answer it. */
export function Ask({ title, about, isWanted = false, children }: AskProps) {
  const id = useId()
  const section = useRef<HTMLElement>(null)
  useEffect(() => {
    if (isWanted) section.current?.scrollIntoView({ block: 'start' })
  }, [isWanted])
  return (
    <section ref={section} class="ask field-wide" aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
        {about && <p class="field-hint">{about}</p>}
      </header>
      <div class="fields">{children}</div>
    </section>
  )
}

export function Group({ title, children }: Props) {
  return (
    <fieldset class="fields group">
      <legend>{title}</legend>
      {children}
    </fieldset>
  )
}

/** Starts closed, unless one of the fields in `openIfSet` has a value. An error opens it. */
export function Folded({ title, openIfSet = [], children }: Props & { openIfSet?: readonly string[] }) {
  const { values } = useForm()
  const [isOpen] = useState(openIfSet.some((name) => Boolean(valueAt(values, name))))
  return (
    <details class="disclose field-wide" open={isOpen}>
      <summary>{title}</summary>
      <div class="fields">{children}</div>
    </details>
  )
}
