/**
 * Records each request as a line of JSON, and answers 204.
 * Arguments: port, file of the record, file with key and certificate.
 */
import { appendFileSync, readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { text } from 'node:stream/consumers'

const [port, recordFile, certificateFile] = process.argv.slice(2) as [string, string, string]
const pem = readFileSync(certificateFile)

createServer({ key: pem, cert: pem }, async (request, response) => {
  const body = await text(request)
  appendFileSync(recordFile, `${JSON.stringify({ path: request.url, body })}\n`)
  response.writeHead(204).end()
}).listen(Number(port), () => console.log(`recording on port ${port}`))
