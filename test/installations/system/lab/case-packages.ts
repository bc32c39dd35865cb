/**
 * The Debian packages that single cases need. They are installed before the lab starts: a package that adds a
 * user replaces /etc/passwd, which detaches the copy that each running mail host has mounted over it.
 */
import { machinePackages } from '../../deb/machine.ts'
import { faketimePackage } from './fake-clock.ts'
import type { Wanted } from './install.ts'
import { kannelPackages } from './kannel.ts'
import { smsdPackages } from './smsd.ts'
import { winePackages } from './wine.ts'

const systemd: Wanted = ['systemd', '/lib/systemd/systemd']
const caddy: Wanted = ['caddy', '/usr/bin/caddy']
const rspamd: Wanted = ['rspamd', '/usr/bin/rspamadm']
const dnssec: Wanted[] = [
  ['nsd', '/usr/sbin/nsd'],
  ['unbound', '/usr/sbin/unbound'],
  ['ldnsutils', '/usr/bin/ldns-signzone'],
]

/** Keyed by the case's name. */
const casePackages: Readonly<Record<string, readonly Wanted[]>> = {
  defaults: [faketimePackage],
  deferrals: [rspamd, ['postgrey', '/usr/sbin/postgrey']],
  deliverability: [...dnssec, ['rbldnsd', '/usr/sbin/rbldnsd'], ['opendkim', '/usr/sbin/opendkim']],
  'dmarc-reports': [rspamd, ['redis-server', '/usr/bin/redis-server']],
  'empty-host': [...machinePackages, ['pebble', '/usr/bin/pebble']],
  'event-sink': winePackages,
  forwards: [['dovecot-sieve', '/usr/bin/sievec']],
  imail: winePackages,
  'other-monitors': [
    ['curl', '/usr/bin/curl'],
    ['icinga2-bin', '/usr/sbin/icinga2'],
    ['nagios4-core', '/usr/sbin/nagios4'],
    ['php-cli', '/usr/bin/php'],
    ['php-pgsql', '/usr/lib/php/*/pgsql.so'],
    ['zabbix-frontend-php', '/usr/share/zabbix/api_jsonrpc.php'],
    ['zabbix-server-pgsql', '/usr/sbin/zabbix_server'],
  ],
  package: [systemd, caddy],
  'real-mail': [systemd],
  regions: [...machinePackages, caddy],
  'regions-debian': machinePackages,
  reporter: [systemd],
  'reporter-limits': [systemd],
  'responder-units': [systemd],
  'send-test': [['opendkim', '/usr/sbin/opendkim']],
  'sender-tls': dnssec,
  'stuck-mail': [systemd],
}

export const packagesOfCases = (names: readonly string[]): Wanted[] => [
  ...kannelPackages,
  ...smsdPackages,
  ...names.flatMap((name) => casePackages[name] ?? []),
]
