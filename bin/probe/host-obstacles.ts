/** What ordinary hosts put in a probe's way. The installer names the remedy, and applies none. */
import { probeUnit, tryRun } from './system.ts'

type Run = typeof tryRun

const ifOwnInbox = (firewall: string, command: string): string =>
  `The firewall ${firewall} is on, and does not open port 25. Only an own inbox needs that port. ` +
  `To open it, run:\n  ${command}`

/** A rule of "ufw status verbose" for any source, such as `25,587/tcp (Postfix)  ALLOW IN  Anywhere`. */
const openToAll = /^(\S.*?)(?: \(.*\))?(?: on (\S+))? +(?:ALLOW|LIMIT) IN +Anywhere/gm

/** `destination` has an address, ports or both, and may end in a protocol. */
function includes25(destination: string): boolean {
  const [, last = '', protocol = 'tcp'] = /(\S+?)(?:\/([a-z]\w*))?$/.exec(destination) ?? []
  if (protocol !== 'tcp') return false
  const hasPorts = /^\d+(:\d+)?(,\d+(:\d+)?)*$/.test(last)
  const ranges = last.split(',').map((range) => range.split(':').map(Number))
  return !hasPorts || ranges.some(([from = 0, to = from]) => from <= 25 && 25 <= to)
}

function ufwCloses25(status: string, uplink: string | undefined): boolean {
  if (!/^Status: active/m.test(status) || /^Default: allow \(incoming\)/m.test(status)) return false
  return !status
    .matchAll(openToAll)
    .some(([, destination = '', device = uplink]) => device === (uplink ?? device) && includes25(destination))
}

export function firewallAdvice(run: Run = tryRun): string | undefined {
  // Mail arrives there. A rule or zone for another interface, such as a VPN's, does not help.
  const uplink = / dev (\S+)/.exec(run('ip', 'route', 'show', 'default') ?? '')?.[1]
  if (ufwCloses25(run('env', 'LC_ALL=C', 'ufw', 'status', 'verbose') ?? '', uplink))
    return ifOwnInbox('ufw', 'sudo ufw allow 25/tcp')
  if (run('firewall-cmd', '--state') === undefined) return undefined
  const zone = uplink && run('firewall-cmd', `--get-zone-of-interface=${uplink}`)
  const inZone = zone ? [`--zone=${zone}`] : []
  const ask = (option: string) => run('firewall-cmd', ...inZone, option)
  const isOpen = (ask('--query-service=smtp') ?? ask('--query-port=25/tcp')) !== undefined
  if (isOpen || ask('--list-all')?.includes('target: ACCEPT')) return undefined
  const add = ['sudo firewall-cmd --permanent', ...inZone, '--add-service=smtp'].join(' ')
  return ifOwnInbox('firewalld', `${add} && sudo firewall-cmd --reload`)
}

/** `log`: the unit's journal, in which systemd says that it could not set up the sandbox. */
export function sandboxAdvice(log: string, run: Run = tryRun): string | undefined {
  if (!/status=226\/NAMESPACE|at step NAMESPACE/.test(log)) return undefined
  if (run('systemd-detect-virt', '--container') === undefined)
    return `systemd cannot set up the service's sandbox. Check the paths in: systemctl cat ${probeUnit}`
  return `This host is a container that refuses the service's sandbox.
Allow nesting on its host, and restart it:
  Proxmox:     pct set ID --features nesting=1
  LXD, Incus:  lxc config set NAME security.nesting=true
If you cannot, use a virtual machine, or see "Firewalls and containers" in the manual of the probe installer.`
}
