/**
 * The probe as operators run it: a process with settings and signals. The coordinator and mail server are
 * fakes.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { it as base, describe, expect } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import type { Job } from '../../../common/wire/assignment.ts'
import type { DocumentKind } from '../../../common/wire/documents.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { open, seal } from '../../../common/wire/seal.ts'
import { freePort } from '../../../demo/free-port.ts'
import { loadProbeKey } from '../../../probe/link/identity.ts'
import { FakeCoordinator } from '../../support/probe/fake-coordinator.ts'
import { Installation } from '../../support/probe/installation.ts'
import { assignmentOf, testPlan, uuidOf } from '../../support/probe/plans.ts'
import { probeId, returnAddress, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { customerServer } from '../../support/servers/customer-server.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { scriptServer } from '../../support/servers/smtp-script-server.ts'

const home = new Installation()
const { wallMs } = systemRuntime

/** A fake coordinator, and the folder and processes of its probe. */
class Stage {
  readonly coordinator: FakeCoordinator
  readonly #directory = temporaryDirectory()
  readonly #children: ChildProcess[] = []
  readonly #dns: Awaited<ReturnType<typeof dnsServer>>

  constructor(coordinator: FakeCoordinator, dns: Awaited<ReturnType<typeof dnsServer>>) {
    this.coordinator = coordinator
    this.#dns = dns
  }

  async close(): Promise<void> {
    for (const child of this.#children) {
      if (child.exitCode === null && child.signalCode === null) {
        child.kill('SIGKILL')
        await once(child, 'exit')
      }
    }
    await this.coordinator.close()
    this.#dns.close()
    this.#directory.remove()
  }

  run = (environment: Record<string, string>) => {
    const child = spawn(process.execPath, ['probe/main.ts'], {
      env: {
        PATH: process.env.PATH,
        NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
        DATA_DIR: this.#directory.path,
        MAILSCOUT_COORDINATORS: this.coordinator.url,
        MAILSCOUT_RETURN_ADDRESS: returnAddress,
        MAILSCOUT_INBOX: 'smtp://127.0.0.1:0',
        MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
        MAILSCOUT_NTP: 'off',
        MAILSCOUT_DNS: this.#dns.address,
        ...environment,
      },
    })
    this.#children.push(child)
    const output: string[] = []
    let wake = (): void => {}
    for (const stream of [child.stdout, child.stderr]) {
      createInterface({ input: stream }).on('line', (line) => {
        output.push(line)
        wake()
      })
    }
    const said = async (text: string): Promise<string> => {
      for (;;) {
        const line = output.find((candidate) => candidate.includes(text))
        if (line !== undefined) return line
        await new Promise<void>((resolve) => {
          wake = resolve
        })
      }
    }
    const ended = once(child, 'close').then(([code]) => code as number)
    return { child, said, ended, output }
  }

  enrolProbe = async (): Promise<void> => {
    const { coordinator } = this
    const { x } = await coordinator.take('enrol')
    coordinator.certificate = home.probeCertificate(probeId, x, returnAddress, wallMs())
    const { certificate } = coordinator
    coordinator.send({
      v: 1,
      type: 'enrolled',
      probe_id: probeId,
      root_x: home.root.x,
      return_address: returnAddress,
      certificate,
    })
  }

  read = async <K extends DocumentKind>(kind: K, jws: string) => {
    const keyPair = loadProbeKey(this.#directory.path)
    const trustedKey = (kid: string) => (kid === keyPair.kid ? keyPair.publicKey : undefined)
    return (await open(kind, jws, { trustedKey, issuer: probeId, audience: home.name, nowMs: wallMs() })).body
  }

  /** Acknowledges batches until one contains a result. */
  firstResult = async (): Promise<TestResult> => {
    for (;;) {
      const frame = await this.coordinator.take('batch')
      const body = await this.read('result_batch', frame.batch)
      this.coordinator.send({ v: 1, type: 'ack', batch_id: frame.id, refused: [] })
      if (body.results[0] !== undefined) return body.results[0]
    }
  }
}

// biome-ignore lint/correctness/noEmptyPattern: vitest reads there which fixtures this one needs
const it = base.extend('stage', async ({}, { onCleanup }) => {
  const stage = new Stage(await FakeCoordinator.listen(home, wallMs), await dnsServer({}))
  onCleanup(() => stage.close())
  return stage
})

// Concurrent, because each test mostly waits for a process to start.
describe.concurrent('the probe process', () => {
  it('enrolls, runs its assignments, reports, stops on SIGTERM, and needs no token at the next start', async ({
    stage: { coordinator, enrolProbe, firstResult, run },
  }) => {
    await using mailServer = await scriptServer([
      { say: '220 mx.customer.example ESMTP' },
      { expect: /^EHLO /, say: '250 mx.customer.example' },
      { expect: /^MAIL FROM:/, say: '250 OK' },
      { expect: /^RCPT TO:/, say: '550 5.1.1 No such user here' },
    ])
    const probe = run({ MAILSCOUT_ENROLMENT_TOKEN: home.enrolmentToken })
    await enrolProbe()
    await probe.said('probe ready')
    await coordinator.take('prove')
    const target = { address: 'scout@customer.example', host: '127.0.0.1', port: mailServer.port }
    // One slot that is due in a moment, and none after it.
    const times = { epoch_ms: wallMs() + 500, first_slot: 0, last_slot: 0 }
    const page = await home.page([assignmentOf({ id: uuidOf(101), ...times }, { target })], probeId)
    const manifest = await home.manifest({ page_hashes: [page.hash] }, probeId, wallMs())
    coordinator.send({ v: 1, type: 'manifest', manifest })
    await coordinator.take('want_pages')
    coordinator.send({ v: 1, type: 'page', hash: page.hash, page: page.jws })
    await coordinator.take('applied')
    const result = await firstResult()
    expect(result).toMatchObject({
      outcome: 'refused',
      cause: 'slot',
      attempt: 1,
      detail: { server_words: expect.stringContaining('No such user') },
    })
    expect(mailServer.received[0]).toBe('EHLO eu.probe.example')
    probe.child.kill('SIGTERM')
    expect(await probe.ended).toBe(0)

    const again = run({})
    await again.said('probe ready')
    await coordinator.take('prove')
    again.child.kill('SIGINT')
    expect(await again.ended).toBe(0)
  })

  it('starts a deliverability thread only on request, and keeps mailauth out of the main thread', async ({
    stage: { coordinator, enrolProbe, firstResult, read, run },
    onTestFinished,
  }) => {
    const inboxPort = await freePort()
    const customer = await customerServer({
      runtime: systemRuntime,
      rootX: home.root.x,
      inboxPort: () => inboxPort,
    })
    onTestFinished(customer.close)
    const probe = run({
      MAILSCOUT_ENROLMENT_TOKEN: home.enrolmentToken,
      MAILSCOUT_INBOX: `smtp://127.0.0.1:${inboxPort}`,
      NODE_OPTIONS: '--import ./test/support/probe/tell-mailauth.ts',
      LOG_LEVEL: 'debug',
    })
    await enrolProbe()
    await coordinator.take('prove')
    const customer_id = uuidOf(7)
    const domain = 'customer.example'
    const testNow = async (n: number, plan: Job['plan']) => {
      const job = await home.job({ id: uuidOf(n), cause: 'test_now', plan, customer_id }, probeId, wallMs())
      coordinator.send({ v: 1, type: 'job', job })
      return await firstResult()
    }
    const server = { host: '127.0.0.1', port: customer.port }
    const roundTrip = testPlan({ target: { address: `scout@${domain}`, ...server } })

    const service = await testNow(201, testPlan({ kind: 'smtp', target: { ...server, tls: 'none' } }))
    expect(service.outcome).toBe('ok')
    expect((await testNow(202, roundTrip)).detail.hops).toMatchObject([
      { leg: 'back', by: 'eu.probe.example' },
    ])
    expect(probe.output.join('\n')).not.toContain('deliverability thread')

    const body = { domain_id: uuidOf(8), customer_id, domain, selectors: [], addresses: [], blocklists: [] }
    const signing = { key: home.coordinator, issuer: home.name, audience: probeId, issuedAtMs: wallMs() }
    const forged = { ...signing, key: new Installation().coordinator }
    coordinator.send({
      v: 1,
      type: 'check_domain',
      request: await seal('domain_check_request', body, forged),
    })
    expect(await coordinator.take('error')).toMatchObject({ code: 'ISSUER_UNKNOWN' })
    coordinator.send({
      v: 1,
      type: 'check_domain',
      request: await seal('domain_check_request', body, signing),
    })
    const report = await read('domain_check_report', (await coordinator.take('domain_checked')).report)
    expect(report.domain_id).toBe(body.domain_id)
    expect(report.results).toContainEqual(expect.objectContaining({ check: 'spf', code: 'spf_missing' }))

    const { id } = await testNow(203, roundTrip)
    expect(await read('message_sample', (await coordinator.take('sample')).sample)).toMatchObject({
      test_id: id,
      domain,
      helo: 'mx.customer.example',
      envelope_from: '',
      sender: null,
    })
    probe.child.kill('SIGTERM')
    expect(await probe.ended).toBe(0)
    expect(probe.output).toContain('modules of mailauth in the main thread: 0')
  })

  it.for<[string, Record<string, string>, string[]]>([
    [
      'no settings',
      { MAILSCOUT_COORDINATORS: '', MAILSCOUT_INBOX: 'x' },
      ['MAILSCOUT_COORDINATORS is missing', 'MAILSCOUT_INBOX must be'],
    ],
    ['no token and no identity', {}, ['MAILSCOUT_ENROLMENT_TOKEN is missing']],
  ])('exits with status 1 and says what to fix: %s', async ([, environment, text], { stage: { run } }) => {
    const { ended, output } = run(environment)
    expect(await ended).toBe(1)
    for (const word of text) expect(output.join('\n')).toContain(word)
  })

  it('exits with status 1 when its token is rejected', async ({ stage: { coordinator, run } }) => {
    const { ended, output } = run({ MAILSCOUT_ENROLMENT_TOKEN: home.enrolmentToken })
    await coordinator.take('enrol')
    coordinator.send({ v: 1, type: 'error', code: 'ENROLMENT_REFUSED', detail: 'The token has been used' })
    expect(await ended).toBe(1)
    expect(output.join('\n')).toContain('ENROLMENT_REFUSED')
    expect(output.join('\n')).not.toContain(home.enrolmentToken)
  })

  it('stops at once while it waits to be enrolled', async ({ stage: { coordinator, run } }) => {
    const { child, ended } = run({ MAILSCOUT_ENROLMENT_TOKEN: home.enrolmentToken })
    await coordinator.take('enrol')
    child.kill('SIGTERM')
    expect(await ended).toBe(0)
  })
})
