/**
 * Switches the service to a new release, and back if that does not connect. The plan is written first, and a
 * unit of its own carries it out. So the switch outlives the terminal, and continues after a power failure.
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { writeDurably } from '../../common/data-files.ts'
import { printable } from '../../common/doctor/finding.ts'
import { plainMessage } from '../../common/host/failure.ts'
import { sandboxAdvice } from './host-obstacles.ts'
import { forgetSaved, restoreData, saveData } from './saved-data.ts'
import {
  current,
  launcherOf,
  prefix,
  probeUnit,
  propertyOfProbe,
  releases,
  run,
  runStep,
  settingsPath,
  tryRun,
  type User,
  unitPath,
} from './system.ts'

/** Null stands for a missing file. The probe of a Debian package has neither release nor unit here. */
type Setup = { release: string | null; unit: string | null; settings: string | null; isEnabled: boolean }

type Plan = { dataDir: string; user: User; next: Setup & { release: string }; fallback: Setup | null }

export type Outcome = { problem: string | null; isRolledBack: boolean }

const switchUnit = 'mailscout-probe-switch.service'
const folder = join(prefix, 'switch')
const planPath = join(folder, 'plan.json')
const outcomePath = join(folder, 'outcome.json')
const saved = join(folder, 'data')
/** A version that ends on its first assignments has connected, but must not stay. */
const steadyS = 3

export const readIfPresent = (path: string): string | null =>
  existsSync(path) ? readFileSync(path, 'utf8') : null

export const readSetup = (): Setup => ({
  release: existsSync(current) ? readlinkSync(current) : null,
  unit: readIfPresent(unitPath(probeUnit)),
  settings: readIfPresent(settingsPath),
  isEnabled: propertyOfProbe('UnitFileState') === 'enabled',
})

const readOutcome = (): Outcome | undefined => JSON.parse(readIfPresent(outcomePath) ?? 'null') ?? undefined

export function planSwitch(plan: Plan): void {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { mode: 0o700 })
  writeDurably(planPath, JSON.stringify(plan))
  const unit = `[Unit]
Description=Switch the Mailscout probe to a new version
Wants=network-online.target
After=network-online.target

[Service]
Type=oneshot
ExecStart=${launcherOf(plan.next.release)} switch

[Install]
WantedBy=multi-user.target
`
  setFile(unitPath(switchUnit), unit, 0o644)
  run('systemctl', 'enable', switchUnit)
}

/** Starts the planned switch, or joins it, and waits. Undefined if there is none, or it failed. */
export function finishSwitch(): Outcome | undefined {
  if (!existsSync(unitPath(switchUnit))) return undefined
  return tryRun('systemctl', 'start', switchUnit) === undefined ? undefined : readOutcome()
}

/** The program of that unit. Each step can be repeated. */
export function carryOutSwitch(): void {
  const plan: Plan = JSON.parse(readFileSync(planPath, 'utf8'))
  const known = readOutcome()
  const problem = known === undefined ? tryNext(plan) : known.problem
  const fallback = problem === null ? null : plan.fallback
  writeDurably(outcomePath, JSON.stringify({ problem, isRolledBack: fallback !== null } satisfies Outcome))
  if (fallback !== null) {
    console.error(`Returning to the old version. ${problem}`)
    run('systemctl', 'stop', probeUnit)
    restoreData(plan.dataDir, saved)
    start(fallback)
  }
  run('systemctl', 'disable', '--no-reload', switchUnit)
  rmSync(unitPath(switchUnit))
  rmSync(planPath)
  forgetSaved(saved)
  for (const release of readdirSync(releases).map((name) => join(releases, name)))
    if (release !== (fallback ?? plan.next).release) rmSync(release, { recursive: true })
}

/** Returns what went wrong, or null. */
function tryNext({ dataDir, user, next, fallback }: Plan): string | null {
  try {
    if (propertyOfProbe('LoadState') === 'loaded') run('systemctl', 'stop', probeUnit)
    if (fallback !== null && !existsSync(saved)) saveData(dataDir, saved)
    const since = new Date()
    start(next)
    const isLinked = runStep(next.release, ['await-link', since.toISOString()], { DATA_DIR: dataDir }, user)
    if (isLinked && keepsRunning()) return null
    const ofNext = [`--unit=${probeUnit}`, `--since=@${since.getTime() / 1000}`]
    const log = tryRun('journalctl', ...ofNext, '--lines=12', '--output=cat') ?? ''
    const failure = `The new version did not ${isLinked ? 'keep running' : 'connect'}. Its log:`
    return [failure, printable(log), sandboxAdvice(log) ?? []].flat().join('\n')
  } catch (error) {
    return `The new version could not be started: ${plainMessage(error)}`
  }
}

function keepsRunning(): boolean {
  const pid = propertyOfProbe('MainPID')
  run('sleep', String(steadyS))
  return pid !== '0' && pid === propertyOfProbe('MainPID')
}

function start({ release, unit, settings, isEnabled }: Setup): void {
  // The link that enables a unit names its file, which is another one after a package's probe.
  tryRun('systemctl', 'disable', '--no-reload', probeUnit)
  setLink(current, release)
  setFile(unitPath(probeUnit), unit, 0o644)
  setFile(settingsPath, settings, 0o600)
  run('systemctl', 'daemon-reload')
  if (isEnabled) run('systemctl', 'enable', probeUnit)
  run('systemctl', 'start', probeUnit)
}

function setFile(path: string, content: string | null, mode: number): void {
  if (content === readIfPresent(path)) return
  if (content === null) rmSync(path)
  else {
    mkdirSync(dirname(path), { recursive: true })
    writeDurably(path, content)
    chmodSync(path, mode)
  }
}

function setLink(path: string, target: string | null): void {
  if (target === null) rmSync(path, { force: true })
  else {
    rmSync(`${path}.new`, { force: true })
    symlinkSync(target, `${path}.new`)
    renameSync(`${path}.new`, path)
  }
}
