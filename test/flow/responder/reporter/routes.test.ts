/** Servers that forward mail, pass it to their own mailbox server, or send through a relay. */
import { expect, test } from 'vitest'
import { CountingReporter } from '../../../support/responder/counting-reporter.ts'
import { exchangers, systems } from '../../../support/responder/mail-log.ts'

test.each(systems)('%s: forwarded spam is no rejection, but a block of the forwarder is', async (system) => {
  const server = new CountingReporter(system)
  const forward = { alias: 'zelda@acme.example', stage: 'end of DATA' } as const
  server.log.send({ ...forward, reply: '550 5.7.1 This message is likely unsolicited mail' })
  server.log.send({ ...forward, reply: '550 5.7.26 SPF with ip: [192.0.2.9] = did not pass' })
  server.log.send({ ...forward, reply: '550 5.7.1 Mail sent from your IP address has been blocked' })
  server.log.send({ ...forward, stage: 'RCPT TO', reply: '550 5.7.1 Access denied' })
  expect((await server.count()).providers).toMatchObject([{ rejected: 2 }])
})

test.each(systems)("%s: a gateway's incoming mail hides no block", async (system) => {
  const server = new CountingReporter(system)
  const { log } = server
  log.send({ provider: 'microsoft_365', reply: '550 5.7.606 Access denied, banned sending IP' })
  const [id, tenant] = [log.arrive(), exchangers.microsoft_365]
  log.postfix('relay/smtp', `${id}: to=<a@b>, relay=${tenant}[192.0.2.1]:25, status=sent (250)`)
  log.postfix('smtp', `${id}: to=<a@b>, relay=exchange[10.0.0.5]:25, status=sent (250)`)
  log.exim(`${id} => a@b R=hubbed_hosts T=remote_smtp H=${tenant} [192.0.2.1] C="250"`)
  log.exim(`${id} => a@b R=inside T=remote_smtp H=exchange [10.0.0.5] C="250"`)
  expect((await server.count()).providers).toMatchObject([{ delivered: 0, rejected: 1 }])
})

test.each(systems)('%s: a relay is not taken for the provider that runs it', async (system) => {
  const server = new CountingReporter(system)
  const { log } = server
  server.setPostfix('relayhost = [10.0.0.5]')
  const id = log.arrive()
  for (const host of ['mail.gmx.net [192.0.2.1]:587', '10.0.0.5 [10.0.0.5]:25']) {
    log.postfix('smtp', `${id}: to=<a@b>, relay=${host.replace(' ', '')}, status=sent (250)`)
    log.exim(`${id} => a@b R=smarthost T=remote_smtp_smarthost H=${host} C="250"`)
  }
  expect((await server.count()).providers).toMatchObject([{ provider: 'other', delivered: 2 }])
})
