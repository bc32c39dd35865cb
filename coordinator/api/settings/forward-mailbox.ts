/** The forward mailbox. Its settings are saved only after a login has worked. */
import { Type } from 'typebox'
import {
  ForwardMailbox,
  ForwardMailboxRestart,
  ForwardMailboxStatus,
} from '../../contract/settings/forward-mailbox.ts'
import { forwardMailboxProblem } from '../../core/warnings/kinds/installation/forward-mailbox.ts'
import { showMailAccount } from '../../manage/access/account-login.ts'
import { saveForwardMailbox } from '../../manage/settings/forward-mailbox.ts'
import { readImapMailbox, testLogin } from '../../manage/settings/imap-mailbox.ts'
import { readProbeFacts } from '../../store/fleet/probe-facts.ts'
import { countForwards } from '../../store/monitors/forwards.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'

const path = '/settings/forward-mailbox'

export function registerForwardMailbox(app: ApiServer, context: ApiContext): void {
  const { database, settings } = context
  const config = { needs: 'operator' } as const
  const tags = ['settings']
  const response = { 200: ForwardMailboxStatus }

  const show = { tags, response, operationId: 'getForwardMailbox', summary: 'Show the forward mailbox' }
  app.get(path, { config, schema: show }, () => showStatus(context))

  const set = {
    tags,
    response,
    operationId: 'setForwardMailbox',
    summary: 'Set the mailbox for forwarded test messages',
    description:
      'It logs in first, and saves nothing if that fails. Every probe that tests a forward gets this ' +
      'login, so use an account that holds nothing else. Only test messages are deleted.',
    body: ForwardMailbox,
  }
  app.put(path, { config, schema: set }, async (request, reply) => {
    const { restart_monitors: mayRestart = false, ...typed } = request.body
    const mailbox = readImapMailbox(typed, settings.stored.forward_mailbox)
    await testLogin(context, mailbox)
    await change(context, { request, reply }, (tx) =>
      saveForwardMailbox(tx, request.identity, mailbox, { mayRestart }),
    )
    await settings.load(database.system)
    return showStatus(context)
  })

  const remove = {
    tags,
    operationId: 'deleteForwardMailbox',
    summary: 'Remove the forward mailbox',
    querystring: ForwardMailboxRestart,
    response: { 204: Type.Null() },
  }
  app.delete(path, { config, schema: remove }, async (request, reply) => {
    const { restart_monitors: mayRestart = false } = request.query
    await change(context, { request, reply }, (tx) =>
      saveForwardMailbox(tx, request.identity, null, { mayRestart }),
    )
    await settings.load(database.system)
    return reply.code(204).send(null)
  })
}

async function showStatus({ database: { system }, settings }: ApiContext): Promise<ForwardMailboxStatus> {
  const { forward_mailbox: mailbox } = settings.stored
  return {
    mailbox: mailbox && showMailAccount(mailbox),
    address: settings.forwardMailbox?.address ?? null,
    monitors: await countForwards(system),
    problem: forwardMailboxProblem(await readProbeFacts(system, false)),
  }
}
