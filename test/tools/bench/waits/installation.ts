/** One Mailscout, used only through its command and its API, so that an older release can be timed too. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePort } from '../../../../demo/free-port.ts'
import { openFolder } from '../../../support/damage.ts'

/** `command` is the path of `mailscout`, and `serve` what its users type in `folder` to start it. */
export type Program = { folder: string; command: string; serve: readonly [string, ...string[]] }

const key = 'the-key-of-the-operator-of-this-measurement'

export async function createInstallation(program: Program) {
  const folder = openFolder()
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  const { PATH, HOME } = process.env
  const client = { PATH, MAILSCOUT_URL: url, MAILSCOUT_KEY: key }
  const server = {
    PATH,
    HOME,
    DATA_DIR: join(folder, 'data'),
    HOST: '127.0.0.1',
    PORT: String(port),
    MAILSCOUT_OPERATOR_KEY: key,
    MAILSCOUT_NTP: 'off',
    MAILSCOUT_DNS: '127.0.0.1:1',
    MAILSCOUT_BACKUP_KEEP: '0',
  }
  const runWith =
    (env: NodeJS.ProcessEnv) =>
    async (...words: string[]): Promise<string> =>
      (await promisify(execFile)(program.command, words, { env, maxBuffer: 2 ** 26 })).stdout

  async function start([command, ...words]: Program['serve'], ready: string): Promise<AsyncDisposable> {
    // In a group of its own, because npm does not pass a signal on.
    const child = spawn(command, words, { cwd: program.folder, env: server, detached: true })
    const closed = once(child, 'close')
    let output = ''
    await new Promise<void>((resolve, reject) => {
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (chunk) => {
          output = (output + chunk).slice(-10_000)
          if (output.includes(ready)) resolve()
        })
      void closed.then(() => reject(new Error(`Mailscout has ended:\n${output}`)))
    })
    return {
      async [Symbol.asyncDispose]() {
        process.kill(-Number(child.pid), 'SIGINT')
        await closed
      },
    }
  }

  return {
    folder,
    link: `${url}/#key=${key}`,
    startCoordinator: () => start([program.command, 'coordinator'], 'coordinator ready'),
    serve: () => start(program.serve, 'Mailscout is running'),
    /** A command that uses the API. */
    ask: runWith(client),
    /** A command that uses the data folder. */
    run: runWith(server),
    async request(method: string, path: string, body?: object): Promise<string> {
      const headers = { authorization: `Bearer ${key}`, ...(body && { 'content-type': 'application/json' }) }
      const response = await fetch(url + path, {
        method,
        headers,
        ...(body && { body: JSON.stringify(body) }),
      })
      const text = await response.text()
      if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`)
      return text
    },
    [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }),
  }
}
export type Installation = Awaited<ReturnType<typeof createInstallation>>
