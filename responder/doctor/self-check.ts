/**
 * The responder's self-check for the current user and environment: Node, configuration, state and outgoing
 * mail. It changes nothing.
 */
import { accessSync, constants, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Environment } from '../../common/config.ts'
import { type Finding, failed, passed, remark } from '../../common/doctor/finding.ts'
import { errorMessage } from '../../common/errors.ts'
import { userName } from '../../common/host/user.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type ResponderConfig, readResponderConfig, responderConfigPath } from '../config.ts'
import { journalPath } from '../journal.ts'
import { busiestHour, stateDirs } from '../memory.ts'
import { describeTestAddresses } from '../test-addresses.ts'
import { reachSubmission } from './reach.ts'

const nodeMajorMin = 18
const nearLimit = 0.8

export async function selfCheck(environment: Environment, runtime: Runtime): Promise<Finding[]> {
  const node = nodeFinding(process.versions.node, environment)
  const path = responderConfigPath(environment)
  let config: ResponderConfig
  try {
    config = readResponderConfig(environment)
  } catch (error) {
    return [node, failed(errorMessage(error), configAdvice(errorMessage(error), path))]
  }
  const directories = stateDirs(config.stateDir)
  const replies = Math.max(...directories.map((directory) => busiestHour(directory, runtime.wallMs())))
  return [
    node,
    passed(`${path} is valid. The responder replies to tests of ${describeTestAddresses(config)}.`),
    ...stateFindings(directories),
    ...limitFindings(replies, config.repliesPerHour, path),
    ...(await reachSubmission(config, runtime)),
  ]
}

function nodeFinding(version: string, { PATH = 'not set' }: Environment): Finding {
  const found = `Node ${version} runs it (${process.execPath}) as ${userName()}; PATH is ${PATH}.`
  return Number.parseInt(version, 10) >= nodeMajorMin
    ? passed(found)
    : failed(found, `Install Node ${nodeMajorMin} or later.`)
}

/** `replies`: the most that one probe got in a recent hour. */
export function limitFindings(replies: number, limit: number, path: string): Finding[] {
  if (replies < nearLimit * limit) return []
  const advice = `Raise "replies_per_hour" in ${path}, or run install.sh again after adding domains.`
  return replies > limit
    ? [failed(`A probe has reached the limit of ${limit} replies an hour, so tests got no reply.`, advice)]
    : [remark(`A probe got ${replies} replies in one hour, near the limit of ${limit}.`, advice)]
}

function configAdvice(message: string, path: string): string {
  if (message.includes('EACCES'))
    return `It has no secrets, so make it readable: chmod a+rx ${dirname(path)}; chmod a+r ${path}`
  if (message.includes('ENOENT')) return "Create it as shown on the monitor's dashboard page."
  return "Correct it. Until then every test message stays in your mail server's queue."
}

/** `directories` in the order in which the responder tries them. */
export function stateFindings(directories: readonly string[]): Finding[] {
  const errors = directories.map(stateError)
  const used = directories[errors.indexOf(undefined)]
  const [first] = directories
  if (used !== undefined && used === first) return [passed(`State is stored in ${used}.`), ...lastMail(used)]
  const advice = `Create the directory: install -d -m 700 -o ${userName()} ${first}`
  if (used !== undefined)
    return [
      remark(`State is stored in ${used}, because ${first} cannot be used: ${errors[0]}`, advice),
      ...lastMail(used),
    ]
  const reasons = directories.map((directory, index) => `${directory}: ${errors[index]}`).join('; ')
  return [failed(`State cannot be stored, so duplicates get new timestamps (${reasons}).`, advice)]
}

/** Why state cannot be stored in this directory, or undefined if it can. */
function stateError(directory: string): string | undefined {
  try {
    if (existsSync(directory)) {
      // Only a write reveals a full disk.
      const trial = join(directory, `.doctor-${process.pid}`)
      writeFileSync(trial, 'trial', { flag: 'wx', mode: 0o600 })
      rmSync(trial)
    } else {
      // The first test message will create the directory.
      let above = dirname(directory)
      while (!existsSync(above)) above = dirname(above)
      accessSync(above, constants.W_OK | constants.X_OK)
    }
    return undefined
  } catch (error) {
    return errorMessage(error)
  }
}

/** Reports the outcome of the last message, from the journal's last line. */
function lastMail(stateDir: string): Finding[] {
  try {
    const line = readFileSync(journalPath(stateDir), 'utf8').trimEnd().split('\n').at(-1) ?? ''
    const { time, msg, reason, error } = JSON.parse(line) as Record<string, unknown>
    if (msg === 'answered') return [remark(`The last reply to a test message was sent at ${time}.`)]
    if (msg === 'not sent')
      return [remark(`At ${time} a reply could not be sent: ${error}`, 'See the send check below.')]
    return [
      remark(
        `The last message with a token, at ${time}, got no reply: ${reason}.`,
        'Save such a message and run: mailscout-responder explain < MAIL',
      ),
    ]
  } catch {
    return [remark('No test message has arrived here yet.')]
  }
}
