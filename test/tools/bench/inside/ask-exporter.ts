/**
 * Makes this host's Prometheus blackbox exporter probe a service, and prints the checks per second.
 * Arguments: the exporter's probe URL, and the round as JSON.
 */
import { Agent, get } from 'node:http'
import { measureRound, type Round } from './rounds.ts'

const [url = '', round = ''] = process.argv.slice(2)
const order = JSON.parse(round) as Round
const agent = new Agent({ keepAlive: true, maxSockets: order.concurrency })

const ask = () =>
  new Promise<void>((resolve, reject) => {
    get(url, { agent }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString()
        if (/^probe_success 1$/m.test(text)) resolve()
        else reject(new Error(`the exporter says: ${text.slice(0, 2000)}`))
      })
    }).on('error', reject)
  })

console.log(JSON.stringify(await measureRound(order, ask)))
