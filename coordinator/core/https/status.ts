/** The state of Mailscout's own HTTPS, and its words for the fault, readiness, the log and the commands. */
import { calendarDay, formatDuration, utcMinute } from '../../../common/durations.ts'
import type { HttpsProblem } from './problem.ts'
import type { Validity } from './schedule.ts'

export type HttpsStatus = {
  name: string
  certificate: Validity | null
  /** The HTTPS port is open. */
  is_listening: boolean
  problem: HttpsProblem | null
  /** Null: no attempt is planned, or one is under way. */
  next_ms: number | null
}

export const isServing = ({ certificate, is_listening }: HttpsStatus, nowMs: number): boolean =>
  is_listening && certificate !== null && nowMs < certificate.until_ms

/** `cause` has no period. `brief` is short and has no name, for an SMS. */
type Words = { cause: string; brief: string; remedy: string }

export function problemWords(name: string, problem: HttpsProblem): Words {
  const same = (brief: string, remedy: string) => ({ cause: brief, brief, remedy })
  const pointIt = (own: string[]) =>
    `Point the A and AAAA records of ${name} only at this host` +
    (own.length > 0 ? ` (${own.join(', ')}).` : '.')
  switch (problem.code) {
    case 'port_taken':
      return same(
        `Another program uses port ${problem.port}`,
        `Stop it: "sudo ss -ltnp sport = :${problem.port}" names it. If it is a web server that you need, ` +
          'make it the reverse proxy, and remove MAILSCOUT_HOST_NAME.',
      )
    case 'port_forbidden':
      return same(
        `Mailscout may not open port ${problem.port}`,
        'Run it as the systemd service, which has CAP_NET_BIND_SERVICE. Or forward ports 80 and 443 to ' +
          'higher ones, and set those in MAILSCOUT_HTTPS_PORTS.',
      )
    case 'no_record':
      return {
        cause: `The certificate authority finds no public address for ${name} in DNS`,
        brief: 'The name has no address in DNS',
        remedy: `Check the name's spelling, and add an A record with this host's public address.`,
      }
    case 'wrong_record':
      return {
        cause:
          `The DNS record of ${name} leads to ${problem.foreign.join(', ')}, ` +
          'where this host does not answer',
        brief: 'The DNS record is wrong',
        remedy: `${pointIt(problem.own)} If that address is your router's, forward port 80.`,
      }
    case 'other_server':
      return {
        cause: `Another server answers the certificate authority on port 80 of ${name}`,
        brief: 'Another server answers on port 80',
        remedy: `${pointIt(problem.own)} Pass port 80 to Mailscout, and not to a CDN or another web server.`,
      }
    case 'port_closed':
      return {
        cause: `The certificate authority cannot connect to port 80 of ${name}`,
        brief: 'Port 80 is closed',
        remedy:
          'Open ports 80 and 443 in the firewalls of this host and of its provider, ' +
          'or forward them on your router.' +
          (problem.foreign.length > 0
            ? ` Also check that ${problem.foreign.join(', ')} from DNS is this host's public address.`
            : ''),
      }
    case 'partly_closed':
      return same(
        "Port 80 is open to only some of the certificate authority's servers",
        `Open it to all countries and addresses. ${pointIt(problem.own)}`,
      )
    case 'caa':
      return same(
        'A CAA record forbids this certificate authority',
        `Allow it in the CAA records of ${name} or its parent domains. ` +
          `For Let's Encrypt: 0 issue "letsencrypt.org".`,
      )
    case 'rate_limited':
      return same(
        "The certificate authority's rate limit is reached",
        'Wait for the next attempt, or choose another name.',
      )
    case 'refused':
      return same(
        'The certificate authority refuses',
        'Use a public name in a domain of yours, or set another authority in MAILSCOUT_ACME_URL.',
      )
    case 'unreachable':
      return same(
        'The certificate authority does not answer properly',
        'Check that this host can make HTTPS requests, ' +
          'and HTTPS_PROXY and MAILSCOUT_ACME_URL if they are set.',
      )
    case 'storage':
      return same(
        "The certificate's files cannot be used",
        'Check the free space, and the owner of the folder https in DATA_DIR.',
      )
  }
}

export function stateText(status: HttpsStatus, nowMs: number): string {
  const { name, certificate, is_listening } = status
  if (certificate === null) return `${name} has no certificate yet`
  const day = calendarDay(certificate.until_ms)
  if (certificate.until_ms <= nowMs) return `The certificate of ${name} expired on ${day}`
  return is_listening ? `The certificate of ${name} expires on ${day}` : `${name} does not answer HTTPS`
}

/** The state with its cause, and then what the authority or the system has said. */
export function findingLines(status: HttpsStatus, nowMs: number): string[] {
  const { name, problem } = status
  const state = stateText(status, nowMs)
  if (problem === null) return [`${state}.`]
  const detail = problem.detail === '' ? [] : [`Details: ${problem.detail.replace(/\.?$/, '.')}`]
  return [`${state}. ${problemWords(name, problem).cause}.`, ...detail]
}

export const findingText = (status: HttpsStatus, nowMs: number): string =>
  findingLines(status, nowMs).join(' ')

export function nextAttemptText({ problem, next_ms }: HttpsStatus, nowMs: number): string {
  if (problem !== null && 'port' in problem) return 'Mailscout tries the port again every few seconds.'
  if (next_ms === null || next_ms <= nowMs) return 'Mailscout is asking the certificate authority now.'
  return `The next attempt is in ${formatDuration(next_ms - nowMs)}, at ${utcMinute(next_ms)}.`
}
