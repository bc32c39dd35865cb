import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'
import type { ActionState, Loading } from '../state/hooks.ts'
import { Finder, IsPartlyListed } from './finder.tsx'

type PanelProps = {
  title: string
  note?: ComponentChildren
  tools?: ComponentChildren
  class?: string
  children: ComponentChildren
}

export function Panel({ title, note, tools, class: extra, children }: PanelProps) {
  const id = useId()
  return (
    <section class={`panel ${extra ?? ''}`} aria-labelledby={id}>
      <header class="panel-head">
        <h2 id={id}>
          {title}
          {note !== undefined && <span class="panel-note">{note}</span>}
        </h2>
        {tools}
      </header>
      {children}
    </section>
  )
}

/** The empty state: says what will appear here and what to do next. */
export function Empty({ title, children }: { title: string; children?: ComponentChildren }) {
  return (
    <div class="empty">
      <p class="empty-title">{title}</p>
      {children}
    </div>
  )
}

export function Failure({ sentence, onRetry }: { sentence: string; onRetry?: () => void }) {
  return (
    <div class="failure" role="alert">
      <p>{sentence}</p>
      {onRetry !== undefined && (
        <button type="button" class="button" onClick={onRetry}>
          Try again
        </button>
      )}
    </div>
  )
}

export function ActionError({ of }: { of: readonly ActionState[] }) {
  const failed = of.find((doing) => doing.state === 'failed')
  return failed === undefined ? null : (
    <p class="action-error" role="alert">
      {failed.sentence}
    </p>
  )
}

export function Waiting({ what }: { what: string }) {
  return (
    <p class="waiting" role="status">
      Loading {what}…
    </p>
  )
}

type LoadedProps<T> = {
  of: [Loading<T>, () => void]
  what: string
  children: (value: T) => ComponentChildren
}

/** `of` is the return value of `useLoad`. */
export function Loaded<T>({ of: [loading, reload], what, children }: LoadedProps<T>) {
  if (loading.state === 'loading') return <Waiting what={what} />
  if (loading.state === 'failed') return <Failure sentence={loading.sentence} onRetry={reload} />
  const content = (
    <>
      {children(loading.value)}
      {loading.failure !== undefined && (
        <p class="quiet small" role="status">
          This may be out of date. {loading.failure}
        </p>
      )}
    </>
  )
  if (loading.rest === undefined) return content
  return (
    <IsPartlyListed.Provider value={true}>
      <Finder rest={loading.rest} />
      {content}
    </IsPartlyListed.Provider>
  )
}
