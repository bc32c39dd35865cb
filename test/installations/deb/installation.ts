/** What an administrator does with Mailscout on a test machine. Postfix there is the monitored server. */
import type { Machine } from './machine.ts'

export const operatorKey = 'the-key-of-the-operator-of-this-test-run'
export const dataDir = '/var/lib/mailscout/coordinator'
export const passphrase = 'the passphrase of this test run'

/** The packages in /shared: the new ones, and that of 0.4.0. */
export const packages = {
  server: './new/mailscout_*.deb',
  probe: './new/mailscout-probe_*.deb',
  responder: './new/mailscout-responder_*.deb',
  released: './0.4/mailscout_*.deb',
}

export function installPostfix(machine: Machine): void {
  machine.run("echo 'postfix postfix/main_mailer_type select Local only' | debconf-set-selections")
  machine.apt('install --no-install-recommends postfix')
  machine.run(`postconf -e mydestination=acme.test,mail.acme.test inet_protocols=ipv4
    systemctl restart postfix`)
}

/** Appends lines to a service's environment file, as the manual does. */
export function addSettings(machine: Machine, file: string, lines: readonly string[]): void {
  machine.run(
    `mkdir -p /etc/mailscout; umask 077; cat >>/etc/mailscout/${file} <<'END'\n${lines.join('\n')}\nEND`,
  )
}

export const trialSettings = [
  `MAILSCOUT_OPERATOR_KEY=${operatorKey}`,
  `MAILSCOUT_BACKUP_PASSPHRASE="${passphrase}"`,
  'MAILSCOUT_ALLOW_TARGETS=127.0.0.1',
  'MAILSCOUT_NTP=off',
  // A printed SMS then counts as delivered, so that the doctor finds no fault.
  'MAILSCOUT_TRIAL=on',
]

export const configureOneHost = (machine: Machine): void => addSettings(machine, 'serve.env', trialSettings)

/** The command for a request, whose response goes through a jq filter. */
export function request(path: string, filter: string, body?: object): string {
  const json = body === undefined ? '' : `--json '${JSON.stringify(body)}'`
  const key = `-H 'authorization: Bearer ${operatorKey}'`
  const curl = `curl -sS --fail-with-body ${key} ${json} http://127.0.0.1:8080/v1/${path}`
  // A pipe would hide curl's failure.
  return `${curl} -o /run/response && jq -er '${filter}' /run/response`
}

export const whenReady = (machine: Machine) =>
  machine.until(request('probes', '.data[0].state'), /^connected$/)

export type History = { monitor: string; firstResult: string }

/** Adds a monitor of Postfix that alerts by SMS, and waits for its first result. */
export async function monitorPostfix(machine: Machine): Promise<History> {
  await whenReady(machine)
  const create = (path: string, body: object) => machine.run(request(path, '.id', body))
  const customer_id = machine.run(request('customers', '.data[0].id'))
  const methods = [{ kind: 'sms', address: '+61491570156' }]
  const contact = create('contacts', { customer_id, name: 'On call', methods })
  const steps = [{ after_s: 0, contact_ids: [contact] }]
  const policy = create('escalation-policies', { customer_id, name: 'On call', repeat: 0, steps })
  const monitor = create('monitors', {
    customer_id,
    name: 'Postfix',
    kind: 'smtp',
    target: { host: '127.0.0.1' },
    escalation_policy_id: policy,
    retest_wait_s: 5,
  })
  await machine.until(request(`monitors/${monitor}`, '.decision'), /^up$/)
  return { monitor, firstResult: machine.run(request(`monitors/${monitor}/results`, '.data[-1].id')) }
}

export const hasHistory = (machine: Machine, { monitor, firstResult }: History) =>
  machine.until(request(`monitors/${monitor}/results`, `any(.data[]; .id == "${firstResult}")`), /^true$/)

/** Waits for exactly one such alert. Without a gateway, an SMS is printed. */
export const alerted = (machine: Machine, status: 'DOWN' | 'UP') =>
  machine.until(`journalctl --unit=mailscout --output=cat | grep -c '\\b${status} .*Postfix'`, /^1$/)

/** Stops or starts Postfix, and waits for the alert. */
export async function switchPostfix(
  machine: Machine,
  { monitor }: History,
  to: 'DOWN' | 'UP',
): Promise<void> {
  machine.run(`systemctl ${to === 'UP' ? 'start' : 'stop'} postfix`)
  await machine.until(request(`monitors/${monitor}/test`, '.', {}))
  await alerted(machine, to)
}

/** The commands that a message offers, which are its indented lines that start with sudo or printf. */
export const commandsIn = (message: string): string =>
  message.match(/(?<=^ +)(sudo|printf) .*/gm)?.join('\n') ?? 'false'
