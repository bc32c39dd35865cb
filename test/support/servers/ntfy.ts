/** A real ntfy server on loopback, if ntfy is installed. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { freePort } from '../../../demo/free-port.ts'

export const ntfyPath: string | undefined = (process.env.PATH ?? '')
  .split(delimiter)
  .map((folder) => join(folder, 'ntfy'))
  .find((path) => existsSync(path))

export const noNtfy = 'ntfy is not on the PATH (conda-forge has it)'

export type Push = {
  event: string
  title: string
  message: string
  priority: number
  click?: string
  sequence_id?: string
}

export async function startNtfy(path: string, options: readonly string[] = []) {
  const address = `127.0.0.1:${await freePort()}`
  // An empty configuration, so that the machine's own cannot forward messages to ntfy.sh.
  const server = spawn(path, ['serve', '--config', '/dev/null', '--listen-http', address, ...options], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: {},
  })
  const ended = once(server, 'exit')
  const log: string[] = []
  await new Promise<void>((resolve, reject) => {
    createInterface(server.stderr).on('line', (line) =>
      /Listening on/.test(line) ? resolve() : log.push(line),
    )
    void ended.then(() => reject(new Error(`ntfy did not start: ${log.join('\n')}`)))
  })
  const urlOf = (topic: string) => `http://${address}/${topic}`
  return {
    urlOf,
    /** The messages that have been delivered, and with `scheduled` also those that wait. */
    async polled(topic: string, { scheduled = false } = {}): Promise<Push[]> {
      const text = await (await fetch(`${urlOf(topic)}/json?poll=1&scheduled=${scheduled}`)).text()
      const pushes = text.split('\n').flatMap((line) => (line === '' ? [] : (JSON.parse(line) as Push)))
      return pushes.filter(({ event }) => event === 'message')
    },
    /** Subscribes as the app does, and returns the first past or future message with a matching title. */
    async pushed(topic: string, title: RegExp): Promise<Push> {
      const { body } = await fetch(`${urlOf(topic)}/json?since=all`, { signal: AbortSignal.timeout(90_000) })
      let rest = ''
      for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
        const lines = (rest + text).split('\n')
        rest = lines.pop() ?? ''
        const pushes = lines.map((line) => JSON.parse(line) as Push)
        const found = pushes.find((push) => push.event === 'message' && title.test(push.title))
        if (found !== undefined) return found
      }
      throw new Error(`ntfy ended before a message like ${title}`)
    },
    async stop() {
      server.kill()
      await ended
    },
  }
}
