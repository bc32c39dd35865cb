/** Rspamd as the milter of a mail host. It loads only the modules that a test names. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from './lab.ts'
import type { MailHost } from './mail-host.ts'
import type { Programs } from './processes.ts'

const milterPort = 11_332

/** Rspamd's days begin at local midnight. */
export const rspamdEnv = { TZ: 'UTC' }

/** `settings` configure the modules. `filters` names those that are built in, and not written in Lua. */
export type RspamdPlan = { directory: string; modules: readonly string[]; filters?: string; settings: string }

export const configurationFile = (directory: string): string => join(directory, 'rspamd.conf')

/** Returns a function that makes Postfix pass its mail to this Rspamd. */
export async function startRspamd(programs: Programs, mailHost: MailHost, plan: RspamdPlan) {
  const file = configurationFile(plan.directory)
  mkdirSync(plan.directory, { recursive: true })
  writeFileSync(file, configuration(plan))
  // Rspamd finds organizational domains only under the suffixes that it knows.
  writeFileSync(join(plan.directory, 'suffixes'), 'test\n')
  const rspamd = programs.start({
    name: `rspamd-${mailHost.host.name}`,
    at: mailHost.host,
    command: ['rspamd', '--no-fork', '--config', file],
    env: rspamdEnv,
    user: '_rspamd',
  })
  await rspamd.awaitLog(/starting rspamd_proxy process/)
  return () => mailHost.reconfigure(`smtpd_milters = inet:127.0.0.1:${milterPort}`)
}

export const withoutScannerResponse = '451 4.7.1 Cannot validate the message now. Try again later'

/** An Rspamd that defers mail which it cannot scan for viruses. Nothing listens on ClamAV's port. */
export const startRspamdWithoutScanner = (lab: Lab, mailHost: MailHost) =>
  startRspamd(lab.programs, mailHost, {
    directory: join(lab.directory, `${mailHost.host.name}-rspamd`),
    modules: ['antivirus', 'force_actions'],
    settings: `antivirus {
  clamav {
    type = "clamav";
    symbol = "CLAM_VIRUS";
    servers = "127.0.0.1:3310";
    # By default, only attachments are scanned.
    scan_mime_parts = false;
  }
}
force_actions {
  rules {
    SCANNER_FAILED {
      expression = "CLAM_VIRUS_FAIL";
      action = "soft reject";
      message = "Cannot validate the message now. Try again later";
    }
  }
}
`,
  })

/** Debian's configuration is not included, because it would ask maps, blocklists and fuzzy servers. */
function configuration({ directory, modules, filters = '', settings }: RspamdPlan): string {
  return `options {
  filters = "${filters}";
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
${modules.map((name) => `  path = "$PLUGINSDIR/${name}.lua";`).join('\n')}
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
actions {
  reject = 100;
}
${settings}`
}
