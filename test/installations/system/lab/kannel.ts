/**
 * A real Kannel on its own host: bearerbox with a link to an operator's SMS centre, and smsbox, which takes
 * messages over HTTP.
 *
 *   sendsms ── smsbox ── bearerbox ── link ── SMS centre (Kannel's own fake, or one that refuses the login)
 */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Wanted } from './install.ts'
import type { Host } from './network.ts'
import { awaitPort, type Program, type Programs } from './processes.ts'

export const kannelPackages: readonly Wanted[] = [
  ['kannel', '/usr/sbin/bearerbox'],
  ['kannel-extras', '/usr/lib/kannel/test/fakesmsc'],
]

const smscPort = 10_000
const sendsmsPort = 13_013
export const kannelLogin = { account: 'scout', secret: 'kannel-s3cret' }

/**
 * `fake`: the link is up while `centre` runs. A number: the SMS centre answers each login with this SMPP
 * status.
 */
export type Link = 'fake' | { refusesLogin: number }

export class Kannel {
  /** For MAILSCOUT_SMS_GATEWAYS, kind `kannel`. */
  readonly url: string
  /** The SMS centre. */
  readonly centre: Program
  readonly #host: Host
  readonly #boxes: Program[]
  readonly #configure: (replyUrl?: string) => void
  readonly #keyboard: string

  constructor(programs: Programs, host: Host, directory: string, link: Link) {
    mkdirSync(directory, { recursive: true })
    const file = join(directory, 'kannel.conf')
    this.#configure = (replyUrl) => writeFileSync(file, configuration(link, replyUrl))
    this.#keyboard = join(directory, 'phones')
    writeFileSync(this.#keyboard, '')
    this.url = `http://${host.address}:${sendsmsPort}`
    this.#host = host
    const prepare = (name: string, command: string[]) =>
      programs.prepare({ name: `${host.name}-${name}`, at: host, command })
    this.centre = prepare(
      'centre',
      link === 'fake' ? fakeCentre(this.#keyboard) : refusingCentre(link.refusesLogin),
    )
    this.#boxes = ['bearerbox', 'smsbox'].map((box) => prepare(box, [`/usr/sbin/${box}`, '-v', '0', file]))
  }

  /** `replyUrl`: where Kannel forwards incoming SMS. */
  async start(replyUrl?: string): Promise<void> {
    this.#configure(replyUrl)
    const [bearerbox, smsbox] = this.#boxes
    await bearerbox?.start().awaitLog(/Start-up done/)
    smsbox?.start()
    await awaitPort(this.#host, sendsmsPort)
  }

  async stop(): Promise<void> {
    for (const box of this.#boxes.toReversed()) await box.kill()
  }

  async linkUp(): Promise<void> {
    const [bearerbox] = this.#boxes
    this.centre.start()
    await bearerbox?.awaitLog(/Fakesmsc client connected/)
  }

  sendFromPhone(number: string, text: string): void {
    appendFileSync(this.#keyboard, `${number} 13013 text ${text}\n`)
  }

  /** Each SMS that the centre received, as Kannel's fake reports it. */
  received(): string[] {
    return [...this.centre.log().matchAll(/Got message \d+: <(.*)>/g)].map((match) => match[1] ?? '')
  }
}

/** Kannel's fake reads commands from its standard input, and exits if there is none. */
const fakeCentre = (commands: string) => [
  'bash',
  '-c',
  `exec /usr/lib/kannel/test/fakesmsc -H 127.0.0.1 -r ${smscPort} < <(tail -f ${commands})`,
]
const refusingCentre = (status: number) => [
  process.execPath,
  join(import.meta.dirname, 'inside/refuse-smpp.ts'),
  String(smscPort),
  String(status),
]

/** A group ends with an empty line. */
function configuration(link: Link, replyUrl?: string): string {
  const smsc =
    link === 'fake'
      ? `smsc = fake\nsmsc-id = fake\nport = ${smscPort}\nconnect-allow-ip = 127.0.0.1`
      : `smsc = smpp\nhost = 127.0.0.1\nport = ${smscPort}\ntransceiver-mode = true\nsystem-type = ""\n` +
        'smsc-username = u\nsmsc-password = wrong'
  return `group = core
admin-port = 13000
admin-password = admin
smsbox-port = 13001
box-allow-ip = 127.0.0.1
box-deny-ip = *.*.*.*

group = smsc
${smsc}

group = smsbox
bearerbox-host = 127.0.0.1
sendsms-port = ${sendsmsPort}
global-sender = 13013

group = sendsms-user
username = ${kannelLogin.account}
password = ${kannelLogin.secret}
max-messages = 3
concatenation = true

group = sms-service
keyword = default
catch-all = true
max-messages = 0
omit-empty = true
${replyUrl === undefined ? 'text = ""' : `get-url = "${replyUrl}"`}

`
}
