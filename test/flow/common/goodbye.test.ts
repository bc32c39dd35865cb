import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { Channel } from '../../../common/dialogue/channel.ts'
import { SmtpReplyParser } from '../../../common/smtp/reply.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

test('the connection is closed after the answer to QUIT, and not before', async () => {
  await using server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const accepted = once(server, 'connection') as Promise<[Socket]>
  const channel = new Channel(new FakeRuntime(), {
    createParser: () => new SmtpReplyParser(),
    goodbye: 'QUIT',
  })
  await channel.open({ address: '127.0.0.1', port: (server.address() as AddressInfo).port, connectMs: 1000 })
  const [socket] = await accepted
  const ended = once(socket, 'end')
  channel.quit()
  expect(String(await once(socket, 'data'))).toBe('QUIT\r\n')
  // On loopback, a close that followed at once would have been read within these turns.
  for (let turn = 0; turn < 10; turn += 1) await nextTurn()
  const wasEnded = socket.readableEnded
  socket.end('221 Bye\r\n')
  await ended
  expect(wasEnded).toBe(false)
})
