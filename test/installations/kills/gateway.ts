/**
 * An SMS gateway that sends nothing and records each request. Occasionally it fails, or accepts a request
 * without responding.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { Random } from '../../sim/random.ts'
import type { Sms } from './history.ts'

export type Gateway = { url: string; record: Sms[]; close(): Promise<void> }

/** Without `random`, it accepts everything. */
export async function startGateway(random: Random | null, host: string): Promise<Gateway> {
  const record: Sms[] = []
  const server = createServer((request, response) => {
    const query = new URL(request.url ?? '/', 'http://gateway').searchParams
    const behaviour = random?.pick(behaviours) ?? 'accept'
    record.push({
      atMs: Date.now(),
      pageId: query.get('page') ?? '',
      to: query.get('to') ?? '',
      text: query.get('text') ?? '',
      behaviour,
      sent: behaviour !== 'refuse',
    })
    if (behaviour === 'accept') response.writeHead(202).end('0: Accepted for delivery\n')
    if (behaviour === 'refuse') response.writeHead(403).end('out of order\n')
  })
  server.listen(0, host)
  await once(server, 'listening')
  const { port } = server.address() as { port: number }
  return {
    url: `http://${host}:${port}/send?to={to}&page={reference}&text={text}`,
    record,
    async close() {
      server.closeAllConnections()
      server.close()
      await once(server, 'close')
    },
  }
}

const behaviours: readonly Sms['behaviour'][] = [
  ...Array<'accept'>(18).fill('accept'),
  'accept-then-hang',
  'refuse',
]
