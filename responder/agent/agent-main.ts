/** Creates an agent for each mailbox in agent.json, and runs them concurrently until SIGTERM. */
import { setMaxListeners } from 'node:events'
import { dirname, join } from 'node:path'
import { errorMessage } from '../../common/errors.ts'
import { responderConfigPath } from '../config.ts'
import { createAnsweredTests } from '../memory.ts'
import { openService, type Service, type ServiceOptions } from '../service.ts'
import { type Account, loadAccounts } from './accounts.ts'
import { Agent } from './agent.ts'
import { GraphMailbox } from './graph.ts'
import { ImapMailbox } from './imap.ts'
import { requestMsMax } from './mailbox.ts'

type Options = { file: string | undefined; once: boolean }

/** Parses the command-line arguments after `agent`. */
export function readAgentOptions(args: readonly string[]): Options | { error: string } {
  const [file, ...rest] = args.filter((word) => word !== '--once')
  return rest.length > 0 || file?.startsWith('-')
    ? { error: 'agent takes one FILE at most, and --once' }
    : { file, once: args.includes('--once') }
}

/** Throws CONFIG_INVALID. With `once`, also throws if a message could not be processed. */
export async function runAgents({ file, once }: Options, surroundings: ServiceOptions): Promise<void> {
  const accounts = loadAccounts(
    file ?? join(dirname(responderConfigPath(surroundings.environment)), 'agent.json'),
  )
  const service = openService(surroundings)
  setMaxListeners(accounts.length, service.stopping)
  const errors: string[] = []
  await Promise.all(
    accounts.map(async (account) => {
      const { agent, mailbox, journal } = agentOf(account, service)
      try {
        if (!once) await agent.run(account.pollMs, service.stopping)
        else if ((await agent.poll()) === 0) journal({ msg: 'the mailbox can be read' })
        else errors.push(`${account.address}: a message could not be processed; see the lines above`)
      } catch (error) {
        errors.push(`${account.address}: ${errorMessage(error)}`)
      }
      mailbox.close()
    }),
  )
  if (errors.length > 0) throw new Error(errors.join('\n'))
}

export function agentOf(account: Account, { parts, stateDir }: Omit<Service, 'stopping'>) {
  const { address } = account
  const mailbox =
    account.kind === 'graph'
      ? new GraphMailbox(account, parts.runtime)
      : new ImapMailbox(account, parts.runtime, stateDir)
  const journal = (entry: object) => parts.journal({ mailbox: address, ...entry })
  const agent = new Agent({
    ...parts,
    address,
    mailbox,
    journal,
    answered: createAnsweredTests(stateDir),
    submit: mailbox.submit ?? parts.submit,
    submitMsMax: requestMsMax,
  })
  return { agent, mailbox, journal }
}
