/** Some hosting providers block 465 and 587 besides 25, so that no ordinary mail account works. */
import { type Finding, remark } from '../../common/doctor/finding.ts'
import type { CheckOptions } from '../checks/check.ts'
import { tryPort } from './port-25.ts'

type Server = { host: string; port: number }

const usualPorts = [465, 587]
const otherPorts = [2525, 2587, 2465]
const deadlineMs = 5000

const wayOut = 'Give the probe its own inbox, and send through a mail service that offers port 2525.'

const tryPorts = (host: string, ports: readonly number[], options: CheckOptions) =>
  Promise.all(
    ports.map(async (port) => ({ port, state: await tryPort({ host }, port, { ...options, deadlineMs }) })),
  )

async function isCutOffFrom({ host, port }: Server, options: CheckOptions): Promise<boolean> {
  return usualPorts.includes(port) && (await tryPorts(host, [port], options))[0]?.state === 'blocked'
}

/** `hosts` are known to take submissions. No finding unless they show that both ports are blocked. */
export async function examineSubmission(
  hosts: readonly string[],
  ownRelay: Server | undefined,
  options: CheckOptions,
): Promise<Finding[]> {
  if (hosts.length === 0 || (ownRelay !== undefined && !(await isCutOffFrom(ownRelay, options)))) return []
  const tried = await Promise.all(hosts.map((host) => tryPorts(host, usualPorts, options)))
  const states = tried.flat().map(({ state }) => state)
  if (states.includes('open') || !states.includes('blocked')) return []
  const found = 'outgoing ports 25, 465 and 587 are all blocked, so an ordinary mail account cannot work'
  return [remark(found, `${wayOut} Or ask the hosting provider to open them.`)]
}

/** What to do after no connection to this server. Undefined if its other ports show nothing. */
export async function adviceByOtherPorts(
  { host, port }: Server,
  options: CheckOptions,
): Promise<string | undefined> {
  if (port !== 25 && !usualPorts.includes(port)) return undefined
  const usual = usualPorts.filter((other) => other !== port)
  const tried = await tryPorts(host, [...usual, ...otherPorts], options)
  const open = tried.find(({ state }) => state === 'open')
  if (open !== undefined) return `Port ${open.port} answers, so use that.`
  if (tried.some(({ state }) => state !== 'blocked')) return undefined
  return (
    `There is none to ${usual.join(' or ')} either. If the server's name is right, the hosting provider ` +
    `blocks these ports. ${wayOut}`
  )
}
