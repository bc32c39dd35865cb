/**
 * Faults that spare the test message, on real servers with a reporter. Each opens one warning while the round
 * trip passes, and clears after the repair. Everything private is about Zelda.
 */
import assert from 'node:assert/strict'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { minuteMs } from '../../../../common/durations.ts'
import type { ServerReport } from '../../../../common/wire/server-report.ts'
import type { Api, Monitor } from '../lab/api.ts'
import { useLab } from '../lab/current.ts'
import { startEmptyServe } from '../lab/empty-serve.ts'
import { addMailServer, type MailServer } from '../lab/mail-server.ts'
import { fetchResponderConfig } from '../lab/mailscout.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const neighbors = join(import.meta.dirname, '../lab/inside/mail-neighbors.py')
/** A reporter may post every five seconds. */
const patiently = { withinMs: 2 * minuteMs, everyMs: 5000 }

const postfix = {
  system: 'postfix',
  filter: 'milter',
  submissionPort: 587,
  prepare: 'true',
  useFilter: 'postconf smtpd_milters=inet:127.0.0.1:7830 milter_default_action=accept',
  useList: (list: string) => `postconf 'smtpd_client_restrictions=reject_rbl_client ${list}'`,
  reload: 'postfix stop; postfix start',
} as const

const setups = {
  journal: postfix,
  postscreen: {
    ...postfix,
    prepare: `postconf maillog_file=/var/log/mail.log postscreen_greet_wait=1s postscreen_cache_map=
      postconf -M 'smtp/inet=smtp inet n - y - 1 postscreen' 'smtpd/pass=smtpd pass - - y - - smtpd' \\
        'dnsblog/unix=dnsblog unix - - y - 0 dnsblog' 'tlsproxy/unix=tlsproxy unix - - y - 0 tlsproxy'`,
    useList: (list: string) => `postconf postscreen_dnsbl_sites=${list} postscreen_dnsbl_action=enforce`,
  },
  exim: {
    system: 'exim',
    filter: 'spamd',
    submissionPort: 25,
    prepare: `cd /etc/exim4; touch rcpt data
      printf '%s\\n' CHECK_RCPT_LOCAL_ACL_FILE=/etc/exim4/rcpt CHECK_DATA_LOCAL_ACL_FILE=/etc/exim4/data \\
        'spamd_address = 127.0.0.1 7830' >>conf.d/main/00_local
      printf '%s\\n' any: driver=plaintext public_name=PLAIN server_condition=yes \\
        'server_set_id=$auth2' >conf.d/auth/10_any`,
    useFilter: "echo 'warn spam = nobody' >/etc/exim4/data",
    useList: (list: string) => `printf '%s\\n' 'deny dnslists = ${list}' \\
      'log_message = listed at $dnslist_domain ($dnslist_value: $dnslist_text)' >/etc/exim4/rcpt`,
    reload: `update-exim4.conf; pid=$(cat /run/exim4/exim.pid); kill $pid
      while kill -0 $pid 2>/dev/null; do :; done; exim4 -bd -q30m
      until ss -ltn | grep -q ':25 '; do :; done`,
  },
} as const

/** Puts the clock of the reporter's state ahead. */
const ageState = (minutes: number) => `cd /var/lib/mailscout-reporter
  awk '$1 == "clock" { $5 += ${minutes * 60} } NR > 1' counts >/tmp/rows
  cksum </tmp/rows | cat - /tmp/rows >counts`

type Warning = { kind: string; state: string; text: string }

async function watch(api: Api, server: MailServer) {
  const name = server.domain
  const { id: customer_id } = await api.post<{ id: string }>('/v1/customers', { name, service_level: 'one' })
  const make = (what: string, body = {}) =>
    api.post<{ id: string; install_flag: string }>(`/v1/${what}`, { customer_id, name, ...body })
  const config = await until('the probe', () => fetchResponderConfig(api, customer_id), patiently)
  const [address, reporter] = [`scout@${name}`, await make('reporters')]
  await server.install(
    `--program ${server.program} --root-keys ${config.root_keys} --address ${address} ` +
      `--return-domains ${config.return_domains} ${reporter.install_flag}`,
  )
  await server.run('systemctl stop mailscout-reporter.timer')
  const monitor = await make('monitors', { kind: 'roundtrip', target: { address }, vantages: 1 })
  const list = async <T>(path: string) => (await api.get<{ data: T[] }>(path)).data
  const results = () => list<{ outcome: string }>(`/v1/monitors/${monitor.id}/results`)
  const isUp = async () => (await api.get<Monitor>(`/v1/monitors/${monitor.id}`)).decision === 'up'
  await until('the first pass', isUp, patiently)

  async function report(): Promise<ServerReport> {
    await server.run('systemctl start mailscout-reporter')
    const printed = await server.run('mailscout-reporter --print')
    assert.doesNotMatch(printed, /zelda/i)
    return JSON.parse(printed)
  }
  return {
    report,
    async age(minutes: number): Promise<void> {
      await report()
      await server.run(ageState(minutes))
    },
    /** Resolves with the texts of exactly `count` warnings of that kind, when no other is open. */
    awaitWarning: (kind: string, state: 'open' | 'closed', count = 1) =>
      until(
        `${kind} to be ${state}`,
        async () => {
          const { traffic } = await report()
          const all = await list<Warning>(`/v1/findings?about=reporters&customer_id=${customer_id}`)
          const found = all.filter((one) => one.kind === kind || one.state === 'open')
          const states = found.map((one) => `${one.kind} ${one.state}`)
          assert.deepEqual(states, Array(count).fill(`${kind} ${state}`), JSON.stringify({ states, traffic }))
          assert.equal(traffic?.is_partial, false)
          return found
            .map(({ text }) => text)
            .sort()
            .join('\n')
        },
        patiently,
      ),
    async passRoundTrip(): Promise<void> {
      const earlier = (await results()).length
      await until('a test to start', () => api.post(`/v1/monitors/${monitor.id}/test`, {}), patiently)
      await until('its result', async () => (await results()).length > earlier, patiently)
      assert.deepEqual(new Set((await results()).map(({ outcome }) => outcome)), new Set(['ok']))
    },
  }
}

describe('faults in real mail', { concurrency: true, timeout: 20 * minuteMs }, () => {
  const servers = new Map<string, MailServer>()
  let mailscout: Awaited<ReturnType<typeof startEmptyServe>>
  const host = lab.network.addHost({ name: 'receivers' })
  const command = ['python3', neighbors, 'provider', lab.directory] as const
  const provider = lab.programs.prepare({ name: 'receivers', at: host, command })

  before(async () => {
    provider.start()
    const own = { domain: 'real.probe.test', host: lab.network.addHost({ name: 'counter' }) }
    await lab.dns.add(
      { ...own, exchanger: own.domain },
      { domain: 'hotmail.test', exchanger: 'lab.olc.protection.outlook.com', host },
      { domain: 'gmx.test', exchanger: 'lab.gmx.net', host: { address: host.otherAddress } },
    )
    for (const [name, { system, prepare, reload }] of Object.entries(setups)) {
      const boot = await addMailServer(lab, `real-${name}`, system, { scansContent: true })
      const server = await boot()
      servers.set(name, server)
      await server.run(`cat >/opt/neighbors.py <<'END'\n${readFileSync(neighbors)}END
        useradd --uid 4711 zelda-web\n${prepare}\n${reload}`)
      // The probe gets no such answer, as if it were on an allowlist.
      const entry = `${server.host.otherAddress.split('.').reverse().join('.')}.broken.test`
      await lab.dns.add({ domain: 'broken.test', exchanger: entry, host: { address: '127.255.255.254' } })
      await lab.dns.setTexts({ [entry]: 'Error: open resolver; https://broken.test/' })
    }
    mailscout = await startEmptyServe(lab, own.host, {
      PUBLIC_URL: `http://${own.host.address}:8080`,
      MAILSCOUT_RETURN_ADDRESS: `rt@${own.domain}`,
      MAILSCOUT_INBOX: 'smtp://0.0.0.0:25',
    })
    const level = { name: 'one', vantages: 1, quorum: 1, period_min_s: 60, mode: 'seed' }
    await mailscout.api.post('/v1/service-levels', { ...level, channels: ['sms'], sms_per_day: 0 })
  })
  after(() =>
    Promise.all([
      mailscout?.program.stop(30_000),
      provider.stop(),
      ...[...servers.values()].map(({ stop }) => stop()),
    ]),
  )

  for (const [name, setup] of Object.entries(setups))
    test(name, async (t) => {
      const server = servers.get(name)
      assert.ok(server)
      const { report, age, awaitWarning, passRoundTrip } = await watch(mailscout.api, server)
      const { address, otherAddress } = server.host
      const send = (port: number, what: string) =>
        server.run(`python3 /opt/neighbors.py send ${address} ${port} ${otherAddress} ${what}`)
      const submit = (messages: number, recipients: number, domain = 'hotmail.test') =>
        send(setup.submissionPort, `${messages} ${recipients} zelda#@${domain} zelda-login`)
      const receive = () => send(25, `3 1 anna@${server.domain}`)
      const configure = (change: string) => server.run(`${change}\n${setup.reload}`)
      async function opens(kind: string, count = 1): Promise<string> {
        await passRoundTrip()
        const text = await awaitWarning(kind, 'open', count)
        t.diagnostic(text)
        return text
      }

      writeFileSync(join(lab.directory, address), '')
      await submit(3, 1)
      await submit(1, 2, 'gmx.test')
      assert.match(await opens('provider_rejecting'), /550 5.7.1 .*S3150/)
      rmSync(join(lab.directory, address))
      await submit(2, 1)
      await awaitWarning('provider_rejecting', 'closed')
      const counts = (await report()).traffic?.providers.map((one) => `${one.provider} ${one.rejected}`)
      assert.deepEqual(counts, ['outlook 3', 'gmx 2'])

      await submit(11, 50)
      await server.run('echo Hello | runuser -u zelda-web sendmail $(seq -f zelda%g@hotmail.test 500)')
      const sizes = async () => (await report()).traffic?.surges.map(({ recipients }) => recipients).join()
      await until('both surges', async () => (await sizes()) === '557,500', patiently)
      const [ofUser, ofLogin] = (await opens('sending_surge', 2)).matchAll(/Run "(.*)" there/g)
      assert.match(await server.run(ofUser?.[1] ?? 'false'), /uid=4711|U=zelda-web/)
      assert.match(await server.run(ofLogin?.[1] ?? 'false'), /zelda-login/)
      await age(27 * 60)
      await awaitWarning('sending_surge', 'closed', 2)

      await configure(setup.useFilter)
      await receive()
      await age(6)
      await receive()
      await opens('filter_open')
      await server.run(`systemd-run --quiet python3 /opt/neighbors.py ${setup.filter}
        until ss -ltn | grep -q 7830; do :; done`)
      await receive()
      await age(6)
      await awaitWarning('filter_open', 'closed')

      await configure(setup.useList('broken.test'))
      await receive()
      assert.match(await opens('blocklist_broken'), /blocked using broken.test/)
      await configure(setup.useList('broken.test=127.0.0.2'))
      await receive()
      await age(6)
      await awaitWarning('blocklist_broken', 'closed')
    })
})
