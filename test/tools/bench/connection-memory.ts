/**
 * `probe-connection-memory`: the coordinator's resident memory per connected probe without monitors, compared
 * with a bare `ws` server. The first connections are a warm-up and are not counted.
 */
import { once } from 'node:events'
import { WebSocket } from 'ws'
import { startCoordinator, startMeasured, type Usage } from './coordinator.ts'
import { median, type Row } from './report.ts'
import { type Enrolled, enrolProbes, SimulatedProbe } from './simulated-probe.ts'
import { sized } from './size.ts'

const warmUps = sized(2000, 10)
const counted = sized(8000, 10)
const atOnce = 10
/** Both figures vary by 10% between runs. */
const runs = sized(5, 1)

async function kibEach(
  name: string,
  usage: () => Promise<Usage>,
  open: () => Promise<unknown>,
): Promise<number> {
  const after = async (count: number) => {
    for (let n = 0; n < count; n += atOnce) await Promise.all(Array.from({ length: atOnce }, open))
    await usage()
    return await usage()
  }
  const few = await after(warmUps)
  const many = await after(counted)
  const each = (what: 'rss' | 'heap') => (many[what] - few[what]) / counted / 1024
  console.error(`probe-connection-memory: ${each('heap').toFixed(1)} KiB of it are JavaScript in ${name}`)
  return each('rss')
}

async function measure() {
  const bare = await startMeasured('test/tools/bench/inside/bare-ws.ts', 'ready')
  const floor = await kibEach('ws', bare.usage, async () => {
    const socket = new WebSocket(`ws://127.0.0.1:${bare.port}`)
    await once(socket, 'open')
    socket.send('hello')
    await once(socket, 'message')
  }).finally(bare.stop)
  const { admin, port, usage, stop } = await startCoordinator()
  const probes = await admin.begin((sql) => enrolProbes(sql, warmUps + counted))
  const open = () => new SimulatedProbe(probes.pop() as Enrolled, port).connected
  const ours = await kibEach('the coordinator', usage, open).finally(stop)
  return { ours, floor }
}

export async function benchConnectionMemory(): Promise<Row> {
  const pairs = []
  for (let run = 0; run < runs; run++) pairs.push(await measure())
  console.error(
    'probe-connection-memory:',
    pairs.map(({ ours, floor }) => (ours / floor).toFixed(2)).join(', '),
  )
  const ours = median(pairs.map((pair) => pair.ours))
  const floor = median(pairs.map((pair) => pair.floor))
  const ratio = ours / floor
  return {
    row: 'probe-connection-memory',
    ours,
    floor,
    ratio,
    goal: 'at most 1.5 times',
    met: ratio <= 1.5,
    unit: 'KiB',
    runs,
  }
}
