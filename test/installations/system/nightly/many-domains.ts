/** One installation on a hosting server. After it, each customer needs only a call to the API. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ownCustomerId as customer_id } from '../../../../coordinator/core/operations/built-in.ts'
import { ensureBuilt } from '../../../support/built.ts'
import type { Monitor } from '../lab/api.ts'
import { useLab } from '../lab/current.ts'
import { startEmptyServe } from '../lab/empty-serve.ts'
import { startHostingServer } from '../lab/hosting-server.ts'
import { until } from '../lab/until.ts'

const servers = [
  { system: 'postfix', count: 2000, isResident: true },
  { system: 'exim', count: 200, isResident: false },
] as const

for (const { system, count, isResident } of servers)
  test(`${count} domains on ${system} come up, and so does one that is added later`, async (t) => {
    const lab = useLab()
    ensureBuilt()
    const server = await startHostingServer(lab, system)
    t.after(server.stop)
    await server.run(`add-domains 1 ${count}`)
    const domains = Array.from({ length: count + 2 }, (_, at) => `customer${at + 1}.test`)
    const own = { domain: `${system}.probe.test`, host: lab.network.addHost({ name: `at-${system}` }) }
    await lab.dns.add(
      { ...own, exchanger: own.domain },
      ...domains.map((domain) => ({ domain, exchanger: `mx.${system}.test`, host: server.host })),
    )
    const { api, program, incidents } = await startEmptyServe(lab, own.host, {
      PUBLIC_URL: `http://${own.host.address}:8080`,
      MAILSCOUT_RETURN_ADDRESS: `rt@${own.domain}`,
      MAILSCOUT_INBOX: 'smtp://0.0.0.0:25',
    })
    t.after(() => program.stop(30_000))
    const watch = (domain: string) =>
      api.post<Monitor>('/v1/monitors', {
        customer_id,
        name: domain,
        kind: 'roundtrip',
        target: { address: `scout@${domain}` },
      })
    const awaitUp = (expected: number) =>
      until(
        `${expected} monitors to be up`,
        async () => {
          const monitors = await api.all<Monitor>('/v1/monitors')
          return (
            monitors.filter(({ decision }) => decision === 'up' || decision === 'slow').length === expected
          )
        },
        { withinMs: 600_000, everyMs: 5000 },
      )
    const hasService = async () =>
      (await server.run('systemctl is-active mailscout-responder-sink || true')) === 'active\n'
    const replies = async () =>
      Number(
        await server.run(`cat /var/lib/mailscout-responder/responder.log* | grep -c '"answered"' || true`),
      )

    const [first = '', ...others] = domains.slice(0, count)
    const { id } = await watch(first)
    const guide = `/v1/monitors/${id}/responder?system=${system}&every_domain=true`
    const { install } = await until('the probe to enroll', () => api.get<{ install: string }>(guide), {
      withinMs: 60_000,
    })
    assert.match(
      await server.run(`cd /root\n${install.trim()} --wait 0`),
      new RegExp(`hosted domains: ${count + 1}\n`),
    )
    assert.equal(await hasService(), isResident)

    const before = { cpuMs: await server.cpuMs(), replies: await replies(), atMs: performance.now() }
    for (const domain of others) await watch(domain)
    await api.post(`/v1/monitors/${id}/test`, {})
    await awaitUp(count)
    const perMessage = ((await server.cpuMs()) - before.cpuMs) / ((await replies()) - before.replies)
    const seconds = (performance.now() - before.atMs) / 1000
    t.diagnostic(
      `${system}: all up after ${seconds.toFixed(0)} s, ${perMessage.toFixed(1)} ms of CPU per message`,
    )

    const addCustomer = async (number: number) => {
      await server.run(`add-domains ${number} ${number}`)
      await watch(`customer${number}.test`)
      await awaitUp(number)
    }
    await addCustomer(count + 1)
    await server.run(`sh /root/install.sh ${isResident ? '--no-service' : '--service'}`)
    assert.equal(await hasService(), !isResident)
    await addCustomer(count + 2)
    assert.deepEqual(await incidents(), [])
    assert.equal(await server.run('ls /var/mail'), '', 'no catch-all got a test message')
    assert.match(
      await server.run('mailscout-responder doctor'),
      new RegExp(`ok +${count + 3} of ${count + 3} test`),
    )
  })
