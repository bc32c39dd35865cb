/** The frame of the four steps of "Add monitor", and the box that says what is being waited for. */
import type { ComponentChildren } from 'preact'
import { StateShape } from '../parts/mark.tsx'
import { Page } from '../parts/page.tsx'

const steps = ['Type', 'Target', 'Alerting', 'First test'] as const

export function Step({ at, children }: { at: (typeof steps)[number]; children: ComponentChildren }) {
  return (
    <Page title="Add monitor">
      <ol class="stepper">
        {steps.map((step) => (
          <li key={step} aria-current={step === at ? 'step' : undefined}>
            {step}
          </li>
        ))}
      </ol>
      {children}
    </Page>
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
