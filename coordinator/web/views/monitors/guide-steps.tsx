import { CopyBlock } from '../../parts/copy.tsx'

/** The lines after the first of a step are shown for copying. */
export function GuideSteps({ steps, onCopy }: { steps: readonly string[]; onCopy: () => void }) {
  return (
    <ol class="steps">
      {steps.map((step) => {
        const [text, ...lines] = step.split('\n')
        return (
          <li key={step}>
            {text}
            {lines.length > 0 && <CopyBlock text={lines.join('\n')} label="command" onCopy={onCopy} />}
          </li>
        )
      })}
    </ol>
  )
}
