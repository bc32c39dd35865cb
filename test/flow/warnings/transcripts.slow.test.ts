/**
 * Every message about a problem that is no outage. test/support/transcript.ts describes the format.
 *
 * `REWRITE=1 npm test -- warnings/transcripts` writes the current results into the files.
 * Review the diff.
 */
import { asTold, check, type Line, oneOf, type Step, secondsOf } from '../../support/transcript.ts'
import { transcriptsIn } from '../../support/transcript-files.ts'
import { beginProblem, endProblem, problemNames } from '../../support/warnings/problems.ts'
import { WarningStory } from '../../support/warnings/story.ts'

const problemsIn = (line: Line) => line.words.map((word) => oneOf(line, word, problemNames))

const directives: Record<string, (story: WarningStory, line: Line) => Promise<unknown>> = {
  /** `operator sms webhook pagerduty`: the operator's destinations. At first it has only a phone. */
  operator: (story, line) =>
    story.setOperator(line.words.map((word) => oneOf(line, word, ['sms', 'webhook', 'pagerduty']))),
  /** `begin probe backup`: see test/support/warnings/problems.ts. */
  async begin(story, line) {
    for (const name of problemsIn(line)) await beginProblem(story, name)
  },
  async end(story, line) {
    for (const name of problemsIn(line)) await endProblem(story, name)
  },
  /** `retire eu`: the probe of that region. */
  retire: ({ admin }, { words }) => admin`update probes set retired_at = now() where region = any(${words})`,
}

transcriptsIn('../flow/warnings/testdata', async ({ steps }) => {
  const story = await WarningStory.begin()
  const told = new Map<Step, string[]>()
  for (const step of steps) {
    const { directive, words, options } = step
    check(step, null, directive === 'until' ? ['every'] : [])
    // `until 120:00 every=60:00`: time passes, by default a minute at a time.
    if (directive === 'until') {
      const everyS = secondsOf(step, options.every?.[0] ?? '1:00')
      told.set(step, asTold(await story.until(secondsOf(step, words[0]), everyS)))
    } else await directives[oneOf(step, directive, Object.keys(directives))]?.(story, step)
  }
  return told
})
