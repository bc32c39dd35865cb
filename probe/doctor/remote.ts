/**
 * The doctor's checks as the running probe makes them for its page. Every connection to a mail server obeys
 * the host's address policy, and the report names no file.
 */
import { examineFreeSpace } from '../../common/doctor/examine.ts'
import type { Finding } from '../../common/doctor/finding.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import {
  type DoctorReport,
  type DoctorRequest,
  findingLengthMax,
  submissionBlocked,
} from '../../common/wire/doctor.ts'
import type { ProbeConfig } from '../config.ts'
import { credentialsOf } from '../relay/credentials.ts'
import type { Tester } from '../schedule/tester.ts'
import type { Store } from '../store.ts'
import { examineLinkAndClock } from './link.ts'
import { examineRelay, sessionOptions } from './mail.ts'
import { examineNames } from './names.ts'
import { port25Finding, tryPort25 } from './port-25.ts'
import { examineResolver } from './resolver.ts'
import { examineSubmission } from './submission-ports.ts'

type Parts = {
  /** With the mail settings that are in effect. */
  config: ProbeConfig
  runtime: Runtime
  store: Store
  tester: Pick<Tester, 'abilities' | 'notePort25'>
}

export async function examineForCoordinator(
  { servers, addresses, submission_hosts = [] }: DoctorRequest,
  signal: AbortSignal,
  { config, runtime, store, tester }: Parts,
): Promise<DoctorReport> {
  const { dataDir, returnAddress, relay, dnsServers, proxies } = config
  const options = await sessionOptions(config, runtime, signal)
  const port25 = tryPort25(servers, tester.abilities().port_25, { ...options, notePort25: tester.notePort25 })
  const linkAndClock = examineLinkAndClock(config, runtime)
  const sendsDirectly = returnAddress !== undefined && relay === undefined
  // In the order in which faults should be repaired.
  const checks: Record<string, Promise<Finding | Finding[]> | undefined> = {
    disk: examineFreeSpace(dataDir),
    clock: linkAndClock.then(({ clock }) => clock),
    coordinator: linkAndClock.then(({ links }) => withSpareLinks(links)),
    resolver: examineResolver(dnsServers, runtime, signal),
    port_25: port25.then((evidence) => port25Finding(evidence, config)),
    [submissionBlocked]: port25.then(({ state }) =>
      state === 'blocked' ? examineSubmission(submission_hosts, relay, options) : [],
    ),
    relay: relay && examineRelay(relay, credentialsOf(relay, { runtime, proxies, store }), options),
    dns_records: sendsDirectly ? examineNames(domainOf(returnAddress), config, addresses) : undefined,
  }
  const findings = await Promise.all(
    Object.entries(checks).map(async ([check, found]) =>
      [(await found) ?? []].flat().map((finding) => ({ check, ...bounded(finding) })),
    ),
  )
  return { findings: findings.flat(), port_25: (await port25).state }
}

/** One coordinator is enough, so the outage of another is no fault of the probe. */
const withSpareLinks = (links: Finding[]): Finding[] =>
  links.some(({ kind }) => kind === 'ok')
    ? links.map((link) => (link.kind === 'fault' ? { ...link, kind: 'note' } : link))
    : links

/** A finding may quote a server's response. */
const bounded = (finding: Finding): Finding =>
  finding.found.length > findingLengthMax
    ? { ...finding, found: `${finding.found.slice(0, findingLengthMax - 1)}…` }
    : finding
