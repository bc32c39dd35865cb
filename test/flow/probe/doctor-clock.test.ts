import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { systemRuntime } from '../../../common/runtime.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { examineLinkAndClock } from '../../../probe/doctor/link.ts'

test.each([
  [0, 'ok'],
  [30_000, 'fault'],
  [-30_000, 'fault'],
])('over a link that takes five seconds, a clock that is %i ms behind is %s', async (behindMs, kind) => {
  let nowMs = Date.UTC(2030, 0)
  const server = createServer((_, response) => {
    response.writeHead(200, { date: new Date(nowMs + behindMs).toUTCString() }).end()
    nowMs += 5000
  })
  new WebSocketServer({ server })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const config = readProbeConfig({
    MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`,
    MAILSCOUT_NTP: 'off',
  })
  const { clock } = await examineLinkAndClock(config, { ...systemRuntime, wallMs: () => nowMs })
  expect(clock.kind).toBe(kind)
})
