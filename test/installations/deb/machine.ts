/** A minimal Debian system that boots with systemd. Only the downloads of `apt` use this machine's network. */

import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import type { TestContext } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { createCgroup, isEmptyCgroup, removeCgroup } from '../../support/cgroup.ts'
import type { Wanted } from '../system/lab/install.ts'
import type { Host } from '../system/lab/network.ts'

export const suites = { 12: 'bookworm', 13: 'trixie' } as const
export type Release = keyof typeof suites

export const machinePackages: readonly Wanted[] = [
  ['debootstrap', '/usr/sbin/debootstrap'],
  ['procps', '/{usr/,}bin/pgrep'],
  ['systemd-container', '/usr/bin/systemd-nspawn'],
]

/** Kept between runs, because debootstrap and the old versions take minutes. */
export const cache = '/var/tmp/mailscout-deb'
/** The machine sees this folder as /shared, where its commands run. */
export const shared = join(cache, 'shared')
const downloads = join(cache, 'downloads')

const commandMsMax = 600_000
const waitMsMax = 180_000
const rebootStatus = 133
const environment = [
  'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  'HOME=/root',
  'DEBIAN_FRONTEND=noninteractive',
]

export class Machine {
  readonly #base: string
  readonly #folder: string
  readonly #log: string
  readonly #namespace: string
  #running: { container: ChildProcess; exited: Promise<unknown[]>; cgroup: string } | undefined

  private constructor(release: Release, name: string, folder = cache, namespace = '') {
    this.#base = bootstrap(suites[release])
    this.#folder = join(folder, `machine-${name}`)
    this.#log = join(folder, `${name}.log`)
    this.#namespace = namespace
  }

  /** Its commands and their output are logged in a file called `name`. It is deleted after the test. */
  static async start(test: TestContext, release: Release, name: string): Promise<Machine> {
    const machine = new Machine(release, name)
    test.after(() => machine.remove())
    await machine.#create()
    machine.run(`echo '127.0.0.1 mail.acme.test acme.test localhost' >/etc/hosts
      echo mail.acme.test >/etc/hostname; hostname mail.acme.test
      echo 'nameserver 127.0.0.1' >/etc/resolv.conf`)
    machine.updatePackageLists()
    return machine
  }

  /** Boots as a lab's host, with its files and its log in `folder`. The caller removes it. */
  static async startAs({ name, namespace, etc }: Host, release: Release, folder: string): Promise<Machine> {
    const machine = new Machine(release, name, folder, namespace)
    await machine.#create()
    machine.run(`echo '127.0.0.1 localhost ${name}' >/etc/hosts; echo ${name} >/etc/hostname; hostname ${name}
      echo '${readFileSync(join(etc, 'resolv.conf'))}' >/etc/resolv.conf`)
    return machine
  }

  async remove(): Promise<void> {
    this.#execute('journalctl --no-pager --lines=300')
    await this.#cutPower()
    rmSync(this.#folder, { recursive: true })
  }

  async #create(): Promise<void> {
    rmSync(this.#folder, { recursive: true, force: true })
    for (const folder of [join(downloads, 'partial'), shared]) mkdirSync(folder, { recursive: true })
    writeFileSync(this.#log, '')
    await this.#boot()
    this.run(`echo 'Acquire::Languages "none";' >/etc/apt/apt.conf.d/no-translations
      echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/no-sync
      echo 'Binary::apt::APT::Keep-Downloaded-Packages "true";' >/etc/apt/apt.conf.d/keep-downloads`)
  }

  /** Runs a shell script as root, and returns all that it printed. Every command in it must succeed. */
  run(script: string): string {
    return this.#succeeded(script, this.#execute(script))
  }

  /** Like `run`, for a script that must fail. */
  fail(script: string): string {
    const { status, output } = this.#execute(script)
    assert.notEqual(status, 0, `This should have failed: ${script}\n${output}`)
    return output
  }

  /** Repeats a script until it succeeds and its output matches. */
  async until(script: string, expected = /^/): Promise<string> {
    let last = { status: null as number | null, output: '' }
    const isDone = () => {
      last = this.#execute(script)
      return last.status === 0 && expected.test(last.output)
    }
    await waitFor(isDone, () => `${script} did not give ${expected}:\n${last.output}\nSee ${this.#log}`)
    return last.output
  }

  updatePackageLists(): void {
    this.#runOnline('apt-get update --error-on=any')
  }

  /** Downloads what the command needs, then runs it without a network. */
  apt(words: string): string {
    this.#runOnline(`apt-get -y --download-only ${words}`)
    return this.run(`apt -y ${words}`)
  }

  async reboot(): Promise<void> {
    this.#execute('systemctl reboot')
    assert.equal(await this.#stopped(), rebootStatus)
    await this.#boot()
  }

  /** Kills all processes at once, and boots again once `meanwhile` has ended. */
  async crash(meanwhile?: () => Promise<unknown>): Promise<void> {
    await this.#cutPower()
    await meanwhile?.()
    await this.#boot()
  }

  async #boot(): Promise<void> {
    // In a group of its own, its systemd changes none of this machine's.
    const cgroup = createCgroup(`mailscout-${basename(this.#folder)}`)
    const binds = [`--bind=${shared}:/shared`, `--bind=${downloads}:/var/cache/apt/archives`]
    const boot = [join(import.meta.dirname, 'boot.sh'), this.#base, this.#folder, ...binds]
    // The system also ends if this process is killed.
    const script = 'echo $$ >"$0/cgroup.procs" && exec setpriv --pdeathsig KILL sh -e "$@"'
    const container = spawn('sh', ['-c', script, cgroup, ...boot], {
      stdio: ['ignore', 'ignore', openSync(this.#log, 'a')],
      env: { ...process.env, NETWORK_NAMESPACE: this.#namespace },
    })
    this.#running = { container, exited: once(container, 'exit'), cgroup }
    // A container lacks devices that some of Debian's own units want, so "degraded" is enough.
    await this.until('systemctl is-system-running --wait || true', /^(running|degraded)$/)
  }

  async #cutPower(): Promise<void> {
    const init = this.#init()
    if (init === undefined) this.#running?.container.kill('SIGKILL')
    else process.kill(init, 'SIGKILL')
    await this.#stopped()
  }

  /** Waits until the system has ended, and returns the container's exit status. */
  async #stopped(): Promise<unknown> {
    if (this.#running === undefined) return undefined
    const { exited, cgroup } = this.#running
    const [status] = await exited
    await waitFor(
      () => isEmptyCgroup(cgroup),
      () => `${cgroup} still has processes`,
    )
    removeCgroup(cgroup)
    this.#running = undefined
    return status
  }

  /** The id of its systemd on this machine, once that runs. */
  #init(): number | undefined {
    const parent = String(this.#running?.container.pid)
    const { stdout } = spawnSync('pgrep', ['--parent', parent, '--exact', 'systemd'], { encoding: 'utf8' })
    return Number(stdout) || undefined
  }

  #execute(script: string, namespaces = ['--net']): { status: number | null; output: string } {
    const init = this.#init()
    if (init === undefined) return { status: null, output: 'The machine is not running.' }
    const enter = [`--target=${init}`, '--mount', '--uts', '--ipc', '--pid', ...namespaces]
    const shell = ['env', '-i', ...environment, 'sh', '-ec', `exec 2>&1; cd /shared; ${script}`]
    const { status, stdout } = spawnSync('nsenter', [...enter, ...shell], {
      encoding: 'utf8',
      timeout: commandMsMax,
      killSignal: 'SIGKILL',
      maxBuffer: 2 ** 26,
    })
    appendFileSync(this.#log, `$ ${script}\n${stdout}`)
    return { status, output: stdout.trim() }
  }

  /** With this machine's network, name servers and settings for apt's downloads. */
  #runOnline(command: string): void {
    cpSync('/etc/resolv.conf', join(shared, 'resolv.conf'), { dereference: true })
    writeFileSync(
      join(shared, 'apt.conf'),
      execFileSync('apt-config', [
        'dump',
        'Acquire::http',
        'Acquire::Check-Date',
        'Acquire::Check-Valid-Until',
      ]),
    )
    const script = `unshare --mount sh -ec 'mount --bind resolv.conf /etc/resolv.conf
      APT_CONFIG=/shared/apt.conf "$@"' sh ${command}`
    this.#succeeded(command, this.#execute(script, []))
  }

  #succeeded(script: string, { status, output }: { status: number | null; output: string }): string {
    assert.equal(status, 0, `This failed: ${script}\n${output.slice(-3000)}\nSee ${this.#log}`)
    return output
  }
}

async function waitFor(isDone: () => boolean, describe: () => string): Promise<void> {
  const deadlineMs = performance.now() + waitMsMax
  while (!isDone()) {
    if (performance.now() > deadlineMs) assert.fail(describe())
    await setTimeout(500)
  }
}

/** Returns the folder of that suite's root file system. It lacks libnss-systemd, as small cloud images do. */
function bootstrap(suite: string): string {
  const root = join(cache, `debian-${suite}`)
  if (existsSync(root)) return root
  const sources = execFileSync('apt-get', ['indextargets', '--format', '$(REPO_URI)', 'Label: Debian'])
  const [mirror = ''] = String(sources).split('\n')
  const packages = '--include=systemd,systemd-sysv,dbus,sudo,ca-certificates,curl,jq,procps,libatomic1'
  rmSync(`${root}.new`, { recursive: true, force: true })
  execFileSync('debootstrap', ['--variant=minbase', packages, suite, `${root}.new`, mirror], {
    stdio: 'pipe',
  })
  renameSync(`${root}.new`, root)
  return root
}
