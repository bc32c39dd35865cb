/** The step layout of "Add monitor", and its progress box. */
import type { ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { StateShape } from '../parts/mark.tsx'
import { Page } from '../parts/page.tsx'

const byHand = ['Type', 'Target', 'Alerts', 'First test', 'Finish'] as const
const fromDomain = ['Domain', 'Servers', 'Delivery', 'Alerts', 'First tests', 'Finish'] as const
export type StepName = (typeof byHand)[number] | (typeof fromDomain)[number]

type Props = { at: StepName; isByHand?: boolean; children: ComponentChildren }

export function Step({ at, isByHand = !fromDomain.some((step) => step === at), children }: Props) {
  return (
    <Page title={isByHand ? 'Add monitor' : 'Add monitors'}>
      <ol class="stepper">
        {(isByHand ? byHand : fromDomain).map((step) => (
          <li key={step} aria-current={step === at ? 'step' : undefined}>
            {step}
          </li>
        ))}
      </ol>
      {children}
    </Page>
  )
}

type QuestionProps = { title: string; about?: ComponentChildren; children: ComponentChildren }

/** What one screen of the wizard asks. */
export function Question({ title, about, children }: QuestionProps) {
  const heading = useRef<HTMLHeadingElement>(null)
  // The button that led here is gone, and with it the keyboard's place.
  useEffect(() => heading.current?.focus({ preventScroll: true }), [title])
  return (
    <section class="panel stack question">
      <header>
        <h2 ref={heading} tabIndex={-1}>
          {title}
        </h2>
        {about && <p class="quiet">{about}</p>}
      </header>
      {children}
    </section>
  )
}

export function Progress({
  done,
  title,
  children,
}: {
  done: boolean
  title: string
  children: ComponentChildren
}) {
  return (
    <section class={`status progress tone-${done ? 'good' : 'idle'}`}>
      <StateShape shape={done ? 'check' : 'ring'} />
      <div class="stack">
        <h2 aria-live="polite">{title}</h2>
        {children}
      </div>
    </section>
  )
}
