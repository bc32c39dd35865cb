/**
 * A container's health check: `healthcheck.ts [URL]`. A coordinator or probe must be ready, and a mail server
 * (`smtp://HOST:PORT`) must send its greeting. Otherwise it prints the error, which `docker inspect` shows,
 * and exits with 1.
 */
import { once } from 'node:events'
import { connect } from 'node:net'
import { causeMessage } from '../common/errors.ts'
import { askLocalStatus } from '../probe/local-status.ts'

/** Less than the limit in the Dockerfile, so that the reason is still printed. */
const signal = AbortSignal.timeout(4_000)

const [target = `http://127.0.0.1:${process.env.PORT ?? 8080}/readyz`] = process.argv.slice(2)
const url = new URL(target)
const isProbe = process.argv.length === 2 && Boolean(process.env.MAILSCOUT_COORDINATORS) && !process.env.PORT
try {
  if (isProbe) await askLocalStatus(process.env.DATA_DIR ?? './data', signal)
  else await (url.protocol === 'smtp:' ? greeted(url) : ready(url))
} catch (error) {
  console.error(`${isProbe ? 'probe' : target}: ${causeMessage(error)}`)
  process.exit(1)
}
process.exit(0)

async function ready(url: URL): Promise<void> {
  const answer = await fetch(url, { signal })
  if (!answer.ok) throw new Error(`${answer.status} ${await answer.text()}`)
}

async function greeted({ hostname, port }: URL): Promise<void> {
  const socket = connect({ host: hostname, port: Number(port), signal })
  const [greeting] = await once(socket, 'data', { signal })
  if (!String(greeting).startsWith('220')) throw new Error(`bad greeting: ${String(greeting).slice(0, 100)}`)
  socket.end('QUIT\r\n')
}
