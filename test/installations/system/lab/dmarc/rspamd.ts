/**
 * Rspamd as the milter of a mail host. It checks SPF, DKIM and DMARC, counts the results in Redis, and signs
 * the host's own mail. A test sets the date that it counts and reports by.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { MailHost } from '../mail-host.ts'
import { relayPorts } from '../postfix.ts'
import { awaitPort, mustRunInside, type Programs, runInside } from '../processes.ts'
import { makeDkimKey } from './dkim-key.ts'

const milterPort = 11_332
const redisPort = 6379
const selector = 'reports'
/** Rspamd's days begin at local midnight. */
const env = { TZ: 'UTC' }

export const dayMs = 86_400_000

export class Rspamd {
  readonly #programs: Programs
  readonly #mailHost: MailHost
  readonly #directory: string
  readonly #file: string
  readonly #key = makeDkimKey()

  constructor(programs: Programs, mailHost: MailHost, directory: string) {
    mkdirSync(directory, { recursive: true })
    this.#programs = programs
    this.#mailHost = mailHost
    this.#directory = directory
    this.#file = join(directory, 'rspamd.conf')
    writeFileSync(join(directory, 'calendar.lua'), calendar(directory))
    this.setDay(Date.now())
    writeFileSync(this.#file, configuration(directory, mailHost))
    writeFileSync(join(directory, 'dkim.pem'), this.#key.privateKey)
    // Rspamd finds organizational domains only under the suffixes that it knows.
    writeFileSync(join(directory, 'suffixes'), 'test\n')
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
    const rspamd = this.#programs.start({
      name: 'rspamd',
      at,
      command: ['rspamd', '--no-fork', '--config', this.#file],
      env,
      user: '_rspamd',
    })
    await rspamd.awaitLog(/starting rspamd_proxy process/)
    await mustRunInside(at, ['postconf', `smtpd_milters = inet:127.0.0.1:${milterPort}`])
    await mustRunInside(at, ['postfix', 'reload'])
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
    const lines = [
      `dofile('${this.#directory}/calendar.lua')`,
      `require('rspamadm/dmarc_report').handler({'--config', '${this.#file}', '${date}'})`,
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
function configuration(directory: string, { domain, hostname }: MailHost): string {
  return `lua = "${directory}/calendar.lua";
options {
  filters = "dkim";
  url_tld = "${directory}/suffixes";
  disable_hyperscan = true;
  # By default all private addresses are local, and mail from them is not checked.
  local_addrs = ["127.0.0.0/8"];
}
logging {
  type = "console";
  level = "info";
}
modules {
  path = "$PLUGINSDIR/spf.lua";
  path = "$PLUGINSDIR/dmarc.lua";
  path = "$PLUGINSDIR/dkim_signing.lua";
}
worker "rspamd_proxy" {
  bind_socket = "127.0.0.1:${milterPort}";
  count = 1;
  milter = true;
  upstream "local" {
    default = true;
    self_scan = true;
  }
}
group "policies" {
  .include "$CONFDIR/scores.d/policies_group.conf"
}
actions {
  reject = 100;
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
