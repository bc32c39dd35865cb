/** The report mailbox. Its settings are saved only after a login has worked. */
import { Type } from 'typebox'
import { isoTime } from '../../../../common/durations.ts'
import { MailscoutError } from '../../../../common/errors.ts'
import { change } from '../../../api/change.ts'
import type { ApiContext, ApiServer } from '../../../api/context.ts'
import { pageOf, pagingOf } from '../../../api/cursor.ts'
import { isoOrNull } from '../../../api/views.ts'
import { ListQuery, listOf, query } from '../../../contract/schemas.ts'
import { showMailAccount } from '../../../manage/access/account-login.ts'
import { readImapMailbox, testLogin } from '../../../manage/settings/imap-mailbox.ts'
import { ReportMailbox, ReportMailboxStatus, SkippedMessage } from '../contract/mailbox.ts'
import { saveReportMailbox } from '../manage/mailbox.ts'
import { expediteReading, listSkipped, readMailboxState } from '../store/mailbox.ts'

const path = '/settings/report-mailbox'

export function registerReportMailbox(app: ApiServer, context: ApiContext): void {
  const { database, settings } = context
  const config = { needs: 'operator' } as const
  const tags = ['settings']
  const response = { 200: ReportMailboxStatus }

  const show = { tags, response, operationId: 'getReportMailbox', summary: 'Show the report mailbox' }
  app.get(path, { config, schema: show }, () => showStatus(context))

  const set = {
    tags,
    response,
    operationId: 'setReportMailbox',
    summary: 'Set the mailbox for DMARC and TLS reports',
    description:
      'It logs in first, and saves nothing if that fails. The folder is read from its first message, and ' +
      'then every five minutes. No message is deleted, moved or marked.',
    body: ReportMailbox,
  }
  app.put(path, { config, schema: set }, async (request, reply) => {
    const mailbox = readImapMailbox(request.body, settings.reportMailbox)
    await testLogin(context, mailbox)
    await change(context, { request, reply }, (tx) => saveReportMailbox(tx, request.identity, mailbox))
    await settings.load(database.system)
    return showStatus(context)
  })

  const remove = {
    tags,
    operationId: 'deleteReportMailbox',
    summary: 'Stop reading the report mailbox',
    description: 'The stored reports stay.',
    response: { 204: Type.Null() },
  }
  app.delete(path, { config, schema: remove }, async (request, reply) => {
    await change(context, { request, reply }, (tx) => saveReportMailbox(tx, request.identity, null))
    await settings.load(database.system)
    return reply.code(204).send(null)
  })

  const now = { tags, response, operationId: 'readReportMailbox', summary: 'Read the report mailbox now' }
  app.post(`${path}/read`, { config, schema: { ...now, body: query({}) } }, async () => {
    if (settings.reportMailbox === null)
      throw new MailscoutError('CONFLICT', 'There is no report mailbox yet')
    await expediteReading(database.system)
    return showStatus(context)
  })

  const skipped = {
    tags,
    operationId: 'listSkippedMessages',
    summary: "List the report mailbox's unusable messages",
    querystring: ListQuery,
    response: { 200: listOf(SkippedMessage) },
  }
  app.get(`${path}/skipped`, { config, schema: skipped }, async (request) => {
    const paging = pagingOf(request.query)
    const rows = await listSkipped(database.system, paging)
    return pageOf(rows, paging.limit, ({ sender, received_ms, retry_ms, ...row }) => ({
      ...row,
      from: sender,
      received_at: isoTime(received_ms),
      retry_at: isoOrNull(retry_ms),
    }))
  })
}

async function showStatus({ database, settings }: ApiContext): Promise<ReportMailboxStatus> {
  const [state, nowMs] = await Promise.all([readMailboxState(database.system), database.nowMs()])
  const mailbox = settings.reportMailbox
  if (mailbox === null || state === undefined) return { mailbox: null, reading: null }
  const { messages, messages_read, reports, duplicates, skipped, problem } = state
  const busy = state.reader !== null || state.due_at <= nowMs
  const read_at = isoOrNull(state.read_at)
  return {
    mailbox: showMailAccount(mailbox),
    reading: { busy, messages, messages_read, reports, duplicates, skipped, read_at, problem },
  }
}
