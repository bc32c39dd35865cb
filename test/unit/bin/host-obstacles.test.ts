import { expect, test } from 'vitest'
import { firewallAdvice } from '../../../bin/probe/host-obstacles.ts'

/** Any other command fails. */
function adviceFor(answers: Record<string, string>) {
  const all = { 'ip route show default': 'default via 192.0.2.1 dev eth0 proto dhcp', ...answers }
  return firewallAdvice((...words) => new Map(Object.entries(all)).get(words.join(' ')))
}

test.each([
  ['25/tcp', 'Anywhere', true],
  ['20:30,587/tcp (Mail)', 'Anywhere', true],
  ['25 on eth0', 'Anywhere', true],
  ['192.0.2.7 25/tcp', 'Anywhere', true],
  ['192.0.2.0/24 25/tcp (Postfix) on eth0', 'Anywhere', true],
  ['2001:db8::7 25/tcp', 'Anywhere (v6)', true],
  ['192.0.2.7', 'Anywhere', true],
  ['192.0.2.7/tcp', 'Anywhere/tcp', true],
  ['Anywhere on eth0', 'Anywhere', true],
  ['Anywhere on tailscale0', 'Anywhere', false],
  ['Anywhere', '198.51.100.9', false],
  ['192.0.2.25 22/tcp', 'Anywhere', false],
  ['192.0.2.7/udp', 'Anywhere/udp', false],
  ['25/udp', 'Anywhere', false],
  ['2525/tcp', 'Anywhere', false],
])('the rule of ufw to %s from %s opens port 25: %s', (to, from, opens) => {
  const status = `Status: active\nDefault: deny (incoming)\n\n${to.padEnd(26)} ALLOW IN    ${from}`
  const advice = adviceFor({ 'env LC_ALL=C ufw status verbose': status })
  expect(advice).toEqual(opens ? undefined : expect.stringContaining('sudo ufw allow 25/tcp'))
})

const inZone = { 'firewall-cmd --state': 'running', 'firewall-cmd --get-zone-of-interface=eth0': 'dmz' }

test.each([
  ['--query-service=smtp', 'yes'],
  ['--query-port=25/tcp', 'yes'],
  ['--list-all', 'dmz (active)\n  target: ACCEPT'],
])("firewalld is asked %s about the uplink's zone", (option, answer) => {
  expect(adviceFor({ ...inZone, [`firewall-cmd --zone=dmz ${option}`]: answer })).toBeUndefined()
  expect(adviceFor({ ...inZone, [`firewall-cmd ${option}`]: answer })).toContain(
    'sudo firewall-cmd --permanent --zone=dmz --add-service=smtp',
  )
})

test('an interface without a zone is in the default zone', () => {
  const running = { 'firewall-cmd --state': 'running' }
  expect(adviceFor(running)).toContain('sudo firewall-cmd --permanent --add-service=smtp')
  expect(adviceFor({ ...running, 'firewall-cmd --query-service=smtp': 'yes' })).toBeUndefined()
})
