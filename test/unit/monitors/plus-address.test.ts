/** The test of a plus address, from a coordinator that has no account to send with. */
import { Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { tryPlusAddress } from '../../../coordinator/flow/monitors/forwards/plus-address.ts'
import type { ImapMailbox } from '../../../coordinator/settings/imap-mailbox.ts'
import type { InstallationSettings } from '../../../coordinator/settings/installation-settings.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'

test.each([
  [[], 0],
  [['127.0.0.0/8'], 1],
])('with the networks %j, a private MX gets %i connections', async (probeNetworks, connections) => {
  const dns = await dnsServer({
    'operator.example': { MX: ['mx.operator.example'] },
    'mx.operator.example': { A: ['127.0.0.25'] },
  })
  onTestFinished(() => void dns.close())
  // Only root could listen on port 25.
  using connect = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket) {
    return this.destroy(new Error('refused'))
  })
  const settings = { mailAccount: null, smtp: null, probeNetworks } as unknown as InstallationSettings
  const context = { runtime: systemRuntime, settings, setup: { dnsServers: [dns.address] } }
  const { outcome } = await tryPlusAddress(context, { address: 'forwards@operator.example' } as ImapMailbox)
  expect([outcome, connect.mock.calls.length]).toEqual(['not_sent', connections])
})
