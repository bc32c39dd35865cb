/** The automatic backups. Another coordinator may make them, so their state comes from the database. */

import { Readable } from 'node:stream'
import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { Backups, ByBackupName } from '../../contract/operations/backups.ts'
import { field, Text } from '../../contract/schemas.ts'
import { isRunning, kindOf, type OpenBackup } from '../../core/operations/daily-backups.ts'
import { audit } from '../../manage/actor.ts'
import { found } from '../../manage/errors.ts'
import { readBackups, requestBackup } from '../../store/operations/backups.ts'
import { requireRights } from '../access/auth.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'

const tags = ['backups']
const config = { needs: 'operator' } as const

const read = ({ database, setup }: ApiContext) => readBackups(database.system, setup.makesBackups)

async function show(context: ApiContext): Promise<Static<typeof Backups>> {
  await context.setup.backupMaker?.refresh()
  const backups = await read(context)
  const files = (backups?.files ?? [])
    .toReversed()
    .map(({ made_ms, ...file }) => ({ ...file, made_at: isoTime(made_ms) }))
  return {
    folder: backups?.folder ?? null,
    host: backups?.host ?? null,
    is_on_data_disk: backups?.is_on_data_disk ?? false,
    has_passphrase: backups?.has_passphrase ?? false,
    is_running: backups !== null && isRunning(backups),
    problem: backups?.problem ?? null,
    files: files.flatMap((file) => {
      const kind = kindOf(file.name)
      return kind === 'before_upgrade' ? [] : { ...file, kind }
    }),
    upgrade_files: files.filter(({ name }) => kindOf(name) === 'before_upgrade'),
  }
}

/** With separate disks, this coordinator lacks the file, or has another one of that name. */
async function openListed(context: ApiContext, name: string): Promise<OpenBackup> {
  await context.setup.backupMaker?.refresh()
  const backups = found((await read(context)) ?? undefined, 'backup')
  const listed = backups.files.find((file) => file.name === name)
  const opened = await context.setup.backupMaker?.open(name)
  if (listed === undefined || backups.host === null || opened?.made_ms === listed.made_ms)
    return found(opened, 'backup')
  opened?.close()
  throw new MailscoutError(
    'CONFLICT',
    `This backup is in ${backups.folder} on ${backups.host}, where another coordinator runs: copy it from ` +
      'there, or give all coordinators the same folder on a network share',
  )
}

export function registerBackups(app: ApiServer, context: ApiContext): void {
  app.get(
    '/backups',
    {
      config,
      schema: {
        tags,
        operationId: 'getBackups',
        summary: 'List the automatic backups',
        response: { 200: Backups },
      },
    },
    () => show(context),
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
      if ((await read(context)) === null)
        throw new MailscoutError(
          'CONFLICT',
          'Backups are switched off with MAILSCOUT_BACKUP_KEEP=0: run "mailscout backup FILE" on the host',
        )
      await change(context, { request, reply: reply.code(202) }, async (tx) => {
        await requestBackup(tx.sql)
        await audit(tx, request.identity, 'backup.request', { id: 'extra' }, { name: 'now' })
        return {}
      })
      const shown = await show(context)
      context.setup.backupMaker?.wake()
      return shown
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
      const opened = await openListed(context, name)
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
