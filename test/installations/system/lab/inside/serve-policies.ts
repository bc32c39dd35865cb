/**
 * Serves MTA-STS policies on port 443: for each host name, the file of that name in a folder.
 *
 *   serve-policies.ts FOLDER HOST=CERTIFICATE-FILE …
 */
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { join } from 'node:path'

const [folder = '', ...hosts] = process.argv.slice(2)

const server = createServer((request, response) => {
  if (request.url !== '/.well-known/mta-sts.txt') return void response.writeHead(404).end()
  const policy = readFileSync(join(folder, request.headers.host ?? ''))
  response.writeHead(200, { 'content-type': 'text/plain' }).end(policy)
})
for (const [host = '', file = ''] of hosts.map((pair) => pair.split('=')))
  server.addContext(host, { key: readFileSync(file), cert: readFileSync(file) })
server.listen(443, () => console.log('serving policies'))
