/** The logins of monitors and of one-off tests, from the user's input to the server. */
import { runSendTest } from '../../../bin/send-test/run.ts'
import type { Kind, ServiceKind } from '../../../common/monitor-types/kinds.ts'
import { instantNow, systemRuntime as runtime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import type { ApiTarget } from '../../../coordinator/contract/monitors/target.ts'
import { takeTarget } from '../../../coordinator/manage/monitors/login.ts'
import { targetErrors } from '../../../coordinator/manage/monitors/target-rules.ts'
import { ImapReader } from '../../../probe/checks/mailbox/imap-reader.ts'
import { Pop3Reader } from '../../../probe/checks/mailbox/pop3-reader.ts'
import { createOutgoing } from '../../../probe/checks/outgoing.ts'
import { checkService, type Service } from '../../../probe/checks/service.ts'
import { runCheck } from '../../../probe/cli/run.ts'
import type { Sender } from '../../../probe/runner/test-message.ts'
import type { OutgoingOrder } from '../../../probe/runner/test-order.ts'
import { patienceMs } from '../patience.ts'
import { loopbackOptions } from '../probe/check-service.ts'
import { testPlan, uuidOf } from '../probe/plans.ts'
import { probe, probeId } from '../responder/mails.ts'
import { address, type Connection, login, queryOf, type Server, secret, serverOf } from './connection.ts'

function saved<K extends Kind>(kind: K, typed: object): TargetOf<K> {
  const { target, errors } = takeTarget(kind, typed as ApiTarget, () => uuidOf(1))
  const [error] = [...errors, ...targetErrors({ kind, target })]
  if (error !== undefined) throw new Error(`${error.field} ${error.message}`)
  return target as TargetOf<K>
}

const accessTo = (server: Server) => ({ ...serverOf(server), ca: server.ca, auth: login })
const options = () => ({ ...loopbackOptions(), deadlineMs: patienceMs, login })

const serviceCheck = (kind: ServiceKind): Connection => ({
  protocol: kind,
  connect: (server) => checkService({ kind, target: saved(kind, accessTo(server)) } as Service, options()),
})

const mailboxCheck = (protocol: 'imap' | 'pop3'): Connection => ({
  protocol,
  async connect(server) {
    const { mailbox } = saved('mailbox', { address, mailbox: { protocol, ...accessTo(server) } })
    const Reader = protocol === 'imap' ? ImapReader : Pop3Reader
    await new Reader(mailbox, { ...options(), claim: () => 'not_ours' }).look(patienceMs)
  },
})

async function sendOutgoing(target: TargetOf<'outgoing'>) {
  const identity = {
    probeId,
    keyPair: probe,
    returnAddress: 'rt@eu.probe.example',
    certificate: () => 'a.b.c',
  } as Sender
  const policy = createAddressPolicy(['127.0.0.0/8'])
  const send = createOutgoing({
    runtime,
    resolver: options().resolver,
    identity,
    policy,
    passwordOf: async () => secret,
  })
  const order = { kind: 'test', id: uuidOf(2), attempt: 1, plan: testPlan({ kind: 'outgoing', target }) }
  const how = { ...options(), budgetMs: patienceMs, startedAt: instantNow(runtime) }
  return await send(order as OutgoingOrder, target, how)
}

const machine = {
  runtime,
  hostname: 'nagios.example',
  // Nothing listens there, so no look-up leaves this machine.
  environment: { MAILSCOUT_DNS: '127.0.0.1:1' },
  promptPassword: async () => secret,
}
const targetOf = (scheme: string, { host, port, ca, caFile, ...choices }: Server) =>
  `${scheme}://ann@${host}:${port}${queryOf({ ...choices, ca: caFile })}`

export const monitorLogins: Record<string, Connection> = {
  'an IMAP check': serviceCheck('imap'),
  'a POP3 check': serviceCheck('pop3'),
  'a submission check': serviceCheck('smtp'),
  'a mailbox check by IMAP': mailboxCheck('imap'),
  'a mailbox check by POP3': mailboxCheck('pop3'),
  "a mailbox check's outgoing server": {
    protocol: 'smtp',
    connect(server) {
      const { auth, ...submission } = accessTo(server)
      const mailbox = { protocol: 'imap', host: server.host, auth }
      const target = saved('mailbox', { address, mailbox, submission })
      return sendOutgoing({
        ...target.submission,
        address,
        auth: target.mailbox.auth,
      } as TargetOf<'outgoing'>)
    },
  },
  'outgoing mail': {
    protocol: 'smtp',
    connect: (server) => sendOutgoing(saved('outgoing', { address, ...accessTo(server) })),
  },
  'mailscout check': {
    protocol: 'imap',
    connect: (server) => runCheck([targetOf('imap', server)], machine),
  },
  'mailscout send-test': {
    protocol: 'pop3',
    connect: (server) => runSendTest([address, '--mailbox', targetOf('pop3', server)], machine, () => {}),
  },
}
