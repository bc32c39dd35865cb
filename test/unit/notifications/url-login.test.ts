/** A / ? or # in a password ends the URL's host early. Every field that takes a login says what to write. */
import { describe, expect, test } from 'vitest'
import { readProxies } from '../../../common/http/proxies.ts'
import { parseSmtpUrl } from '../../../common/smtp-url.ts'
import { channels } from '../../../coordinator/channels/kinds.ts'
import { parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { parseInbox } from '../../../probe/inbox/setting.ts'

const address = (kind: 'ntfy' | 'webhook', url: string) => channels[kind].fields.address.read(url, null)
const gateway = (settings: object) => parseGateways(JSON.stringify([settings]))

function proxy(url: string): void {
  const [warning] = readProxies({ HTTPS_PROXY: url }).warnings
  if (warning !== undefined) throw new Error(warning)
}

type Read = (login: string) => unknown

/** Nothing after the host has an @, so even a password that starts like a port is recognized. */
const withPlainPath: Record<string, Read> = {
  ntfy: (login) => address('ntfy', `https://${login}@ntfy.example/topic`),
  'a proxy': (login) => proxy(`http://${login}@proxy.example:3128`),
  'a proxy without a scheme': (login) => proxy(`${login}@proxy.example:3128`),
  'a relay': (login) => parseSmtpUrl(`smtps://${login}@mail.example`),
}

const withAnyPath: Record<string, Read> = {
  'a webhook': (login) => address('webhook', `https://${login}@hooks.example/in`),
  'a gateway': (login) =>
    gateway({ kind: 'kannel', account: 'a', secret: 'b', url: `https://${login}@sms.example` }),
  'an http gateway': (login) =>
    gateway({ kind: 'http', url: `https://${login}@sms.example/?n={to}&t={text}` }),
  'a heartbeat': (login) =>
    readCoordinatorConfig({ MAILSCOUT_HEARTBEAT_URL: `https://${login}@beat.example/ping` }),
  'an inbox': (login) => parseInbox(`imaps://${login}@mail.example/INBOX`),
}

const advice = /^(?!.*cret).*%2F.*%23/s

describe.each(Object.entries({ ...withPlainPath, ...withAnyPath }))('%s', (_name, read) => {
  test.each([
    'ann:se/cret',
    'ann:se#cret',
    'ann:se?cret',
    'ann:/secret',
    'ann:12#secret',
    'ann:12?secret',
    'ann:s@e#cret',
    'ann@acme.example:se/cret',
  ])('explains %s without quoting it', (login) => expect(() => read(login)).toThrow(advice))

  test.each(['ann:s%2Fe%23cret', 'ann@acme.example:se@cret'])('accepts %s', (login) => void read(login))
})

test.each(Object.entries(withPlainPath))(
  '%s does not take a part of the login for the host',
  (_name, read) => {
    expect(() => read('ann:12/secret')).toThrow(advice)
    expect(() => read('ann:s@e/cret')).toThrow(advice)
  },
)

test.each([
  'https://hooks.example:8443/in/a@b/c',
  'https://ann:secret@hooks.example/in/a@b',
  'https://hooks.example:8443/in?to=ann@acme.example',
  'https://[2001:db8::1]/in/a@b',
])('%s keeps its @', (url) => expect(address('webhook', url)).toBe(url))
