/** Lines as Postfix logs them and lists its queue. */
import { localTime, nowS, testId } from './fake-reporter.ts'

export const probeAddress = 'rt@eu.probe.example'
export const scout = 'scout@acme.example'

export const logged = (daemon: string, text: string, ageS = 60) =>
  `${localTime(ageS)}.123456+01:00 mx1 ${daemon.includes('/') ? daemon : `postfix/${daemon}`}[77]: ${text}`

export const arrival = (queueId: string, number: number, ageS = 60, rest = '@eu.probe.example') => [
  logged('cleanup', `${queueId}: message-id=<${testId(number)}${rest}>`, ageS),
  logged('qmgr', `${queueId}: from=<${probeAddress}>, size=900, nrcpt=1 (queue active)`, ageS),
]

/** `to` may go on with `>, orig_to=<`. */
export const attempt = (daemon: string, queueId: string, to: string, relay: string, end: string, ageS = 60) =>
  logged(daemon, `${queueId}: to=<${to}>, relay=${relay}, delay=1, dsn=4.0.0, status=${end}`, ageS)

export const envelope = (to: string, from = probeAddress) => `from=<${from}> to=<${to}> proto=ESMTP helo=<eu>`

type Queued = { queue?: string; ageS?: number; sender?: string; reason?: string }
export const queued = (queue_id: string, address: string, more: Queued = {}) =>
  JSON.stringify({
    queue_name: more.queue ?? 'deferred',
    queue_id,
    arrival_time: nowS - (more.ageS ?? 60),
    message_size: 900,
    sender: more.sender ?? 'zelda@acme.example',
    recipients: [{ address, delay_reason: more.reason }],
  })
