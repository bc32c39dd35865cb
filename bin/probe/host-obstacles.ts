/** What ordinary hosts put in a probe's way. The installer names the remedy, and applies none. */
import { probeUnit, tryRun } from './system.ts'

type Run = typeof tryRun

const ifOwnInbox = (firewall: string, command: string): string =>
  `The firewall ${firewall} is on, and does not open port 25. Only an own inbox needs that port. ` +
  `To open it, run:\n  ${command}`

/** A rule of "ufw status verbose" for any source, such as `25,587/tcp (Postfix)  ALLOW IN  Anywhere`. */
const openToAll = /^([\d,:]+)(?:\/tcp)?(?: \(.*\))?(?: on \S+)? +(?:ALLOW|LIMIT) IN +Anywhere/gm

function ufwCloses25(status: string): boolean {
  if (!/^Status: active/m.test(status) || /^Default: allow \(incoming\)/m.test(status)) return false
  const ranges = [...status.matchAll(openToAll)].flatMap(([, ports = '']) => ports.split(','))
  return !ranges
    .map((range) => range.split(':').map(Number))
    .some(([from = 0, to = from]) => from <= 25 && 25 <= to)
}

export function firewallAdvice(run: Run = tryRun): string | undefined {
  if (ufwCloses25(run('env', 'LC_ALL=C', 'ufw', 'status', 'verbose') ?? ''))
    return ifOwnInbox('ufw', 'sudo ufw allow 25/tcp')
  const isYes = (option: string) => run('firewall-cmd', option) !== undefined
  if (!isYes('--state') || isYes('--query-service=smtp') || isYes('--query-port=25/tcp')) return undefined
  return ifOwnInbox(
    'firewalld',
    'sudo firewall-cmd --permanent --add-service=smtp && sudo firewall-cmd --reload',
  )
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
