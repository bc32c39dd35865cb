/**
 * Deliverability from end to end: nsd, unbound, rbldnsd, Postfix with OpenDKIM, and probes at two locations.
 * Each fault has a domain of its own, so that all of them can happen, and be repaired, at the same time.
 */

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { byLevel } from '../../../support/thorough.ts'
import { useLab } from '../lab/current.ts'
import { type DomainSetup, type Domains, exchanger, Hosting } from '../lab/deliverability/hosting.ts'
import { type Installation, startInstallation } from '../lab/deliverability/installation.ts'
import { type DomainView, Observations } from '../lab/deliverability/observations.ts'
import { blocklists } from '../lab/deliverability/rbldnsd.ts'
import { removeNamespaces } from '../lab/network.ts'
import { Programs, runInside } from '../lab/processes.ts'
import { until } from '../lab/until.ts'
import type { Watched } from '../lab/watched.ts'

type Change = Partial<DomainSetup>
/** `repair`: by default the fault is undone. `noMailAt`: the locations whose tests the fault stops. */
type Story = { name: string; start?: Change; fault?: Change; repair?: Change; noMailAt?: string[] }
type Fault = Story & { title: string; kind: string; text: RegExp }

const regions = ['north', 'south']

const spf = (...terms: string[]) => ['v=spf1', ...terms, '-all'].join(' ')
const lookups = (count: number) => spf(...Array.from({ length: count }, () => `a:${exchanger}`))
const sound: DomainSetup = {
  spf: [spf('mx')],
  dmarc: ['v=DMARC1; p=reject'],
  signsWith: 's1',
  publishedKeys: ['s1'],
  transport: 'smtp',
}

const everyFault: Fault[] = [
  {
    title: 'a key rotated without DNS',
    name: 'rotated',
    fault: { signsWith: 's2' },
    repair: { signsWith: 's2', publishedKeys: ['s2'] },
    kind: 'dkim',
    text: /no key at s2._domainkey.rotated.test.*Gmail.*Publish/,
  },
  {
    title: 'a footer added after signing',
    name: 'footer',
    fault: { transport: 'footer' },
    kind: 'dkim',
    text: /body was changed.*Sign after/,
  },
  {
    title: 'a new sending address outside SPF',
    name: 'moved',
    fault: { transport: 'second' },
    repair: { transport: 'second', spf: [spf('mx', 'ip4:SECOND')] },
    kind: 'spf',
    text: /does not allow 10\.77\.\d+\.3.*Add the address/,
  },
  {
    title: 'eleven look-ups',
    name: 'eleven',
    start: { spf: [lookups(10)] },
    fault: { spf: [lookups(11)] },
    kind: 'spf',
    text: /needs 11 look-ups/,
  },
  {
    title: 'two SPF records',
    name: 'twice',
    fault: { spf: [spf('mx'), spf('ip4:SECOND')] },
    kind: 'spf',
    text: /has 2 SPF records.*Merge/,
  },
  { title: 'DMARC removed', name: 'nodmarc', fault: { dmarc: [] }, kind: 'dmarc', text: /no DMARC record/ },
  {
    title: 'an MX missing from an enforced policy',
    name: 'policy',
    start: { policyMx: exchanger },
    fault: { policyMx: 'old.hosting.test' },
    kind: 'mta_sts',
    text: /but not the MX host mail.hosting.test/,
  },
  {
    title: 'a stale TLSA record',
    name: 'stale',
    start: { tlsa: 'current' },
    fault: { tlsa: 'stale' },
    kind: 'dane',
    text: /No TLSA record at _25._tcp.mx.stale.test matches/,
  },
  {
    title: 'expired zone signatures',
    name: 'expired',
    fault: { hasExpiredSignatures: true },
    noMailAt: regions,
    kind: 'dnssec',
    text: /SERVFAIL.*Sign the zone again/,
  },
  {
    title: 'a listing',
    name: 'listed',
    start: { transport: 'third', spf: [spf('a:third.hosting.test')] },
    fault: { isListed: true },
    kind: 'blocklisted',
    text: /is listed on bl.test/,
  },
]
/** The gate has one fault for each real part: OpenDKIM, the zone's records, TLS and rbldnsd. */
const faults = byLevel({
  gate: everyFault.filter(({ name }) => ['rotated', 'nodmarc', 'stale', 'listed'].includes(name)),
  all: everyFault,
})
const healthy: Story = { name: 'healthy', start: { policyMx: exchanger } }
const oneSided: Story = { name: 'onesided', fault: { failsAt: 'south' }, noMailAt: ['south'] }
const stories = [...faults, healthy, oneSided]

const domainsWith = (change: (story: Story) => Change | undefined): Domains =>
  new Map(stories.map((story) => [`${story.name}.test`, { ...sound, ...story.start, ...change(story) }]))

type Finding = {
  id: string
  kind: string
  state: string
  text: string
  regions: string[]
  close_reason: string | null
}
type ProbeDns = { dkim: { name: string; value: string } | null }

describe('deliverability', () => {
  const lab = useLab()
  let hosting: Hosting
  let mailscout: Installation
  let observations: Observations
  const monitors = new Map<Story, Watched>()
  const monitorOf = (story: Story) => monitors.get(story) ?? assert.fail(`no monitor for ${story.name}`)
  const findingsOf = (story: Story, query = '') =>
    mailscout.api.list<Finding>(`/v1/findings?monitor_id=${monitorOf(story).id}${query}`)
  const viewOf = (story: Story) => observations.view(`${story.name}.test`)
  const statusesOf = (view: DomainView, check: string, subjectEnd = '') => {
    const found = view.checks.find((one) => one.check === check && one.subject.endsWith(subjectEnd))
    return Object.fromEntries(found?.locations.map(({ region, status }) => [region, status]) ?? [])
  }

  before(async () => {
    const programs = new Programs(join(lab.directory, 'log/deliverability'))
    const probeHosts = regions.map((name) => lab.network.addHost({ name }))
    const domains = domainsWith(() => undefined)
    hosting = new Hosting(lab, programs, [...domains.keys()], probeHosts)
    const host = lab.network.addHost({ name: 'headquarters' })
    ;[mailscout] = await Promise.all([
      startInstallation(lab, programs, host, probeHosts),
      hosting.start(domains),
    ])
    observations = new Observations(mailscout, regions)
    await mailscout.api.patch('/v1/settings', {
      blocklists: Object.values(blocklists).map((zone) => ({ zone })),
    })
    await publishKeyOfFirstProbe(domains)
    for (const story of stories) monitors.set(story, await mailscout.watch(hosting.mailHost, story.name))
    await awaitAllGood()
  })

  after(() => {
    for (const name of ['headquarters', ...regions, 'hosting', 'names'])
      removeNamespaces(lab.network.prefix + name)
  })

  async function publishKeyOfFirstProbe(domains: Domains): Promise<void> {
    const { id, program } = mailscout.probes[0] ?? assert.fail('no probe')
    const shown = async () => (await mailscout.api.get<ProbeDns>(`/v1/probes/${id}/dns`)).dkim ?? undefined
    const { name, value } = await until("the probe's DKIM record", shown, { withinMs: 60_000, everyMs: 300 })
    hosting.root.records.push(`${name}. TXT ${value}`)
    // The probe looks up the record at startup, and otherwise only every few minutes.
    await Promise.all([hosting.apply(domains), program.stop()])
    await program.start().awaitLog(/probe ready/)
  }

  const awaitAllGood = () =>
    observations.awaitGood(
      stories.map(({ name }) => `${name}.test`),
      blocklists.working,
    )

  test('domains whose records and messages are good at both locations have no warning', async () => {
    const good = { north: 'good', south: 'good' }
    assert.deepEqual(statusesOf(await viewOf(healthy), 'mta_sts'), good)
    assert.deepEqual(statusesOf(await observations.view('stale.test'), 'dane'), good)
    for (const story of stories) assert.deepEqual(await findingsOf(story), [], story.name)
  })

  test('a probe signs once its record is published, and OpenDKIM verifies it', async () => {
    const from = (region: string) =>
      hosting.mailHost.mails(healthy.name).findLast((mail) => mail.includes(`rt@${region}.probe.test`)) ??
      assert.fail(`no message from ${region}`)
    assert.match(await hosting.dkim.verify(from('north')), /verification .*d=north\.probe\.test.* succeeded/)
    assert.doesNotMatch(from('south'), /^DKIM-Signature/im)
  })

  describe('with the faults', () => {
    before(async () => {
      await hosting.apply(domainsWith(({ fault }) => fault))
      // Twice, because a single location needs two checks to confirm a problem.
      const mailAt = ({ noMailAt = [] }: Story) => regions.filter((region) => !noMailAt.includes(region))
      const expected = new Map(stories.map((story) => [`${story.name}.test`, mailAt(story)]))
      await observations.awaitRound(expected)
      await observations.awaitRound(expected)
    })

    for (const fault of faults)
      test(`${fault.title} gives exactly one finding and its notification`, async () => {
        const open = await monitorOf(fault).until('a finding', 20_000, async () => {
          const found = await findingsOf(fault, '&state=open')
          return found.length > 0 && found
        })
        assert.deepEqual(
          open.map(({ kind, regions }) => ({ kind, regions })),
          [{ kind: fault.kind, regions }],
        )
        assert.match(open[0]?.text ?? '', fault.text)
        if (fault.noMailAt !== undefined) {
          // The fault also stops the tests, so the SMS is queued but waits for the outage's alert.
          const path = `/v1/pages?finding_id=${open[0]?.id}`
          assert.equal((await mailscout.api.get<{ data: unknown[] }>(path)).data.length, 1)
          return
        }
        // Some kinds wait two intervals for a test to fail, and then for a check, 30 seconds after the last.
        await monitorOf(fault).until('the warning by SMS', 75_000, () =>
          monitorOf(fault)
            .sms()
            .some(({ text }) => text.includes('WARNING')),
        )
      })

    test('mailscout check shows the same results, and warns only of bad ones', async () => {
      const cli = join(import.meta.dirname, '../../../../bin/cli.ts')
      const env = { NODE_EXTRA_CA_CERTS: lab.authority.certificateFile }
      const check = (domain: string) =>
        runInside(lab.host('north'), [process.execPath, cli, 'check', domain, '--slow=10', '--dkim=s1'], {
          env,
        })
      const [fine, stale] = await Promise.all([check('healthy.test'), check('stale.test')])
      assert.match(fine.stdout, /^OK - .*DKIM key +OK.*MTA-STS +OK.*DANE +advice/s)
      assert.match(stale.stdout, /^WARNING - .*DANE +WARNING +No TLSA record.*Fix: /s)
      assert.deepEqual([fine.code, stale.code], [0, 1])
    })

    test('SERVFAIL at one location is unknown there, and good at the other', async () => {
      const view = await viewOf(oneSided)
      for (const check of ['dnssec', 'mx', 'spf', 'dkim', 'dmarc'])
        assert.deepEqual(statusesOf(view, check), { north: 'good', south: 'unknown' }, check)
    })

    for (const [title, zone, detail] of [
      ['lists everything', blocklists.listsEverything, /seems to list every address/],
      ['refuses us by an error code', blocklists.answersErrorCode, /127.255.255.254/],
      ['refuses our queries', blocklists.refusesQueries, /failed with SERVFAIL/],
    ] as const)
      test(`a list that ${title} is unknown`, async () => {
        const view = await viewOf(healthy)
        assert.deepEqual(statusesOf(view, 'blocklist', zone), { north: 'unknown', south: 'unknown' })
        assert.match(view.checks.find(({ subject }) => subject.endsWith(zone))?.detail ?? '', detail)
      })

    test('the history has the removed record, and no change for a zone that was only re-signed', async () => {
      type Changed = { kind: string; before: string[]; after: string[] }
      const changesOf = async (name: string) => {
        const { id } = await observations.view(name)
        const changes = await mailscout.api.list<Changed>(`/v1/domains/${id}/changes`)
        return changes.map(({ kind, before, after }) => ({ kind, before, after }))
      }
      assert.deepEqual(await changesOf('nodmarc.test'), [{ kind: 'dmarc', before: sound.dmarc, after: [] }])
      assert.deepEqual(await changesOf('healthy.test'), [])
      assert.deepEqual(await changesOf('onesided.test'), [])
    })
  })

  describe('after the repairs', () => {
    before(async () => {
      await hosting.apply(domainsWith(({ repair }) => repair))
      await awaitAllGood()
    })

    for (const fault of faults)
      test(`the finding of ${fault.title} is cleared, and there never was another`, async () => {
        const isClosed = async () => (await findingsOf(fault, '&state=open')).length === 0
        await monitorOf(fault).until('the finding to close', 20_000, isClosed)
        assert.deepEqual(
          (await findingsOf(fault)).map(({ kind, close_reason }) => ({ kind, close_reason })),
          [{ kind: fault.kind, close_reason: 'cleared' }],
        )
      })

    test('the healthy domain and the one with SERVFAIL at one location never had a warning', async () => {
      for (const story of [healthy, oneSided]) assert.deepEqual(await findingsOf(story), [], story.name)
      assert.deepEqual(monitorOf(healthy).sms(), [])
    })

    test('domains whose mail still flowed had no incident and have full uptime', async () => {
      for (const story of stories.filter(({ noMailAt = [] }) => noMailAt.length < regions.length)) {
        const monitor = monitorOf(story)
        assert.deepEqual(await monitor.incidents(), [], story.name)
        const path = `/v1/monitors/${monitor.id}/availability`
        const { availability_min, outages } = await mailscout.api.get<Record<string, number>>(path)
        assert.deepEqual({ availability_min, outages }, { availability_min: 1, outages: 0 }, story.name)
      }
    })
  })
})
