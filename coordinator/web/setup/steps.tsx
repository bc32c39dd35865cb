/** The step layout of "Add monitor", and its progress box. */
import type { ComponentChildren } from 'preact'
import { StateShape } from '../parts/mark.tsx'
import { Page } from '../parts/page.tsx'

const byHand = ['Type', 'Target', 'Alerting', 'First test', 'Finish'] as const
const fromDomain = ['Domain', 'Monitors', 'First tests', 'Finish'] as const
type StepName = (typeof byHand)[number] | (typeof fromDomain)[number]

type Props = { at: StepName; isByHand?: boolean; children: ComponentChildren }

export function Step({ at, isByHand = byHand.some((step) => step === at), children }: Props) {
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
