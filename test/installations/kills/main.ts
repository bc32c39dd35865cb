/**
 * Kills coordinators N times, and the database and probes as well, while mail breaks and recovers. Then it
 * checks from the outside that nothing was lost, doubled, late or stuck. On a fault it exits with 1, prints
 * the seed, and keeps the logs and the whole history. SIGTERM or Ctrl-C ends it early and stops everything it
 * started.
 */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createLogger } from '../../../common/log.ts'
import { freePort } from '../../../demo/free-port.ts'
import { Random } from '../../sim/random.ts'
import { readCommandLine } from '../../support/command-line.ts'
import { evaluate } from './checks.ts'
import { commonOptions, positive, report, say, seedOf } from './command.ts'
import { Database } from './database.ts'
import { figuresOf } from './figures.ts'
import { Kills } from './kills.ts'
import { run } from './run.ts'

const systems = { breakable: 8, healthy: 2 }

const usage = `Usage: npm run test:all -- kills [--kills N] [--seed S] [--every SECONDS] [--monitors M]
  [--json] [--keep]`
const { values } = readCommandLine(usage, {
  options: {
    kills: { type: 'string', default: '20' },
    every: { type: 'string', default: '5' },
    monitors: { type: 'string', default: '40' },
    ...commonOptions,
  },
})
const kills = positive('kills', values.kills)
const everyS = positive('every', values.every)
const monitorsEach = Math.ceil(positive('monitors', values.monitors) / (systems.breakable + systems.healthy))
const seed = seedOf(values.seed)
const directory = mkdtempSync(join(tmpdir(), 'mailscout-kills-'))
// As root, the database runs as another user, who needs access to the folder.
chmodSync(directory, 0o755)
const replay =
  `npm run test:all -- kills --kills ${kills} --seed ${seed} --every ${everyS} ` +
  `--monitors ${monitorsEach * 10}`

const interrupted = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interrupted.abort(signal))

say(`seed ${seed}: ${replay}`)
try {
  const random = new Random(seed)
  const { signal } = interrupted
  const database = new Database(directory, await freePort(), createLogger('kills', 'fatal'))
  const blows = new Kills(database, { kills, everyMs: everyS * 1000, random, signal })
  const ran = await run({
    directory,
    ...systems,
    monitorsEach,
    random,
    signal,
    site: {
      addresses: '127.0.0.0/8',
      hostOf: () => ({ address: '127.0.0.1' }),
      database,
      databaseUrl: () => database.url,
      start: () => database.start(),
      stop: () => database.stop(),
    },
    hasFaultyReceivers: true,
    hasLongOutage: kills >= 500,
    strike: ({ installation }) => blows.strike(installation),
  })
  const faults = evaluate(ran.history)
  const figures = { seed: String(seed), kills: blows.killed, ...figuresOf(ran, faults) }
  report({ directory, history: ran.history, faults, figures, isCompact: values.json })
  end(faults.length > 0)
} catch (error) {
  if (interrupted.signal.aborted) say(`ended early by ${interrupted.signal.reason}: nothing was judged`)
  else console.error(error)
  end(true)
}

function end(failed: boolean): never {
  if (failed || values.keep) say(`seed ${seed}; logs and history are kept in ${directory}`)
  else rmSync(directory, { recursive: true, force: true })
  process.exit(failed ? 1 : 0)
}
