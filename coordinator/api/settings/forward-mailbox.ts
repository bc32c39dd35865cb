/** The forward mailbox. Its settings are saved only after a login has worked. */
import { Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import {
  ForwardMailbox,
  ForwardMailboxRestart,
  ForwardMailboxStatus,
} from '../../contract/settings/forward-mailbox.ts'
import { PlusAddressTest } from '../../contract/settings/plus-address.ts'
import { hasFailed } from '../../core/monitors/forwards/plus-address.ts'
import { forwardMailboxProblem } from '../../core/warnings/kinds/installation/forward-mailbox.ts'
import { tryPlusAddress } from '../../flow/monitors/forwards/plus-address.ts'
import { showMailAccount } from '../../manage/access/account-login.ts'
import { fieldError } from '../../manage/errors.ts'
import { saveForwardMailbox } from '../../manage/settings/forward-mailbox.ts'
import { readImapMailbox, testLogin } from '../../manage/settings/imap-mailbox.ts'
import { lastPlusAddressTest, savePlusAddressTest } from '../../manage/settings/plus-address.ts'
import { forwardAccountOf } from '../../settings/forward-mailbox.ts'
import type { ImapMailbox } from '../../settings/imap-mailbox.ts'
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
      'It logs in first, and saves nothing if that fails. It then sends a message to a plus address, and ' +
      'reports in `plus_address` whether that arrived. Every probe that tests a forward gets this ' +
      'login, so use an account that holds nothing else. Only test messages are deleted.',
    body: ForwardMailbox,
  }
  app.put(path, { config, schema: set }, async (request, reply) => {
    const { restart_monitors: mayRestart = false, require_plus_address, ...typed } = request.body
    const mailbox = readImapMailbox(typed, settings.stored.forward_mailbox)
    await testLogin(context, mailbox)
    const plus_address = await tryPlusAddress(context, mailbox)
    if (require_plus_address && hasFailed(plus_address))
      throw fieldError('address', `failed the test: ${plus_address.detail.replace(/\.$/, '')}`)
    await change(context, { request, reply }, async (tx) => {
      await saveForwardMailbox(tx, request.identity, mailbox, { mayRestart })
      await savePlusAddressTest(tx, mailbox, plus_address)
    })
    await settings.load(database.system)
    return { ...(await showStatus(context)), plus_address }
  })

  const test = {
    tags,
    operationId: 'testForwardMailbox',
    summary: 'Send a message to a plus address of the forward mailbox',
    description: 'Tests the mailbox in use, which may be the account for test messages.',
    response: { 200: PlusAddressTest },
  }
  app.post(`${path}/test`, { config, schema: test }, async () => {
    const mailbox = forwardAccountOf(settings.stored)
    if (mailbox === null)
      throw new MailscoutError('CONFLICT', 'There is no forward mailbox yet: set one first')
    return await testSavedMailbox(context, mailbox)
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

/** Tries a plus address, and keeps the result. */
export async function testSavedMailbox(context: ApiContext, mailbox: ImapMailbox): Promise<PlusAddressTest> {
  const { system } = context.database
  const test = await tryPlusAddress(context, mailbox)
  await system.begin((sql) => savePlusAddressTest({ ...context, sql }, mailbox, test))
  await context.settings.load(system)
  return test
}

async function showStatus({ database: { system }, settings }: ApiContext): Promise<ForwardMailboxStatus> {
  const { forward_mailbox: mailbox } = settings.stored
  const plus_address = lastPlusAddressTest(settings.stored)
  return {
    mailbox: mailbox && showMailAccount(mailbox),
    address: settings.forwardMailbox?.address ?? null,
    monitors: await countForwards(system),
    problem: forwardMailboxProblem(await readProbeFacts(system, false)),
    ...(plus_address && { plus_address }),
  }
}
