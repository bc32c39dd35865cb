import { channel } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { request } from '../../../bin/client/request.ts'
import { causeMessage } from '../../../common/errors.ts'

test('a time limit that ends in the middle of a response is given as the reason', async () => {
  const server = createServer((_, response) => response.write('{"half":'))
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`)
  const limit = new AbortController()
  const responses = channel('http.client.response.finish')
  const abort = () => setImmediate(() => limit.abort(new Error('too late')))
  responses.subscribe(abort)
  onTestFinished(() => void responses.unsubscribe(abort))

  await expect(request(url, { headers: {}, body: undefined, signal: limit.signal })).rejects.toThrow(
    'too late',
  )
})

test('a host whose addresses all refuse is reported with the reason of each', () => {
  const reasons = ['connect ECONNREFUSED ::1:8080', 'connect ECONNREFUSED 127.0.0.1:8080']
  const refused = new AggregateError(reasons.map((reason) => new Error(reason)))
  expect(causeMessage(refused)).toBe(reasons.join('; '))
  expect(causeMessage(new Error('fetch failed', { cause: refused }))).toBe(reasons.join('; '))
})
