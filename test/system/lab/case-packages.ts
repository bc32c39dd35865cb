/**
 * The Debian packages that single cases need. They are installed before the lab starts: a package that adds a
 * user replaces /etc/passwd, which detaches the copy that each running mail host has mounted over it.
 */
import { faketimePackage } from './fake-clock.ts'
import type { Wanted } from './install.ts'
import { winePackages } from './wine.ts'

const systemd: Wanted = ['systemd', '/lib/systemd/systemd']
const dnssec: Wanted[] = [
  ['nsd', '/usr/sbin/nsd'],
  ['unbound', '/usr/sbin/unbound'],
  ['ldnsutils', '/usr/bin/ldns-signzone'],
]

/** Keyed by the case's file name. */
export const casePackages: Readonly<Record<string, readonly Wanted[]>> = {
  'defaults.ts': [['postgrey', '/usr/sbin/postgrey'], faketimePackage],
  'deliverability.ts': [...dnssec, ['rbldnsd', '/usr/sbin/rbldnsd'], ['opendkim', '/usr/sbin/opendkim']],
  'dmarc-reports.ts': [
    ['rspamd', '/usr/bin/rspamadm'],
    ['redis-server', '/usr/bin/redis-server'],
  ],
  'event-sink.ts': winePackages,
  'imail.ts': winePackages,
  'package.ts': [systemd, ['caddy', '/usr/bin/caddy'], ['jq', '/usr/bin/jq']],
  'reporter.ts': [systemd],
  'reporter-limits.ts': [systemd],
  'responder-units.ts': [systemd],
  'sender-tls.ts': dnssec,
  'stuck-mail.ts': [systemd],
}
