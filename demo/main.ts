/** `npm start` and `mailscout demo`: a local demo with nothing to configure. Its data is in DATA_DIR. */
import { join, resolve } from 'node:path'
import { errorMessage } from '../common/errors.ts'
import { Demo, type Part, type Started } from './demo.ts'
import { commands } from './process.ts'
import { demoDomains, regionNames } from './setup.ts'

const dataDir = resolve(process.env.DATA_DIR ?? join(import.meta.dirname, '../data'))
const port = Number(process.env.PORT ?? 8080)
const host = process.env.HOST ?? '127.0.0.1'
const address = `http://localhost:${port}`

const demo = new Demo({ dataDir, onExit })
let stopping = false
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => void stop(0))

try {
  await demo.claim(port, host, commands.start)
  const started = await demo.start({ PORT: String(port), HOST: host, PUBLIC_URL: address })
  greet(started)
  await started.addSamples()
} catch (error) {
  // If a child process exited, that is the cause, and it has already been printed.
  if (!stopping) console.error(`\n  Mailscout did not start: ${errorMessage(error)}\n`)
  await stop(1)
}

function onExit({ name, child }: Part, how: string): void {
  console.error(`\n  ${name} has exited (${how}). The last lines of its log, ${child.logFile}:\n`)
  console.error(`${child.lastLines()}\n`)
  void stop(1, `${name} has exited (${how})`)
}

function greet({ state, regions, statusUrl }: Started): void {
  // The other commands find the demo by its data folder.
  const dataDirPrefix = process.env.DATA_DIR === undefined ? '' : `DATA_DIR='${dataDir}' `
  const names = regions.map((region) => regionNames[region]).join(', ')
  console.log(`
  Mailscout is running.

    Dashboard       ${address}/#key=${encodeURIComponent(state.operatorKey)}
    Status page     ${statusUrl}
    API reference   ${address}/docs
    Operator's key  ${state.operatorKey}
    Logs            ${join(dataDir, 'logs')}

  Every 10 s, each probe (${names}) sends a test message to five domains, and
  waits for the replies. Open the dashboard, and use the buttons at its top to break things.
  From a second terminal, you can also stop the server of ${demoDomains.customer}:

    Break its mail    ${dataDirPrefix}${commands.break}
    Restore it        ${dataDirPrefix}${commands.mend}

  When two locations confirm an outage, the SMS alert appears there and here. Ctrl-C stops everything.
  To get it as a push message too, add an ntfy destination under Alerts > Contacts > Night shift.

  To monitor your own mail, stop the demo and run: ${commands.serve}
`)
}

/** `because` is printed last, just above the prompt, since a log excerpt may have filled the screen. */
async function stop(code: number, because?: string): Promise<void> {
  if (stopping) return
  stopping = true
  await demo.stop()
  if (because !== undefined)
    console.error(`  Everything has stopped, because ${because}. The data is kept.\n`)
  process.exit(code)
}
