/** The settings of a coordinator under test. */

import { randomUUID } from 'node:crypto'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import type { Reference } from '../../../common/wire/assignment.ts'
import type { SmtpAccount } from '../../../coordinator/channels/email/account.ts'
import { directNetwork, type Network } from '../../../coordinator/channels/http/network.ts'
import { createGateways, type GatewaySettings } from '../../../coordinator/channels/sms/gateways/config.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import { InstallationSettings } from '../../../coordinator/settings/installation-settings.ts'
import { type ReadSecretKeys, secretKeysFrom } from '../../../coordinator/settings/keys/secret-keys.ts'
import type { ClaimedNotification } from '../../../coordinator/store/notifications/outbox.ts'

type Given = {
  /** Null means the stored gateways. */
  gateways?: readonly Gateway[] | null
  gatewaySettings?: GatewaySettings[] | null
  operatorPhone?: string | null
  /** Null means the stored references. */
  references?: Reference[] | null
  network?: Network
  smtp?: SmtpAccount | null
  dnsServers?: readonly string[]
}

export const testKeys: ReadSecretKeys = secretKeysFrom(
  { dataDir: '', secretKeys: ['key of the tests'], secretKeyFile: null },
  systemRuntime,
)

export function testSettings({
  gateways = [{ name: 'kannel', kind: 'http', send: async () => ({}) }],
  gatewaySettings = null,
  operatorPhone = null,
  references = [{ address: 'scout@reference.example' }],
  network = directNetwork,
  smtp = null,
  dnsServers = [],
}: Given = {}): InstallationSettings {
  return new InstallationSettings({
    environment: {
      sms_gateways: gatewaySettings,
      references,
      smtp,
      operator_phone: operatorPhone,
      public_url: null,
      heartbeat_url: null,
      return_domains: null,
      rdap_enabled: null,
      rdap_bootstrap_url: null,
      destination_networks: null,
      is_demo: false,
      dns_servers: dnsServers,
    },
    network,
    secretKeys: testKeys,
    logger: silentLogger,
    runtime: systemRuntime,
    cacheFile: join(tmpdir(), `mailscout-test-settings-${randomUUID()}.json`),
    createGateways: (stored, fingerprint) =>
      gateways ?? createGateways(stored, { runtime: systemRuntime, network, write: () => {} }, fingerprint),
  })
}

/** A context for a separate coordinator that sends SMS through these gateways. */
export function sendingThrough<C extends DatabaseContext>(context: C, gateways: readonly Gateway[]) {
  const { operator, references } = context.settings
  const operatorPhone = operator[0]?.address ?? null
  return {
    ...context,
    settings: testSettings({ gateways, operatorPhone, references: [...references] }),
    secretKeys: testKeys,
    inHand: new Set<ClaimedNotification>(),
  }
}
