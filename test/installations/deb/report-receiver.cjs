// Stands in for the coordinator on a test machine, and keeps the last server report. For Debian's own Node.
const { writeFileSync } = require('node:fs')
const { createServer } = require('node:http')
const { text } = require('node:stream/consumers')

createServer(async (request, response) => {
  writeFileSync('/run/report.json', await text(request))
  response.writeHead(204).end()
}).listen(8080, '127.0.0.1')
