/** SMS Server Tools (smsd) with its own spool folder and a simulated modem. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Wanted } from './install.ts'
import type { Host } from './network.ts'
import type { Program, Programs } from './processes.ts'

export const smsdPackages: readonly Wanted[] = [['smstools', '/usr/sbin/smsd']]

const modemPort = 10_001
const folders = ['outgoing', 'checked', 'sent', 'failed', 'incoming'] as const

export class Smsd {
  readonly program: Program
  readonly modem: Program
  readonly #directory: string

  constructor(programs: Programs, host: Host, directory: string) {
    this.#directory = directory
    for (const folder of folders) mkdirSync(this.folder(folder), { recursive: true })
    const file = join(directory, 'smsd.conf')
    writeFileSync(file, this.#configuration())
    const modem = join(import.meta.dirname, 'inside/gsm-modem.ts')
    this.modem = programs.prepare({
      name: 'gsm-modem',
      at: host,
      command: [process.execPath, modem, String(modemPort)],
    })
    this.program = programs.prepare({
      name: 'smsd',
      at: host,
      command: ['/usr/sbin/smsd', `-c${file}`, '-t'],
    })
  }

  folder(name: (typeof folders)[number]): string {
    return join(this.#directory, 'spool', name)
  }

  files(name: (typeof folders)[number]): string[] {
    return readdirSync(this.folder(name))
  }

  /** Each SMS that the modem sent, in hexadecimal, as a phone would receive it. */
  sent(): string[] {
    return [...this.modem.log().matchAll(/^sent ([0-9A-F]+)$/gm)].map((match) => match[1] ?? '')
  }

  #configuration(): string {
    const spool = folders.map((folder) => `${folder} = ${this.folder(folder)}`).join('\n')
    const own = ['logfile', 'infofile', 'pidfile']
      .map((name) => `${name} = ${join(this.#directory, name)}`)
      .join('\n')
    writeFileSync(join(this.#directory, 'blacklist'), '61400000666\n')
    return `devices = GSM1
${spool}
${own}
blacklist = ${join(this.#directory, 'blacklist')}
delaytime = 1
errorsleeptime = 1

[GSM1]
device = @127.0.0.1:${modemPort}
incoming = no
`
  }
}
