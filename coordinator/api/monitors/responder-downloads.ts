/** The downloads for mail servers. They need no key: nothing in them is secret or belongs to a customer. */
import { MailscoutError } from '../../../common/errors.ts'
import { field, Text } from '../../contract/schemas.ts'
import { readDownload } from '../../flow/operations/downloads.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import {
  downloadPath,
  eventSinkName,
  eventSinkScriptName,
  programName,
  scriptBeside,
  scriptName,
  shProgramName,
  shProgramPath,
} from './responder-files.ts'

export function registerResponderFiles(app: ApiServer, context: Pick<ApiContext, 'responderPath'>): void {
  const program = { id: 'Responder', name: programName, path: context.responderPath, what: 'the responder' }
  const forSh = {
    id: 'ShellResponder',
    name: shProgramName,
    path: shProgramPath,
    what: 'the shell version of the responder',
  }
  const script = {
    id: 'ResponderInstaller',
    name: scriptName,
    path: scriptBeside(program.path),
    what: 'the script that installs the responder',
  }
  const eventSink = [
    { id: 'EventSink', name: eventSinkName, what: 'the event sink for Exchange 2000 and 2003' },
    { id: 'EventSinkInstaller', name: eventSinkScriptName, what: 'the script that installs the event sink' },
  ].map((file) => ({ ...file, path: downloadPath(file.name) }))
  for (const { id, name, path, what } of [program, forSh, script, ...eventSink]) {
    const schema = (operationId: string, summary: string, description: string, example: string) => ({
      tags: ['responder'],
      operationId,
      summary,
      produces: ['text/plain'],
      response: { 200: field(Text, description, example) },
    })

    app.get(
      `/responder/${name}`,
      { schema: schema(`download${id}`, `Download ${what}`, 'The file', '#!/bin/sh') },
      async (_request, reply) => {
        const { content, sha256 } = await built(path)
        return reply
          .type('text/plain; charset=utf-8')
          .headers({ 'cache-control': 'no-cache', 'repr-digest': `sha-256=:${sha256.toString('base64')}:` })
          .send(content.toString())
      },
    )

    app.get(
      `/responder/${name}.sha256`,
      {
        schema: schema(
          `get${id}Checksum`,
          `Get the SHA-256 of ${what}`,
          'Input for `sha256sum -c`',
          sumLine('0a1b…', name),
        ),
      },
      async (_request, reply) => {
        const { sha256 } = await built(path)
        return reply
          .type('text/plain; charset=utf-8')
          .header('cache-control', 'no-cache')
          .send(sumLine(sha256.toString('hex'), name))
      },
    )
  }
}

const sumLine = (sha256: string, name: string): string => `${sha256}  ${name}\n`

async function built(path: string) {
  const download = await readDownload(path)
  if (download !== undefined) return download
  // Anybody may ask for a download, so the command goes only to the log.
  throw new MailscoutError(
    'NOT_READY',
    'The responder is not built: whoever runs this service can fix that',
    {
      cause: new Error('run "npm run build" where the coordinator is installed'),
    },
  )
}
