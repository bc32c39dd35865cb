/**
 * Preloaded into a measured process. Serves its memory use after garbage collection, and at /stall the
 * longest event loop stall since the previous /stall request.
 */
import { createServer } from 'node:http'
import { monitorEventLoopDelay } from 'node:perf_hooks'

const delays = monitorEventLoopDelay({ resolution: 10 })

createServer(({ url }, response) => {
  if (url === '/stall') {
    response.end(String(delays.max / 1e6))
    delays.reset()
    delays.enable()
    return
  }
  gc?.({ type: 'major', flavor: 'last-resort' })
  const { rss, heapUsed } = process.memoryUsage()
  response.end(JSON.stringify({ pid: process.pid, rss, heap: heapUsed }))
}).listen(Number(process.env.USAGE_PORT), '127.0.0.1')
