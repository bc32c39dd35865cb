/** Every SMS for a cause on our side. `REWRITE=1 npm test -- operator-phone` rewrites the transcript. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { SelfAlerts } from '../../../coordinator/process/self-monitoring/self-alerts.ts'
import { beginInstallation, causes, type Installation } from '../../support/clocked/causes.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { asTold, check, type Line, oneOf, type Step, secondsOf } from '../../support/transcript.ts'
import { transcriptsIn } from '../../support/transcript-files.ts'

let host: Host
const folder = mkdtempSync(join(tmpdir(), 'operator-phone-'))
beforeAll(async () => {
  host = await startHost({ references: [] })
})
afterAll(async () => {
  await host?.stop()
  rmSync(folder, { recursive: true })
})

const chosen = ({ options }: Line) => options.at

const directives: Record<string, (installation: Installation, line: Line) => void> = {
  /** `begin zone`, or `begin link at=eu` for some probes. */
  begin: ({ begin }, line) => begin(oneOf(line, line.words[0], causes), chosen(line)),
  end: ({ end }, line) => end(chosen(line)),
  /** `database stops` and `database starts`. Without it, the coordinator runs only its watchdog. */
  database({ story }, { words }) {
    story.isRunning = words[0] === 'starts'
  },
  /** `server imap.acme4.example stops`: a customer's own outage. */
  server({ story }, { words: [name = '', verb] }) {
    story.serverOf(name).isUp = verb === 'starts'
  },
}

transcriptsIn('../flow/warnings/operator-phone', async ({ name, steps: [first, ...steps] }) => {
  // `probes eu us ap mail=accounts`. By default, each has its own inbox.
  const installation = await beginInstallation(host, {
    regions: first?.words ?? [],
    hasAccounts: first?.options.mail?.[0] === 'accounts',
  })
  const { story } = installation
  const watchdog = new SelfAlerts({ ...host.api.context, host: 'scout1', outageFile: join(folder, name) })
  const told = new Map<Step, string[]>()
  for (const step of steps) {
    check(step, null, ['at'])
    if (step.directive !== 'until') {
      directives[oneOf(step, step.directive, Object.keys(directives))]?.(installation, step)
      continue
    }
    const before = story.delivered.length
    while (story.minute * 60 < secondsOf(step, step.words[0])) {
      await story.step(1)
      await watchdog.observe(story.isRunning ? null : { kind: 'unavailable', since_ms: host.now.monotonicMs })
    }
    const lines = story.delivered.slice(before).map(({ minute, to, text }) => `${minute}:00 ${to}: ${text}`)
    told.set(step, asTold(lines.map((line) => line.replace(/Code \w{4}/, 'Code ····'))))
  }
  await watchdog.saved()
  return told
})
