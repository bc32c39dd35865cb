/** The backups that `mailscout serve` makes. */

import { Readable } from 'node:stream'
import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { Backups, ByBackupName } from '../../contract/operations/backups.ts'
import { field, Text } from '../../contract/schemas.ts'
import { type BackupMaker, isExtra } from '../../core/operations/daily-backups.ts'
import { audit } from '../../manage/actor.ts'
import { found } from '../../manage/errors.ts'
import { requireRights } from '../access/auth.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'

const tags = ['backups']
const config = { needs: 'operator' } as const

async function show(maker: BackupMaker | undefined): Promise<Static<typeof Backups>> {
  // Read before the folder, so that a backup which has ended is always in the list.
  const is_running = maker?.isRunning ?? false
  const files = (await maker?.backups()) ?? []
  return {
    folder: maker?.status.folder ?? null,
    is_on_data_disk: maker?.status.is_on_data_disk ?? false,
    has_passphrase: maker?.hasPassphrase ?? false,
    is_running,
    problem: maker?.status.problem ?? null,
    files: files.toReversed().map(({ made_ms, ...file }) => ({
      ...file,
      kind: isExtra(file) ? 'extra' : 'daily',
      made_at: isoTime(made_ms),
    })),
  }
}

export function registerBackups(app: ApiServer, context: ApiContext): void {
  app.get(
    '/backups',
    {
      config,
      schema: {
        tags,
        operationId: 'getBackups',
        summary: 'List the backups of `mailscout serve`',
        response: { 200: Backups },
      },
    },
    () => show(context.setup.backupMaker),
  )
  app.post(
    '/backups',
    {
      config,
      schema: {
        tags,
        operationId: 'createBackup',
        summary: 'Make a backup now',
        description: 'It is made in the background, and is complete when `is_running` is false again.',
        response: { 202: Backups },
      },
    },
    async (request, reply) => {
      const maker = context.setup.backupMaker
      if (maker === undefined)
        throw new MailscoutError(
          'CONFLICT',
          'This coordinator makes no backups: run "mailscout backup FILE" on its host',
        )
      let isRepeated = true
      await change(context, { request, reply: reply.code(202) }, async (tx) => {
        isRepeated = false
        await audit(tx, request.identity, 'backup.request', { id: 'extra' }, { name: 'now' })
        return {}
      })
      if (!isRepeated) maker.request()
      return await show(maker)
    },
  )
  registerDownload(app, context)
}

function registerDownload(app: ApiServer, context: ApiContext): void {
  // Typed as unknown, because the route sends a stream.
  const file = Type.Unsafe<unknown>(field(Text, 'The encrypted file', 'age-encryption.org/v1'))
  app.get(
    '/backups/:name',
    {
      config,
      // It would be logged as a download.
      exposeHeadRoute: false,
      schema: {
        tags,
        operationId: 'downloadBackup',
        summary: 'Download an encrypted backup',
        description:
          'A backup has the root key, so read-only keys are refused, and each download is audited.',
        params: ByBackupName,
        produces: ['application/octet-stream'],
        response: { 200: file },
      },
    },
    async ({ identity, params: { name } }, reply) => {
      // The operator's read-only staff may use every other GET.
      requireRights(identity, 'operator', false)
      const opened = found(await context.setup.backupMaker?.open(name), 'backup')
      try {
        if (!opened.is_encrypted)
          throw new MailscoutError(
            'CONFLICT',
            'This backup is not encrypted: set MAILSCOUT_BACKUP_PASSPHRASE on the host, restart Mailscout, ' +
              'and make a new one',
          )
        await context.database.system.begin((sql) =>
          audit(
            { ...context, sql },
            identity,
            'backup.download',
            { id: name },
            { name, bytes: opened.bytes },
          ),
        )
      } catch (error) {
        opened.close()
        throw error
      }
      return reply
        .type('application/octet-stream')
        .header('content-length', opened.bytes)
        .header('content-disposition', `attachment; filename="${name}"`)
        .header('cache-control', 'no-store')
        .send(Readable.from(opened.chunks, { objectMode: false }).once('close', opened.close))
    },
  )
}
