/**
 * A tab of Chromium over the bare DevTools protocol. Playwright has the tab record every response, which would
 * look like a leak.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type { Readable, Writable } from 'node:stream'
import type { Lab } from '../../../installations/system/lab/lab.ts'
import type { Host } from '../../../installations/system/lab/network.ts'
import { chromiumArgs, chromiumPath, noChromium } from '../../../support/browser/chromium.ts'

type Message = {
  id?: number
  result?: unknown
  error?: { message: string }
  method?: string
  params?: unknown
}

export async function openBareTab(lab: Lab, { name, namespace }: Host) {
  if (chromiumPath === undefined) throw new Error(noChromium)
  const profile = `--user-data-dir=${join(lab.directory, `chromium-${name}`)}`
  const command = [chromiumPath, ...chromiumArgs, profile, '--headless', '--remote-debugging-pipe']
  const browser = spawn('ip', ['netns', 'exec', namespace, ...command], {
    stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
  })
  const ended = once(browser, 'exit')
  const [requests, responses] = browser.stdio.slice(3) as [Writable, Readable]

  const waiting = new Map<number, (message: Message) => void>()
  const errors: unknown[] = []
  let unfinished = ''
  responses.setEncoding('utf8').on('data', (text: string) => {
    const texts = (unfinished + text).split('\0')
    unfinished = texts.pop() ?? ''
    for (const message of texts.map((one): Message => JSON.parse(one))) {
      if (message.method === 'Runtime.exceptionThrown') errors.push(message.params)
      if (message.id !== undefined) waiting.get(message.id)?.(message)
    }
  })

  let lastId = 0
  async function call<T>(method: string, params: object, sessionId?: string): Promise<T> {
    const id = ++lastId
    const answered = new Promise<Message>((resolve) => waiting.set(id, resolve))
    requests.write(`${JSON.stringify({ id, method, params, sessionId })}\0`)
    const { result, error } = await Promise.race([
      answered,
      ended.then((): Message => ({ error: { message: 'Chromium has ended' } })),
    ])
    waiting.delete(id)
    if (error) throw new Error(`${method}: ${error.message}`)
    return result as T
  }

  const blank = { url: 'about:blank', newWindow: true, width: 1280, height: 720 }
  const { targetId } = await call<{ targetId: string }>('Target.createTarget', blank)
  const { sessionId } = await call<{ sessionId: string }>('Target.attachToTarget', {
    targetId,
    flatten: true,
  })
  const send = <T>(method: string, params = {}) => call<T>(method, params, sessionId)
  await send('Runtime.enable')
  return {
    /** The uncaught exceptions so far. */
    errors,
    send,
    async evaluate(expression: string): Promise<unknown> {
      const params = { expression, awaitPromise: true, returnByValue: true }
      return (await send<{ result: { value: unknown } }>('Runtime.evaluate', params)).result.value
    },
    async close(): Promise<void> {
      browser.kill()
      await ended
    },
  }
}
