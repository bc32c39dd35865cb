import type { RefObject } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { browser } from '../browser.ts'

type Props = {
  text: string
  label: string
  /** Called for the button, and for text that is copied by hand. */
  onCopy?: () => void
}

type ButtonProps = Omit<Props, 'text'> & {
  /** Undefined while it is being loaded. */
  text: string | undefined
  /** The element that shows the text. */
  source: RefObject<HTMLElement | null>
}

export function CopyButton({ text, label, source, onCopy }: ButtonProps) {
  const [buttonText, setButtonText] = useState('Copy')
  const copy = async () => {
    onCopy?.()
    const done = await writeClipboard(text ?? '', source.current)
    setButtonText(done ? 'Copied' : 'Selected: press Ctrl+C')
    browser.setTimer(2500, () => setButtonText('Copy'))
  }
  return (
    <button
      type="button"
      class="button button-small"
      disabled={text === undefined}
      onClick={copy}
      aria-live="polite"
    >
      {buttonText}
      <span class="hidden"> {label}</span>
    </button>
  )
}

/** A longer line, as in a command that checks its download, would push the next step off the screen. */
const lineCharsMax = 800

export function CopyBlock(props: Props) {
  const { text, label, onCopy } = props
  const block = useRef<HTMLPreElement>(null)
  const scrolls = text.split('\n').some((line) => line.length > lineCharsMax)
  return (
    <div class="copy">
      <div class="copy-bar">
        <code>{label}</code>
        <CopyButton {...props} source={block} />
      </div>
      <section
        class={scrolls ? 'copy-text scrolls' : 'copy-text'}
        aria-label={label}
        tabIndex={scrolls ? 0 : undefined}
      >
        <pre ref={block} onCopy={() => onCopy?.()}>
          {text}
        </pre>
      </section>
    </div>
  )
}

/** Browsers offer the clipboard only on https. On plain http the text is selected instead. */
async function writeClipboard(text: string, block: HTMLElement | null): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    if (block !== null) getSelection()?.selectAllChildren(block)
    return false
  }
}
