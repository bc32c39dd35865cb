/** One product rule broken on purpose, and the test that must catch it. */

export type Mutant = {
  name: string
  /** Relative to the project root, like the test file. */
  file: string
  /** Must occur in the file exactly once, ignoring line breaks. */
  find: string
  replace: string
  /** The rule that is broken. */
  why: string
  /** `test` is the suite names and the test name joined by ` > `, as the reporter prints them. */
  caughtBy: { file: string; test: string }
}

/**
 * Returns the file's text with the mutation applied. Whitespace is ignored, so the formatter may break lines
 * anywhere. An outdated mutation throws, so it is never mistaken for a caught mutant.
 */
export function mutated({ name, file, find, replace }: Mutant, text: string): string {
  const pattern = new RegExp([...find.replace(/\s/g, '')].map(RegExp.escape).join('\\s*'), 'g')
  const times = [...text.matchAll(pattern)].length
  if (times !== 1)
    throw new Error(`${name}: ${file} holds the text to replace ${times} times, not once: ${find}`)
  if (find === replace) throw new Error(`${name}: the replacement changes nothing`)
  return text.replace(pattern, () => replace)
}
