/** Runs a scenario in a copy of this machine, where the responder is installed as its guide says. */
import { execFile } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { recipientHash } from '../../../common/mail/token.ts'
import {
  programName,
  readDownload,
  shProgramName,
  shProgramPath,
} from '../../../coordinator/api/monitors/responder-files.ts'
import { responderGuide } from '../../../coordinator/api/monitors/responder-guide.ts'
import { buildResponder } from '../../../scripts/build-responder.ts'
import { makeTestMail, makeToken, root } from '../../support/responder/mails.ts'
import { apt } from './install.ts'
import type { Lab } from './lab.ts'

const inside = join(import.meta.dirname, 'inside')
const storyMsMax = 300_000

export const genuineMail = (to: string): string =>
  makeTestMail(makeToken({ rcpt: recipientHash(to), ret: 'rt@acme.test' }), to).replaceAll('\r', '')

export class Box {
  readonly folder: string
  readonly #node: string

  constructor(lab: Lab, name: string) {
    this.folder = join(lab.directory, `box-${name}`)
    this.#node = lab.userNode
    mkdirSync(join(this.folder, 'partial'), { recursive: true })
  }

  /** The scenario serves the downloads from its folder, on port 8080. */
  async page(system: Parameters<typeof responderGuide>[0], address: string) {
    const downloads = join(this.folder, 'responder')
    const program = await buildResponder(join(downloads, programName))
    cpSync(shProgramPath, join(downloads, shProgramName))
    const hashOf = async (path: string) => (await readDownload(path))?.sha256.toString('hex')
    const { install, steps } = responderGuide(system, {
      address,
      config: { root_keys: [root.x], return_domains: ['acme.test'], addresses: [address] },
      from: 'http://127.0.0.1:8080/responder',
      sha256: await hashOf(program),
      shSha256: await hashOf(shProgramPath),
    })
    /** The rest of the step that contains this text. */
    const after = (text: string) => steps.find((step) => step.includes(text))?.split(text)[1] ?? 'false'
    return { install: install ?? 'false', after }
  }

  write(files: Record<string, string>): void {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(this.folder, name), content)
  }

  /** The box has no network. */
  download(packages: readonly string[]): void {
    const wanted = ['install', '-y', '--download-only', '--no-install-recommends', ...packages]
    const { status, output } = apt([...wanted, '-o', `Dir::Cache::archives=${this.folder}`])
    if (status !== 0) throw new Error(output)
  }

  /** Returns what the script has written into the file `story`; throws with the end of its `log`. */
  async run(
    script: string,
    { words = [] as readonly string[], systemd = false, shared = [] as readonly string[] },
  ): Promise<string> {
    const folder = this.folder
    const read = (name: string) => readFileSync(join(folder, name), 'utf8')
    for (const name of [script, ...shared]) cpSync(join(inside, name), join(folder, name))
    await promisify(execFile)(
      'sh',
      [join(inside, 'box.sh'), folder, join(folder, script), folder, this.#node, ...words],
      {
        env: { ...process.env, BOX_SYSTEMD: systemd ? 'yes' : '' },
        timeout: storyMsMax,
        killSignal: 'SIGKILL',
      },
    ).catch((error: Error) => {
      throw new Error(read('log').slice(-3000), { cause: error })
    })
    return read('story')
  }
}
