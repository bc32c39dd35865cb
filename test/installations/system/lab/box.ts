/** Runs a scenario in a copy of this machine, where the responder is installed as its guide says. */

import { execFile } from 'node:child_process'
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { recipientHash } from '../../../../common/mail/token.ts'
import {
  programName,
  readGuideChecksums,
  shProgramName,
  shProgramPath,
} from '../../../../coordinator/api/monitors/responder-files.ts'
import { responderGuide } from '../../../../coordinator/api/monitors/responder-guide.ts'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import { madeOnce } from '../../../support/once-per-run.ts'
import { makeTestMail, makeToken, root } from '../../../support/responder/mails.ts'
import { aptArguments } from './install.ts'
import type { Lab } from './lab.ts'
import type { Host } from './network.ts'
import { mustRunInside, type Program } from './processes.ts'
import { until } from './until.ts'

const inside = join(import.meta.dirname, 'inside')
const storyMsMax = 20 * 60_000
const commandMsMax = 180_000

export const genuineMail = (to: string): string =>
  makeTestMail(makeToken({ rcpt: recipientHash(to), ret: 'rt@acme.test' }), to).replaceAll('\r', '')

/** `words`: more arguments of the script. `shared`: other scripts that it reads. */
type Scenario = { words?: readonly string[]; shared?: readonly string[]; systemd?: boolean }

export class Box {
  readonly folder: string
  readonly #lab: Lab

  constructor(lab: Lab, name: string) {
    this.folder = join(lab.directory, `box-${name}`)
    this.#lab = lab
    mkdirSync(join(this.folder, 'partial'), { recursive: true })
  }

  /** The scenario serves the downloads from its folder, on port 8080. */
  async page(system: Parameters<typeof responderGuide>[0], address: string) {
    const downloads = join(this.folder, 'responder')
    const program = await buildResponder(join(downloads, programName))
    cpSync(shProgramPath, join(downloads, shProgramName))
    const { install, steps } = responderGuide(system, {
      address,
      config: { root_keys: [root.x], return_domains: ['acme.test'], addresses: [address] },
      publicUrl: 'http://127.0.0.1:8080',
      checksums: await readGuideChecksums(program),
    })
    /** The rest of the step that contains this text. */
    const after = (text: string) => steps.find((step) => step.includes(text))?.split(text)[1] ?? 'false'
    return { install: install ?? 'false', after }
  }

  write(files: Record<string, string>): void {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(this.folder, name), content)
  }

  /** The box has no way to the internet. apt takes seconds to start, so a run fetches each set only once. */
  async download(packages: readonly string[]): Promise<void> {
    const script = 'mkdir partial; apt-get "$@" -o "Dir::Cache::archives=$PWD"'
    // Without --reinstall, a package that this machine has would be left out.
    const wanted = ['install', '-y', '--download-only', '--reinstall', '--no-install-recommends', ...packages]
    const folder = await madeOnce(`debs-${packages.join('-')}`, script, ...aptArguments, ...wanted)
    for (const name of globSync('*.deb', { cwd: folder })) cpSync(join(folder, name), join(this.folder, name))
  }

  /** Returns what the script has written into the file `story`; throws with the end of its `log`. */
  async run(script: string, scenario: Scenario): Promise<string> {
    const read = (name: string) => readFileSync(join(this.folder, name), 'utf8')
    const { args, env } = this.#prepare(script, scenario)
    await promisify(execFile)('sh', args, {
      env: { ...process.env, ...env },
      timeout: storyMsMax,
      killSignal: 'SIGKILL',
    }).catch((error: Error) => {
      throw new Error(read('log').slice(-3000), { cause: error })
    })
    return read('story')
  }

  /** Starts the script with the network of a host of the lab, and does not wait for it. */
  start(host: Host, script: string, scenario: Scenario): Program {
    const { args, env } = this.#prepare(script, scenario)
    cpSync(join(host.etc, 'resolv.conf'), join(this.folder, 'resolv.conf'))
    return this.#lab.programs.start({
      name: `box-${host.name}`,
      at: host,
      command: ['sh', ...args],
      env: { ...env, BOX_NETWORK: 'shared' },
    })
  }

  /** Like `start`, with systemd, for a script that tells "ready" and then waits. */
  async boot(host: Host, script: string, scenario: Scenario) {
    const read = (name: string) =>
      existsSync(join(this.folder, name)) ? readFileSync(join(this.folder, name), 'utf8') : ''
    const program = this.start(host, script, { ...scenario, systemd: true })
    await until(`the box of ${host.name}`, () => read('story').includes('ready') || !program.alive, {
      withinMs: commandMsMax,
    })
    if (!program.alive) throw new Error(`the box of ${host.name} did not start:\n${read('log').slice(-3000)}`)
    const systemd = readFileSync(`/proc/${program.pid}/task/${program.pid}/children`, 'utf8').trim()
    const enter = (...words: string[]) =>
      mustRunInside(host, ['nsenter', '--target', systemd, '--mount', '--pid', ...words], {
        timeoutMs: commandMsMax,
      })
    /** Runs a script as root there, and returns its output. */
    const run = (script: string) => enter('--uts', '--root', '--wd', 'sh', '-ec', script)
    return {
      run,
      /** Leaves no byte free in / and /tmp. Both are in memory, so they are made small first. */
      fillDisk: async (): Promise<void> => {
        const shrink = 'mount -o remount,size=$(($(df -k --output=used "$1" | tail -n 1) + 1024))k "$1"'
        for (const place of ['box', 'box/root/tmp'])
          await enter('sh', '-ec', shrink, 'sh', join(this.folder, place))
        await run('for folder in /var /tmp; do cat /dev/zero >$folder/filler 2>/dev/null || true; done')
      },
      stop: () => program.kill(),
    }
  }

  #prepare(script: string, { words = [], shared = [], systemd = false }: Scenario) {
    const { folder } = this
    for (const name of [script, ...shared]) cpSync(join(inside, name), join(folder, name))
    return {
      args: [join(inside, 'box.sh'), folder, join(folder, script), folder, this.#lab.userNode, ...words],
      env: { BOX_SYSTEMD: systemd ? 'yes' : '' },
    }
  }
}
