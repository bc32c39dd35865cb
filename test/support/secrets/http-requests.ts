/** The HTTP requests that carry a password or token. The user's choice is the scheme of the URL. */
import { callApi } from '../../../bin/client/api.ts'
import { noProxies } from '../../../common/http/proxies.ts'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { createProvider } from '../../../coordinator/api/access/sso/provider.ts'
import type { Destination, Outlets } from '../../../coordinator/channels/channel.ts'
import { directNetwork as network } from '../../../coordinator/channels/http/network.ts'
import { sendTo, standaloneMessage } from '../../../coordinator/channels/kinds.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { heartbeatTo } from '../../../coordinator/process/self-monitoring/heartbeat-url.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { dial } from '../../../probe/link/socket.ts'
import { credentialsOf } from '../../../probe/relay/credentials.ts'
import { openStore } from '../../../probe/store.ts'
import { readAccounts } from '../../../responder/agent/accounts.ts'
import { GraphMailbox } from '../../../responder/agent/graph.ts'
import { testSettings } from '../coordinator/settings.ts'
import { FakeReporter } from '../responder/fake-reporter.ts'
import { address, type Connection, secret } from './connection.ts'

const phone = '+61412345678'

function alert(destination: Destination, given: Partial<Outlets> = {}) {
  const outlets = { gateways: [], smtp: null, voice: null, network, ...given }
  const message = standaloneMessage('id', { type: 'test' }, runtime.wallMs())
  return sendTo(destination, message, { outlets, runtime, isCustomers: false })
}

const sms = (gateway: object) =>
  alert(
    { kind: 'sms', address: phone },
    { gateways: createGateways(parseGateways(JSON.stringify([gateway])), { runtime, write() {} }) },
  )
const byKey = (kind: string) => (url: string) => sms({ kind, url, secret, sender: phone })
const byAccount = (kind: string) => (url: string) => sms({ kind, url, account: 'AC1', secret, sender: phone })
const bySecretUrl = (kind: Destination['kind']) => (url: string) =>
  alert({ kind, address: `${url}/${secret}` })

const requests: Record<string, (url: string) => Promise<unknown>> = {
  Kannel: byAccount('kannel'),
  Twilio: byAccount('twilio'),
  Vonage: byAccount('vonage'),
  BulkSMS: byAccount('bulksms'),
  '46elks': byAccount('46elks'),
  Clickatell: byKey('clickatell'),
  MessageBird: byKey('messagebird'),
  'a generic SMS gateway': (url) => sms({ kind: 'http', url: `${url}/${secret}?to={to}&text={text}` }),
  'a call': (url) =>
    alert(
      { kind: 'voice', address: `tel:${phone}` },
      { voice: { account: 'AC1', secret, sender: phone, countries: ['AU'], url } },
    ),
  Telegram: (url) => alert({ kind: 'telegram', address: '1', token: `1:${secret}`, url }),
  PagerDuty: (url) => alert({ kind: 'pagerduty', address: secret, url }),
  ntfy: (url) => alert({ kind: 'ntfy', address: `${url}/topic`, token: secret }),
  Slack: bySecretUrl('slack'),
  Teams: bySecretUrl('teams'),
  Discord: bySecretUrl('discord'),
  'a webhook': (url) => alert({ kind: 'webhook', address: `${url}/${secret}`, secret: `whsec_${secret}` }),
  'the heartbeat': (url) =>
    heartbeatTo(
      { heartbeat: { url: `${url}/${secret}`, isGuarded: false }, network },
      runtime,
      silentLogger,
    )(),
  async "the coordinator's OAuth token"(token_url) {
    const client = { user: address, client_id: 'id', client_secret: secret, token_url }
    return await testSettings()
      .tokensOf({ oauth: { ...client, grant: 'client_credentials' } })
      ?.current()
  },
  async "a probe's OAuth token"(url) {
    const { inbox, proxies } = readProbeConfig({
      MAILSCOUT_COORDINATORS: 'ws://127.0.0.1:1/probe',
      MAILSCOUT_INBOX: `imaps://ann%40acme.example@localhost?client_id=id&client_secret=${secret}&token_url=${url}`,
    })
    const login = inbox?.kind === 'imap' ? inbox : undefined
    return await credentialsOf({ login }, { runtime, proxies, store: openStore(':memory:') })()
  },
  async "the mailbox agent's OAuth token"(url) {
    const graph = { client_id: 'id', client_secret: secret, url, token_url: url }
    const [account] = readAccounts({ mailboxes: [{ address, graph }] })
    return account?.kind === 'graph' && (await new GraphMailbox(account, runtime).list())
  },
  // The client's secret follows only after this request, so the issuer's path stands in for it.
  async 'single sign-on'(url) {
    const { singleSignOn } = readCoordinatorConfig({
      MAILSCOUT_OIDC_ISSUER: `${url}/${secret}`,
      MAILSCOUT_OIDC_CLIENT_ID: 'id',
      MAILSCOUT_OIDC_ROLES: 'group:staff=operator',
    })
    const attempt = { state: 'state', nonce: 'nonce', verifier: secret + secret }
    return singleSignOn && (await createProvider(singleSignOn, noProxies, runtime).signInUrl(attempt, url))
  },
  'the probe link': (url) =>
    new Promise((closed) => {
      const link = `${url.replace('http', 'ws')}/${secret}`
      dial(link, { runtime, proxies: noProxies }, { opened() {}, async frame() {}, closed })
    }),
  'the reporter'(url) {
    const reporter = new FakeReporter('postfix')
    reporter.configure({ url, token: secret })
    return reporter.run()
  },
  'status, apply and export': (url) => callApi({ MAILSCOUT_URL: url, MAILSCOUT_KEY: secret }, 'monitors'),
}

export const httpRequests = Object.fromEntries(
  Object.entries(requests).map(([name, request]): [string, Connection] => [
    name,
    {
      protocol: 'http',
      connect: ({ host, port, tls }) => request(`${tls === 'none' ? 'http' : 'https'}://${host}:${port}`),
    },
  ]),
)
