/**
 * `send-test`: the time that the user waits for one delivery test by the installed package, and its CPU time,
 * compared with Nagios check_email_delivery. Both send to the same forward in turn, and read its mailbox.
 */
import { join } from 'node:path'
import type { Lab } from '../../installations/system/lab/lab.ts'
import { installPackage } from '../../installations/system/lab/package.ts'
import { addForwardedAddress, inLabWithPlugin, pluginRun, type Timed, timed } from './delivery-plugin.ts'
import { median, type Row } from './report.ts'
import { sized } from './size.ts'

const host = 'eu'
const runs = sized(9, 1)

export const benchSendTest = (): Promise<Row[] | string> => inLabWithPlugin(measure)

async function measure(lab: Lab): Promise<Row[]> {
  const folder = join(lab.directory, 'package')
  await installPackage(folder)
  const forwarded = addForwardedAddress(lab)
  const { address, mailbox, user, password } = forwarded
  const command = [
    join(folder, 'prefix/bin/mailscout'),
    'send-test',
    address,
    '--from',
    mailbox,
    '--mailbox',
    `${user}@${lab.returns.hostname}`,
  ]
  const env = { NODE_EXTRA_CA_CERTS: lab.returnMailbox.authorityFile, MAILSCOUT_CHECK_PASSWORD: password }
  const peer = pluginRun(lab, host, forwarded)
  const pairs: [ours: Timed, theirs: Timed][] = []
  // The first pair warms the caches.
  while (pairs.length <= runs) pairs.push([await timed(lab, host, command, env), await peer()])
  const row = (name: string, figure: keyof Timed, unit: string): Row => {
    const ours = median(pairs.slice(1).map(([one]) => one[figure]))
    const floor = median(pairs.slice(1).map(([, one]) => one[figure]))
    return {
      row: name,
      ours,
      floor,
      ratio: ours / floor,
      goal: 'at most as much',
      met: ours <= floor,
      unit,
      runs,
    }
  }
  return [row('send-test', 'ms', 'ms'), row('send-test-cpu', 'cpuMs', 'ms CPU')]
}
