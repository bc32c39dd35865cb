/** Checks that mail can leave and reach this probe. SMTP sessions stop after RCPT, so nothing is sent. */

import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { decodeJwt } from 'jose'
import { answerMsMax, examine } from '../../common/doctor/examine.ts'
import { type Finding, failed, remark } from '../../common/doctor/finding.ts'
import type { Proxies } from '../../common/http/proxies.ts'
import type { Runtime } from '../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { createResolver, smtpPort } from '../../common/smtp/mx.ts'
import { noReturnDomain } from '../../common/wire/abilities.ts'
import type { Reference } from '../../common/wire/assignment.ts'
import type { Manifest } from '../../common/wire/documents.ts'
import { checkSmtp } from '../checks/smtp/check.ts'
import type { ProbeConfig } from '../config.ts'
import { port25Of, readPort25 } from '../port-25.ts'
import { credentialsOf } from '../relay/credentials.ts'
import type { RelayAccount } from '../relay/setting.ts'
import { openStore } from '../store.ts'

const blocked = 'port 25: connections time out everywhere, so the hosting provider probably blocks it'
const useRelay =
  'Ask the provider to open outbound port 25, or send test messages through an outside mail account: ' +
  'MAILSCOUT_RELAY=smtps://user:password@host'

/** `others`: addresses that should accept our mail. */
export async function examineMail(
  config: ProbeConfig,
  runtime: Runtime,
  others: string[],
): Promise<Finding[]> {
  const { returnAddress, relay, inbox, dnsServers, dataDir } = config
  const policy = createAddressPolicy(config.allowTargets)
  const seen = new Set<string>()
  const ask = (what: string, to: Reference, advice: string) =>
    examine(`${what} ${to.address}`, advice, async () => {
      const { response } = await checkSmtp(
        { port: smtpPort, ...to, tls: 'opportunistic' },
        {
          runtime,
          login: undefined,
          resolver: createResolver(dnsServers),
          deadlineMs: answerMsMax,
          signal: AbortSignal.timeout(2 * answerMsMax),
          sender: returnAddress ?? `probe@doctor.${noReturnDomain}`,
          admit: (address, port) => checkTarget(address, port, policy),
          // Ignore the probe's own inbox, which answers even if outbound port 25 is blocked.
          notePort25: (_, how) => (to.address === returnAddress && inbox?.kind === 'smtp') || seen.add(how),
        },
      )
      return response
    })
  const outboundAdvice = 'If other machines can reach it, ask your provider to open outbound port 25.'
  const inboundAdvice = 'Its MX record must point to that probe or its mailbox, with inbound port 25 open.'
  const sendsDirectly = returnAddress !== undefined && relay === undefined
  const references = sendsDirectly ? (fromStore(dataDir, readReferences) ?? []) : []
  const inboxes = sendsDirectly ? [returnAddress, ...others] : others
  const findings = await Promise.all([
    ...references.map((reference) => ask('outbound SMTP to', reference, outboundAdvice)),
    ...inboxes.map((address) => ask('inbox', { address }, inboundAdvice)),
    ...(relay === undefined ? [] : [examineRelay(relay, config.proxies, runtime)]),
  ])
  const known = fromStore(dataDir, (database) => port25Of(readPort25(database), runtime.wallMs()))
  if (!seen.has('answered') && (seen.has('timed_out') || known === 'blocked'))
    findings.push(
      relay === undefined
        ? (sendsDirectly ? failed : remark)(blocked, useRelay)
        : remark(blocked, 'Round trips use the relay. Checks of port 25 need another location.'),
    )
  if (!sendsDirectly) return findings
  if (references.length + others.length === 0)
    findings.push(
      remark(
        'outbound SMTP: not tested (no reference server)',
        "Set the coordinator's MAILSCOUT_REFERENCES.",
      ),
    )
  const elsewhere = `On another probe: mailscout doctor probe ${returnAddress}`
  return [...findings, remark("this probe's inbox was only tested from this machine", elsewhere)]
}

const examineRelay = (relay: RelayAccount, proxies: Proxies, runtime: Runtime): Promise<Finding> =>
  examine(`relay ${relay.host}`, 'Check MAILSCOUT_RELAY. Many providers need an app password.', async () => {
    const credentials = credentialsOf(relay, { runtime, proxies, store: openStore(':memory:') })
    const { host, port, tls, ca, legacy_tls = false } = relay
    await checkSmtp(
      { host, port, tls, legacy_tls, verify_tls: true, ...(ca && { ca }) },
      {
        runtime,
        login: await credentials(),
        resolver: createResolver(),
        sender: '',
        deadlineMs: answerMsMax,
        signal: new AbortController().signal,
        // The operator chose this host.
        admit: () => ({ allowed: true }),
      },
    )
    return relay.login === undefined ? 'answers' : 'accepts the login'
  })

function readReferences(database: DatabaseSync): Reference[] {
  const jws = database.prepare('SELECT jws FROM order_manifest').get()?.jws
  return decodeJwt<{ body: Manifest }>(String(jws)).body.references
}

/** Undefined if the probe has not stored it yet. */
function fromStore<T>(dataDir: string, read: (database: DatabaseSync) => T): T | undefined {
  try {
    using database = new DatabaseSync(join(dataDir, 'probe.sqlite'), { readOnly: true })
    return read(database)
  } catch {
    return undefined
  }
}
