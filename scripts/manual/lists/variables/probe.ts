/** The variables of a probe, and those that the coordinator reads too. */
import { alternativePorts, mailPorts } from '../../../../common/smtp/address-policy.ts'
import { readProbeConfig } from '../../../../probe/config.ts'
import { record } from './recording.ts'
import type { Described } from './table.ts'

export const probe = record(readProbeConfig, {
  MAILSCOUT_COORDINATORS: 'wss://mailscout.example',
  PORT: '8080',
})

const ports = [...mailPorts.union(alternativePorts)].toSorted((a, b) => a - b).join(', ')

export const ofBoth: Described = {
  DATA_DIR: {
    default:
      '`/var/lib/mailscout/PART` for root, and `~/.local/share/mailscout/PART` for other users, also with ' +
      '`npm run serve`. `PART` is `coordinator` or `probe`',
    meaning:
      'the [data directory](../start/install.md#data-directory), with keys, the embedded database and ' +
      "a probe's unsent results. Two databases or two probes cannot share it",
  },
  LOG_LEVEL:
    'how much is logged, as JSON lines on standard output. `serve` and one-off commands default to `warn`, ' +
    'and log plain text',
  MAILSCOUT_DNS: {
    default: "the system's",
    meaning:
      'the IP addresses of name servers for tests and mail accounts. If they give no address for the ' +
      "server of a mail account, the system's resolver is asked",
  },
  MAILSCOUT_ALLOW_TARGETS:
    "private networks, such as `10.0.0.0/8`, that a probe's tests and " +
    "[customers' URLs](../operation/network.md#customers-urls) may reach on any port. Otherwise a probe " +
    `tests only public addresses, on the ports ${ports}. Cloud metadata addresses are always blocked`,
  HTTPS_PROXY: 'the [outgoing proxy](../operation/network.md#outgoing-proxy) for `https://` and `wss://`',
  HTTP_PROXY: 'the outgoing proxy for `http://` and `ws://`',
  NO_PROXY: 'the hosts and networks that are reached without a proxy',
}

export const ofProbe: Described = {
  MAILSCOUT_COORDINATORS:
    'required: `wss://mailscout.example/probe`, or several in order of preference. An ' +
    '[announced address](../operation/moving.md) comes first',
  MAILSCOUT_ENROLMENT_TOKEN:
    'the token from **Add probe**, for the first start or a ' +
    '[new root key](../operation/backups.md#replace-the-root-key). It is valid once, for a day',
  MAILSCOUT_RETURN_ADDRESS: {
    default: "an IMAP inbox's user",
    meaning: 'the sender of test messages, to which replies go',
  },
  MAILSCOUT_INBOX: {
    default: "as on the [probe's page](../operation/sending.md)",
    meaning: '[how replies arrive](#inbox)',
  },
  MAILSCOUT_RELAY:
    '[an account to send through](../operation/sending.md#send-through-a-relay) instead of port 25, ' +
    'written like `MAILSCOUT_SMTP`',
  MAILSCOUT_RELAY_PER_HOUR:
    "relayed messages per hour for each customer. If set, it replaces the cap on the probe's page",
  MAILSCOUT_NTP: { default: "the host's", meaning: '[time servers](#time-servers), or `off`' },
  PORT: { default: 'none', meaning: 'a port on which the probe serves `/healthz`, `/readyz` and `/metrics`' },
  HOST: 'the address of that port',
}
