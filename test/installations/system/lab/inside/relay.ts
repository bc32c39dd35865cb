/**
 * Carries connections between a Unix socket, which every network namespace can reach, and a TCP port of this
 * namespace. Arguments: where it listens and where it connects to, each a path, a port or HOST:PORT; and for
 * how many ms it lets each connection wait.
 */
import { connect, createServer } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'

const [from, to, holdMs] = process.argv.slice(2) as [string, string, string | undefined]
const endOf = (text: string) => {
  if (text.startsWith('/')) return { path: text }
  const [port, host] = text.split(':').reverse()
  return { port: Number(port), ...(host === undefined ? {} : { host }) }
}

createServer(async (near) => {
  near.on('error', () => near.destroy())
  if (holdMs !== undefined) await pause(Number(holdMs))
  if (near.destroyed) return
  const far = connect(endOf(to))
  near.pipe(far).pipe(near)
  near.on('error', () => far.destroy())
  far.on('error', () => near.destroy())
  // If one side closes while the other still sends, the other would otherwise wait for ever.
  near.on('close', () => far.destroySoon())
  far.on('close', () => near.destroySoon())
}).listen(endOf(from), () => console.log(`relaying to ${to}`))
