/**
 * What the responder finds of itself as this user, with this environment: Node, configuration, state, and the
 * way out. Nothing is changed.
 */
import { accessSync, constants, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { dirname, join } from 'node:path'
import type { Environment } from '../../common/config.ts'
import { type Finding, fault, passed, remark } from '../../common/doctor/finding.ts'
import { errorMessage } from '../../common/errors.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type ResponderConfig, readResponderConfig, responderConfigPath } from '../config.ts'
import { journalPath } from '../journal.ts'
import { stateDirs } from '../memory.ts'
import { reachSubmission } from './reach.ts'

const nodeMajorMin = 18

export async function selfCheck(environment: Environment, runtime: Runtime): Promise<Finding[]> {
  const node = nodeFinding(process.versions.node, environment)
  const path = responderConfigPath(environment)
  let config: ResponderConfig
  try {
    config = readResponderConfig(environment)
  } catch (error) {
    return [node, fault(errorMessage(error), configAdvice(errorMessage(error), path))]
  }
  const addresses = config.addresses.join(', ') || 'any address that the mail was signed for'
  return [
    node,
    passed(`${path} is in order. Answered are tests of ${addresses}.`),
    ...stateFindings(stateDirs(config.stateDir)),
    ...(await reachSubmission(config, runtime)),
  ]
}

function nodeFinding(version: string, { PATH = 'not set' }: Environment): Finding {
  const found = `Node ${version} runs it (${process.execPath}) as ${userName()}; PATH is ${PATH}.`
  return Number.parseInt(version, 10) >= nodeMajorMin
    ? passed(found)
    : fault(found, `Install Node ${nodeMajorMin} or later.`)
}

function userName(): string {
  try {
    return userInfo().username
  } catch {
    return `user ${process.getuid?.()}`
  }
}

function configAdvice(message: string, path: string): string {
  if (message.includes('EACCES'))
    return `It holds no secret, so let everybody read it: chmod a+rx ${dirname(path)}; chmod a+r ${path}`
  if (message.includes('ENOENT')) return 'Write it as the dashboard shows under "How to install it".'
  return 'Correct it. Until then every test mail waits in the queue of your mail server.'
}

/** `directories` in the order in which the responder tries them. */
export function stateFindings(directories: readonly string[]): Finding[] {
  const faults = directories.map(stateFault)
  const used = directories[faults.indexOf(undefined)]
  const [first] = directories
  if (used !== undefined && used === first) return [passed(`It remembers in ${used}.`), ...lastMail(used)]
  const advice = `Make the folder: install -d -m 700 -o ${userName()} ${first}`
  if (used !== undefined)
    return [
      remark(`It remembers in ${used}, as it cannot in ${first}: ${faults[0]}`, advice),
      ...lastMail(used),
    ]
  const reasons = directories.map((directory, index) => `${directory}: ${faults[index]}`).join('; ')
  return [
    fault(`It cannot remember anything, so a mail that comes twice gets two stamps (${reasons}).`, advice),
  ]
}

/** Why nothing can be kept there; undefined if it can. */
function stateFault(directory: string): string | undefined {
  try {
    if (existsSync(directory)) {
      // Only writing shows a full disk.
      const trial = join(directory, `.doctor-${process.pid}`)
      writeFileSync(trial, 'trial', { flag: 'wx', mode: 0o600 })
      rmSync(trial)
    } else {
      // The first test mail makes it.
      let above = dirname(directory)
      while (!existsSync(above)) above = dirname(above)
      accessSync(above, constants.W_OK | constants.X_OK)
    }
    return undefined
  } catch (error) {
    return errorMessage(error)
  }
}

/** The end of the journal says how it went last. */
function lastMail(stateDir: string): Finding[] {
  try {
    const line = readFileSync(journalPath(stateDir), 'utf8').trimEnd().split('\n').at(-1) ?? ''
    const { time, msg, reason, error } = JSON.parse(line) as Record<string, unknown>
    if (msg === 'answered') return [remark(`The last test mail was answered at ${time}.`)]
    if (msg === 'not sent')
      return [remark(`At ${time} an answer could not leave: ${error}`, 'See below whether it can now.')]
    return [
      remark(
        `The last mail with a token, at ${time}, was not answered: ${reason}.`,
        'Save such a mail, and ask: mailscout-responder explain < MAIL',
      ),
    ]
  } catch {
    return [remark('No test mail has come through here yet.')]
  }
}
