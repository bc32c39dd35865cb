/** A probe whose host has no IPv6. */
import { expect, test } from 'vitest'
import { DialogueFailure } from '../../../common/dialogue/failure.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { MailAddress } from '../../../common/smtp/mx.ts'
import { tryHosts } from '../../../common/smtp/try-hosts.ts'
import { failureOf } from '../../../probe/runner/failed-attempt.ts'

const ipv6 = { address: '2001:db8::25', family: 6 } as const
const ipv4 = { address: '192.0.2.25', family: 4 } as const

const failureAt = (...addresses: MailAddress[]) =>
  tryHosts(
    [{ host: 'mx.example', priority: 10, addresses }],
    { runtime, port: 25, tls: 'never', deadlineMs: 5000, lacksRoute: async (at) => at === ipv6.address },
    ({ address }) => {
      const reasonCode = address === ipv6.address ? 'no_route' : 'connection_refused'
      return Promise.reject(new DialogueFailure('connection', 'connect', reasonCode, { reasonCode }))
    },
  ).catch(failureOf)

test('cannot test a server that has only IPv6', async () =>
  expect(await failureAt(ipv6)).toMatchObject({
    outcome: 'not_run',
    detail: { reason_code: 'no_own_route' },
  }))

test('reports what the other addresses do', async () =>
  expect(await failureAt(ipv6, ipv4)).toMatchObject({
    outcome: 'unreachable',
    detail: { reason_code: 'connection_refused', address: ipv4.address },
  }))
