/**
 * Installs or upgrades the service, as root, from a verified release in a temporary folder:
 *
 *   prepare.ts, on a copy of the identity ─► add user, identity and release ─► switch.ts ─► doctor
 */
import { existsSync, mkdirSync, readFileSync, renameSync, statfsSync, symlinkSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import { MailscoutError } from '../../common/errors.ts'
import { knownAddressesFile } from '../../probe/link/addresses/file.ts'
import { askLocalStatus } from '../../probe/local-status.ts'
import { version } from '../../probe/version.ts'
import { editEnvironmentFile } from '../services/environment-file.ts'
import { findService } from '../services/find.ts'
import { firewallAdvice } from './host-obstacles.ts'
import { changedSettings, type Request } from './host-settings.ts'
import { identityFiles, tokenHashFile } from './identity-files.ts'
import { copyFiles } from './saved-data.ts'
import { finishSwitch, type Outcome, planSwitch, readIfPresent, readSetup } from './switch.ts'
import {
  current,
  findUser,
  launcherOf,
  probeUnit,
  propertyOfProbe,
  releases,
  run,
  runStep,
  tryRun,
  type User,
  unitPath,
} from './system.ts'
import { editedLines, installedUnit } from './unit.ts'

const userName = 'mailscout'
/** Until the service has a user. No account gets this id, whereas other programs may run as `nobody`. */
const temporaryUser: User = { uid: 65_529, gid: 65_529 }
const freeMbMin = 50

const refusal = (message: string) => new MailscoutError('CONFLICT', message)
const serviceUser = () => findUser(propertyOfProbe('User') || userName)
const giveTo = ({ uid, gid }: User, folder: string) => run('chown', '-R', `${uid}:${gid}`, folder)

/** Returns whether the new version is connected. */
export async function install({ staged, ...request }: Request & { staged: string }): Promise<boolean> {
  finishSwitch()
  const present = findService('mailscout-probe').settings
  const dataDir = present.DATA_DIR
  const changes = changedSettings(present, request)
  const settings = { ...present, ...changes }
  const unit = readFileSync(join(staged, probeUnit), 'utf8')
  requireSuitableHost(dataDir)
  requireUneditedUnit(unit)
  await requireNoForegroundProbe(dataDir)

  const identity = join(dirname(staged), 'identity')
  const enroller = serviceUser() ?? temporaryUser
  mkdirSync(identity, { mode: 0o700 })
  copyFiles(dataDir, identity, [...identityFiles, knownAddressesFile])
  giveTo(enroller, identity)
  const { MAILSCOUT_ENROLMENT_TOKEN } = process.env
  const onCopy = { ...settings, DATA_DIR: identity, MAILSCOUT_ENROLMENT_TOKEN }
  if (!runStep(staged, ['prepare', request.probeId ?? ''], onCopy, enroller)) {
    console.error('Nothing was changed on this host.')
    return false
  }

  const user = serviceUser() ?? createUser()
  const hasEnrolled =
    readIfPresent(join(identity, tokenHashFile)) !== readIfPresent(join(dataDir, tokenHashFile))
  if (hasEnrolled) {
    tryRun('systemctl', 'stop', probeUnit)
    run('install', '-d', '-m700', `-o${user.uid}`, `-g${user.gid}`, dataDir)
    giveTo(user, identity)
    copyFiles(identity, dataDir, identityFiles)
  }
  // A `mailscout probe` or `serve` that root once ran in a terminal has created this folder for root alone.
  tryRun('chmod', 'go+x', '/var/lib/mailscout')
  const old = readSetup()
  const release = keepRelease(staged)
  planSwitch({
    dataDir,
    user,
    next: {
      release,
      unit: installedUnit(unit, launcherOf(current)),
      settings: editEnvironmentFile(old.settings ?? '', changes),
      isEnabled: true,
    },
    fallback: propertyOfProbe('LoadState') === 'loaded' && !hasEnrolled ? old : null,
  })
  console.log('Starting the probe, and waiting until it connects.')
  const outcome = finishSwitch()
  if (existsSync(current)) linkCommand()
  if (outcome?.problem !== null) throw new MailscoutError('NOT_READY', failureText(outcome))
  if (old.release === null && existsSync('/usr/lib/mailscout/bin/mailscout')) console.log(afterPackage)
  const firewall = request.probeId === undefined ? undefined : firewallAdvice()
  if (firewall !== undefined) console.log(`\n${firewall}`)
  return runStep(release, ['verdict'], settings, user)
}

/** Removing a package of 0.6.0 or earlier stops the service of that name. */
const afterPackage = `The probe no longer uses the Debian packages. If nothing else here does, remove them:
  sudo apt remove mailscout && sudo systemctl enable --now mailscout-probe`

function requireSuitableHost(dataDir: string): void {
  if (findService('mailscout').isActive && !existsSync(join(dataDir, 'identity.json')))
    throw refusal(
      'This host runs "mailscout serve", which has a built-in probe. Run the command on another host. If ' +
        'that service was started by mistake, first run: sudo systemctl disable --now mailscout',
    )
  if (propertyOfProbe('LoadState') === 'masked')
    throw refusal(`The service is masked. First run: sudo systemctl unmask ${probeUnit}`)
  for (const path of propertyOfProbe('DropInPaths').split(' '))
    if (/^\s*ExecStart\s*=/m.test(readIfPresent(path) ?? ''))
      throw refusal(`${path} would start another program than the new one. Remove ExecStart from it.`)
  for (const folder of [dataDir, '/etc/mailscout'].map(nearestFolder)) {
    const { bavail, bsize } = statfsSync(folder)
    if (bavail * bsize < freeMbMin * 1e6)
      throw refusal(`The disk is too full: ${folder} needs ${freeMbMin} MB free.`)
  }
}

/** The probe could connect without such a setting, so nothing else would show that it is lost. */
function requireUneditedUnit(next: string): void {
  const path = unitPath(probeUnit)
  const lines = editedLines(readIfPresent(path) ?? '', [next, readIfPresent(join(current, probeUnit)) ?? ''])
  if (lines.length > 0)
    throw refusal(
      `${path} would be replaced, but has your own settings (line ${lines.join(', ')}). ` +
        `Move them to a drop-in: sudo systemctl edit ${probeUnit}`,
    )
}

async function requireNoForegroundProbe(dataDir: string): Promise<void> {
  const isRunning = await askLocalStatus(dataDir, AbortSignal.timeout(4000)).then(
    () => true,
    () => false,
  )
  if (isRunning && propertyOfProbe('MainPID') === '0')
    throw refusal(
      `A probe is using ${dataDir} outside ${probeUnit}. Stop it, and repeat the command with that ` +
        "probe's settings at its end, as NAME=VALUE.",
    )
}

const nearestFolder = (path: string): string => (existsSync(path) ? path : nearestFolder(dirname(path)))

function createUser(): User {
  const group = tryRun('getent', 'group', userName) === undefined ? '--user-group' : `--gid=${userName}`
  run('useradd', '--system', group, '--home-dir=/nonexistent', '--shell=/usr/sbin/nologin', userName)
  return { uid: Number(run('id', '-u', userName)), gid: Number(run('id', '-g', userName)) }
}

/** Its name ends like that of the temporary folder, because the running release may have the same version. */
function keepRelease(staged: string): string {
  const release = join(releases, `${version}-${extname(dirname(staged)).slice(1)}`)
  mkdirSync(releases, { recursive: true })
  renameSync(staged, release)
  // SELinux lets systemd start programs in a folder `bin` below /opt, once they have its label.
  tryRun('restorecon', '-R', release)
  run('sync', '--file-system', release)
  return release
}

function linkCommand(): void {
  try {
    symlinkSync(launcherOf(current), '/usr/local/bin/mailscout')
  } catch {
    // The name is taken, or the folder is read-only. The service does not need the link.
  }
}

function failureText(outcome: Outcome | undefined): string {
  if (outcome === undefined) return 'The switch did not finish. See: journalctl --unit=mailscout-probe-switch'
  const state = outcome.isRolledBack
    ? 'The old version is running again, with its settings and queued results.'
    : 'The probe is enrolled, and keeps trying. See: journalctl --unit=mailscout-probe'
  return `${outcome.problem}\n${state}`
}
