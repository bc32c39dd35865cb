/** Loaded into a measured process: answers with its memory, once all garbage is given back. */
import { createServer } from 'node:http'

createServer((_, response) => {
  gc?.({ type: 'major', flavor: 'last-resort' })
  const { rss, heapUsed } = process.memoryUsage()
  response.end(JSON.stringify({ pid: process.pid, rss, heap: heapUsed }))
}).listen(Number(process.env.USAGE_PORT), '127.0.0.1')
