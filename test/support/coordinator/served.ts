/** `mailscout serve` as a real process that uses only loopback. */
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePort } from '../../../demo/free-port.ts'
import type { Answer } from './api.ts'
import { untilRunning } from './running.ts'

const checkout = join(import.meta.dirname, '../../../bin/cli.ts')

export type Served = Awaited<ReturnType<typeof startServe>>

/** A command that runs the rest of its arguments. It gets `descriptor` as number 3. */
type Wrapper = { command: string[]; descriptor?: number }

/** `settings` must name a DATA_DIR. */
export async function startServe(settings: Record<string, string>, program = checkout, wrapper?: Wrapper) {
  const port = settings.PORT ?? String(await freePort())
  const env = {
    PATH: process.env.PATH,
    NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
    PORT: port,
    HOST: '127.0.0.1',
    MAILSCOUT_NTP: 'off',
    MAILSCOUT_DNS: '127.0.0.1:1',
    ...settings,
  }
  const [command = '', ...args] = [...(wrapper?.command ?? []), process.execPath, program, 'serve']
  const child = spawn(command, args, {
    env,
    stdio: ['pipe', 'pipe', 'pipe', wrapper?.descriptor ?? 'ignore'],
  })
  const exited = once(child, 'exit')
  const output = await untilRunning(child as ChildProcessWithoutNullStreams)
  const url = `http://127.0.0.1:${port}`
  let cookie = ''
  const ask = async (method: string, path: string, body?: unknown): Promise<Answer> => {
    const response = await fetch(url + path, {
      method,
      headers: { cookie, origin: url, ...(body !== undefined && { 'content-type': 'application/json' }) },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    })
    cookie = response.headers.getSetCookie()[0]?.split(';')[0] ?? cookie
    const headers = Object.fromEntries(response.headers)
    return { status: response.status, body: await response.json().catch(() => null), headers }
  }
  return {
    url,
    pid: child.pid ?? 0,
    output,
    exited,
    /** Makes requests as the browser that signed in last. */
    ask,
    /** Signs in with the link in `text`. */
    signIn: (text = output()) => ask('POST', '/session', { link: /#link=(\S+)/.exec(text)?.[1] ?? 'none' }),
    /** What another `mailscout` command prints for this installation. */
    command: async (...text: string[]) =>
      (await promisify(execFile)(process.execPath, [program, ...text], { env })).stdout,
    async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
      child.kill(signal)
      return (await exited)[0]
    },
  }
}
