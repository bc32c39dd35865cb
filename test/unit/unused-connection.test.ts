import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { clientErrorHandler } from '../../coordinator/api/framework.ts'

test('a connection that a browser has opened in advance, and not used, is closed without a response', async () => {
  await using server = createServer({ requestTimeout: 200, connectionsCheckingInterval: 50 })
  server.on('clientError', (error, socket) => clientErrorHandler(error, socket as Socket))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  expect(await text(socket)).toBe('')
})
