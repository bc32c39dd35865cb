import { expect, test } from 'vitest'
import type { DiscoveredService } from '../../../common/wire/discovery.ts'
import { propose } from '../../../coordinator/core/monitors/discovery/propose.ts'
import type { Proposal } from '../../../coordinator/web/api/resources.ts'
import {
  deliveryError,
  monitorsOf,
  passwordHosts,
} from '../../../coordinator/web/setup/discovery/selection.ts'
import { fleetProbe } from '../../support/samples/fleet.ts'

const answered = { tls: 'implicit', sources: [], state: 'ok', ms: 1 } satisfies Partial<DiscoveredService>
const services: DiscoveredService[] = [
  { ...answered, role: 'submission', host: 'xn--bcher-kva.example', port: 465, state: 'untrusted' },
  { ...answered, role: 'imap', host: 'imap.acme.example', port: 993 },
  { ...answered, role: 'pop3', host: 'plain.acme.example', port: 110, tls: 'none' },
]
const report = { id: '', services, private_addresses: [], notes: [] }
const fleet = [fleetProbe()]
const { proposals } = propose({ subject: 'ann@acme.example', probe_id: '', report }, fleet)
const tick = (...roles: string[]) => proposals.filter(({ role }) => roles.includes(role)) as Proposal[]
const typed = { user: 'ann', password: 'secret', testAddress: 'echo@acme.example', preset: 'quick' } as const

test('the password goes only into monitors whose servers are listed beside it', () => {
  const ticked = tick('pop3', 'roundtrip', 'two_way')
  expect(passwordHosts(ticked)).toEqual([
    'imap.acme.example, port 993',
    'bücher.example (xn--bcher-kva.example), port 465, certificate not verified',
  ])
  const [pop3, roundTrip, twoWay] = monitorsOf({ ...typed, ticked }).map(({ target }) => target)
  expect(pop3).toEqual({ host: 'plain.acme.example', port: 110, tls: 'none' })
  expect(roundTrip).toEqual({ address: 'echo@acme.example' })
  expect(twoWay).toMatchObject({
    mailbox: { auth: { user: 'ann', password: 'secret' } },
    submission: { port: 465 },
  })
})

test('only a mailbox check needs the password', () => {
  const without = { ...typed, password: '' }
  expect(deliveryError({ ...without, ticked: tick('imap') })).toBeUndefined()
  expect(monitorsOf({ ...without, ticked: tick('imap') })[0]?.target).not.toHaveProperty('auth')
  expect(deliveryError({ ...without, ticked: tick('mailbox') })).toMatch(/Enter the password/)
})

test('a private CA goes only to the servers that are not trusted, which are then verified', () => {
  const ticked = tick('submission', 'imap', 'two_way')
  const [submission, imap, twoWay] = monitorsOf({ ...typed, ticked, ca: 'PEM' }).map(({ target }) => target)
  const verified = { host: 'xn--bcher-kva.example', port: 465, tls: 'implicit', ca: 'PEM' }
  expect(submission).toEqual({ ...verified, auth: { user: 'ann', password: 'secret' } })
  expect(imap).not.toHaveProperty('ca')
  expect(twoWay).toHaveProperty('submission', verified)
  expect(twoWay).not.toHaveProperty('mailbox.ca')
  expect(passwordHosts(ticked, 'PEM').join()).not.toContain('not verified')
})
