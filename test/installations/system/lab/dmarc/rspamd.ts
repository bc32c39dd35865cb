/**
 * Rspamd as the milter of a mail host. It checks SPF, DKIM and DMARC, counts the results in Redis, and signs
 * the host's own mail. A test sets the date that it counts and reports by.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { MailHost } from '../mail-host.ts'
import { relayPorts } from '../postfix.ts'
import { awaitPort, mustRunInside, type Programs, runInside } from '../processes.ts'
import { configurationFile, rspamdEnv as env, startRspamd } from '../rspamd.ts'
import { makeDkimKey } from './dkim-key.ts'

const redisPort = 6379
const selector = 'reports'

export const dayMs = 86_400_000

export class Rspamd {
  readonly #programs: Programs
  readonly #mailHost: MailHost
  readonly #directory: string
  readonly #key = makeDkimKey()

  constructor(programs: Programs, mailHost: MailHost, directory: string) {
    mkdirSync(directory, { recursive: true })
    this.#programs = programs
    this.#mailHost = mailHost
    this.#directory = directory
    writeFileSync(join(directory, 'calendar.lua'), calendar(directory))
    this.setDay(Date.now())
    writeFileSync(join(directory, 'dkim.pem'), this.#key.privateKey)
  }

  /** The TXT records that authenticate its reports, keyed by name. */
  get records(): Record<string, string> {
    const { domain } = this.#mailHost
    return {
      [`${selector}._domainkey.${domain}`]: this.#key.record,
      [`_dmarc.${domain}`]: 'v=DMARC1; p=reject',
    }
  }

  async start(): Promise<void> {
    const at = this.#mailHost.host
    const redis = ['redis-server', '--bind', '127.0.0.1', '--port', String(redisPort), '--save', '']
    this.#programs.start({ name: 'redis', at, command: redis, cwd: this.#directory })
    await awaitPort(at, redisPort)
    const switchOn = await startRspamd(this.#programs, this.#mailHost, {
      directory: this.#directory,
      modules: ['spf', 'dmarc', 'dkim_signing'],
      filters: 'dkim',
      settings: settings(this.#directory, this.#mailHost),
    })
    await switchOn()
  }

  /** From now on, mail is counted for the UTC day of this time. */
  setDay(timeMs: number): void {
    writeFileSync(join(this.#directory, 'now'), String(Math.floor(timeMs / 1000)))
  }

  /** Runs the nightly job on the following day. It hands Postfix the report on the UTC day of this time. */
  async report(timeMs: number): Promise<void> {
    this.setDay(timeMs + dayMs)
    const at = this.#mailHost.host
    // A period would otherwise begin at the previous run, and include any days that a test has left out.
    await mustRunInside(at, ['redis-cli', '-p', String(redisPort), 'del', 'rspamd_dmarc_last_collection'])
    const date = new Date(timeMs).toISOString().slice(0, 10).replaceAll('-', '')
    // This is `rspamadm dmarc_report`, which reads the date before its configuration could load the calendar.
    const script = join(this.#directory, 'report.lua')
    const file = configurationFile(this.#directory)
    const lines = [
      `dofile('${this.#directory}/calendar.lua')`,
      `require('rspamadm/dmarc_report').handler({'--config', '${file}', '${date}'})`,
    ]
    writeFileSync(script, lines.join('\n'))
    const { stdout, stderr } = await runInside(at, ['rspamadm', 'lua', '--batch', script], { env })
    // The exit status is 0 even if nothing was sent.
    if (!/\b1 completed, 0 failed/.test(stdout + stderr))
      throw new Error(`Rspamd did not send one report:\n${stdout}${stderr}`)
  }
}

/**
 * The DMARC module and the report tool both take the day from Lua's `os.date`, which this replaces.
 * libfaketime cannot be used: it hangs with the jemalloc that is built into Debian's Rspamd.
 */
function calendar(directory: string): string {
  return `local date = os.date
os.date = function(format)
  local file = assert(io.open('${directory}/now'))
  local now = file:read('*n')
  file:close()
  return date(format, now)
end
`
}

/** Only some scores come from Debian's configuration, so it asks no maps, blocklists or fuzzy servers. */
function settings(directory: string, { domain, hostname }: MailHost): string {
  return `lua = "${directory}/calendar.lua";
group "policies" {
  .include "$CONFDIR/scores.d/policies_group.conf"
}
redis {
  servers = "127.0.0.1:${redisPort}";
}
spf {}
dkim {}
dkim_signing {
  selector = "${selector}";
  path = "${directory}/dkim.pem";
}
dmarc {
  reporting {
    enabled = true;
    org_name = "${domain}";
    domain = "${domain}";
    email = "dmarc@${domain}";
    # Port 25 does not relay.
    smtp_port = ${relayPorts.demandsSender};
    helo = "${hostname}";
    msgid_from = "${domain}";
  }
}
`
}
