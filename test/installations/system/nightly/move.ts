/** docs/operation/moving.md on four booted hosts: a coordinator with two probes gets another host and name. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ShownAddressChange } from '../../../../coordinator/contract/settings/address-change.ts'
import { chromiumPath, noChromium } from '../../../support/browser/chromium.ts'
import { Person } from '../../../support/browser/person.ts'
import type { Machine } from '../../deb/machine.ts'
import type { Monitor, Result } from '../lab/api.ts'
import { useLab } from '../lab/current.ts'
import { launchOnLaptop } from '../lab/laptop.ts'
import { addMailProvider } from '../lab/mail-provider.ts'
import type { Host } from '../lab/network.ts'
import { buildPackages, installCenter } from '../lab/regions/centers.ts'
import { bootedHosts, centerName, labNetwork } from '../lab/regions/world.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const newName = 'scout.elsewhere.test'
const key = 'an-operator-key-that-is-long-enough-for-this'
const phone = '+61491570156'
const periodS = 10
const patiently = { withinMs: 180_000, everyMs: 1000 }
const skip = chromiumPath === undefined && noChromium

test('a coordinator moves to another host and name', { skip, timeout: 1_500_000 }, async (t) => {
  const { boot, removeAll } = bootedHosts(lab)
  t.after(removeAll)
  const addHost = (name: string) => lab.network.addHost({ name })
  const hosts = { old: addHost('old'), next: addHost('next'), east: addHost('east'), west: addHost('west') }
  const point = async (name: string, host: Host) => {
    await lab.dns.remove(name)
    await lab.dns.add({ host, domain: name, exchanger: name })
  }
  await point(centerName, hosts.old)
  const server = await addMailProvider(lab, 'own', {})
  buildPackages(lab, { withLater: false })
  const startCenter = async (host: Host, names: string[]) => {
    const machine = await boot(host)
    installCenter(lab, machine, names)
    machine.run(`echo MAILSCOUT_OPERATOR_KEY=${key} >>/etc/mailscout/serve.env; systemctl restart mailscout`)
    await machine.until('curl -fsS http://127.0.0.1:8080/readyz')
    return machine
  }
  const old = await startCenter(hosts.old, [centerName])
  const next = await startCenter(hosts.next, [centerName, newName])
  next.run('systemctl stop mailscout')

  let center: Machine = old
  const api = <T = { id: string }>(path: string, body?: object, method = 'POST'): T =>
    JSON.parse(
      center.run(`curl -sS --fail-with-body -H 'authorization: Bearer ${key}' 'http://127.0.0.1:8080/v1/${path}' \\
        ${body ? `-X ${method} --json '${JSON.stringify(body)}'` : ''}`),
    )
  const gateways = [{ name: 'lab', kind: 'http', url: lab.sms.url }]
  const settings = {
    public_url: `https://${centerName}`,
    monitored_networks: [labNetwork],
    sms_gateways: gateways,
  }
  api('settings', settings, 'PATCH')
  const probes = new Map<string, Machine>()
  for (const name of ['east', 'west'] as const) {
    const { id, install_command } = api<{ id: string; install_command: string }>('probes', {
      name,
      region: name,
    })
    const machine = await boot(hosts[name])
    machine.run(`${install_command} MAILSCOUT_ALLOW_TARGETS=${labNetwork}`)
    probes.set(id, machine)
  }
  const customer_id = api<{ data: { id: string }[] }>('customers').data[0]?.id
  const contact = api('contacts', { customer_id, name: 'Anna', methods: [{ kind: 'sms', address: phone }] })
  const policy = api('escalation-policies', {
    customer_id,
    name: 'Anna',
    steps: [{ after_s: 0, contact_ids: [contact.id] }],
  })
  const { id } = api('monitors', {
    customer_id,
    name: 'IMAP',
    kind: 'imap',
    target: { host: 'mail.own.test' },
    escalation_policy_id: policy.id,
    ...{ vantages: 3, quorum: 2, period_s: periodS, open_period_s: periodS, timeout_s: 8, slow_s: 5 },
    ...{ retest_wait_s: 2, hard_confirm_s: 3 },
  })
  const passing = () =>
    api<Monitor>(`monitors/${id}`).verdicts.filter(({ verdict }) => verdict === 'pass').length
  await until('three locations to pass', async () => passing() === 3, patiently)
  const startedMs = Date.now()
  const change = () => api<{ change: ShownAddressChange }>('settings/address-change').change
  const states = (wanted: string) =>
    until(
      `the probes to be ${wanted}`,
      async () =>
        change()
          .probes.map(({ state }) => state)
          .join() === wanted,
      patiently,
    )

  const browser = await launchOnLaptop(lab, 'laptop', chromiumPath ?? '')
  t.after(() => browser.close())
  const openPage = async (name: string) => {
    const anna = await Person.atUrl(browser, `https://${name}`, process.env.SCREENSHOTS)
    await anna.page.goto(`/#key=${key}`)
    await anna.see(/^Live$/)
    await anna.page.goto('/#/settings/move')
    return anna
  }
  const anna = await openPage(centerName)
  const announce = async (name: string) => {
    await anna.fill({ 'New address': name })
    await anna.press('Announce')
  }

  await t.test('a wrong address changes nothing', async () => {
    await anna.look('move-form')
    await announce('scout.mistyped.test')
    await states('failing,failing')
    await anna.see(/It cannot use the new address: the DNS lookup of scout\.mistyped\.test failed/)
    assert.equal(passing(), 3)
    await anna.press('Withdraw', 'Withdraw now')
  })

  let reconnectWest = () => {}
  await t.test('the right one is announced while west is offline', async () => {
    reconnectWest = lab.network.faults.dropOutbound(hosts.west, 443)
    await point(newName, hosts.next)
    await announce(newName)
    await states('failing,offline')
    await anna.see(/It is offline, and learns the new address/)
    await anna.look('move-announced')
    assert.deepEqual(anna.faults, [])
    await anna.page.close()
  })

  await t.test('east finds the restored coordinator', async () => {
    old.run('systemctl disable --now mailscout caddy; mailscout backup /root/last')
    const backup = old.run('base64 -w0 /root/last')
    next.run('rm -rf /var/lib/mailscout/coordinator')
    for (const part of backup.match(/.{1,60000}/g) ?? []) next.run(`printf %s ${part} >>/root/last.txt`)
    next.run('base64 -d /root/last.txt >/root/last; mailscout restore /root/last; systemctl start mailscout')
    await next.until('curl -fsS http://127.0.0.1:8080/readyz')
    center = next
    await states('moved,offline')
    assert.equal(change().can_switch_off, false)
  })

  await t.test('west learns it through the old name, which can then be switched off', async () => {
    await point(centerName, hosts.next)
    reconnectWest()
    await states('moved,moved')
    const moved = await openPage(newName)
    await moved.press('Use the new address', 'Use the new address now')
    await moved.see(`You can switch off https://${centerName}.`)
    await moved.look('move-done')
    await moved.press('Finish', 'Finish now')
    await moved.see('A wrong address changes nothing')
    assert.deepEqual(moved.faults, [])
    await lab.dns.remove(centerName)
  })

  await t.test('no result of either probe is lost', () => {
    const results = api<{ data: Result[] }>(`monitors/${id}/results?limit=500`).data
    for (const probeId of probes.keys()) {
      const slotsS = results
        .filter(({ probe_id, cause }) => probe_id === probeId && cause === 'slot')
        .map(({ slot_at }) => Date.parse(slot_at ?? '') / 1000)
      t.diagnostic(`${slotsS.length} scheduled tests in ${(slotsS[0] ?? 0) - (slotsS.at(-1) ?? 0)} s`)
      assert.ok((slotsS.at(-1) ?? Number.NaN) * 1000 < startedMs + 2 * periodS * 1000)
      assert.ok((slotsS[0] ?? Number.NaN) * 1000 > Date.now() - 3 * periodS * 1000)
      assert.deepEqual(
        [...new Set(slotsS.slice(1).map((slotS, index) => Math.round((slotsS[index] ?? 0) - slotS)))],
        [periodS],
      )
    }
  })

  await t.test('the probes come back from a reboot and an upgrade without the old name', async () => {
    const { upgrade_command } = api<{ upgrade_command: string }>('probe-installer')
    for (const machine of probes.values()) {
      await machine.reboot()
      machine.run(upgrade_command)
      await machine.until('mailscout doctor probe', new RegExp(`session: open with wss://${newName}`))
    }
    await until('three locations to pass', async () => passing() === 3, patiently)
  })

  await t.test('an outage gives DOWN by quorum', async () => {
    const downs = () => lab.sms.received(phone).filter(({ text }) => text.includes('DOWN'))
    assert.deepEqual(downs(), [])
    await server.dovecot.stop()
    const { text } = await until('the alert', async () => downs()[0], patiently)
    t.diagnostic(text)
    assert.match(text, new RegExp(`^DOWN IMAP.* [23] of 3.* https://${newName}/a/`))
  })
})
