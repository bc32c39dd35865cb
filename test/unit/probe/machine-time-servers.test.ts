/** Which time servers a machine is configured to use, from its files as its distribution writes them. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { createClock } from '../../../probe/clock.ts'
import { machineTimeServers } from '../../../probe/machine-time-servers.ts'
import { recordingLogger, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { ntpServer } from '../../support/servers/ntp-server.ts'

/** A machine with these files. */
function machine(files: Record<string, string>) {
  const { path: root, remove } = temporaryDirectory()
  onTestFinished(remove)
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  for (const [name, text] of Object.entries(files)) write(name, text)
  const { logger, lines } = recordingLogger()
  const servers = machineTimeServers(logger, root)
  return {
    servers,
    /** Includes the port unless it is 123. */
    names: () => servers().map(({ host, port }) => (port === 123 ? host : `${host}:${port}`)),
    told: () => lines.map(({ msg }) => msg),
    write,
    remove: (name: string) => rmSync(join(root, name), { recursive: true }),
  }
}

const timesyncdRuns = { 'run/systemd/timesync/synchronized': '' }
const timesyncdDefaults = `# Entries in this file show the compile time defaults.
[Time]
#NTP=
#FallbackNTP=0.distribution.example 1.distribution.example
#RootDistanceMaxSec=5
`

it.each<[string, Record<string, string>, string[]]>([
  [
    'chrony, with what it had by DHCP',
    {
      'etc/chrony/chrony.conf':
        '# pool old.example\npool 2.distribution.example iburst\nsourcedir /etc/chrony/sources.d\nallow 10.0.0.0/8\n',
      'etc/chrony/sources.d/own.sources': 'server 10.0.0.1 iburst port 1123 prefer\n',
      'etc/chrony/sources.d/README': 'server NAME adds a server\n',
      'run/chrony-dhcp/eth0.sources': 'server 10.0.0.2 iburst\n',
    },
    ['2.distribution.example', '10.0.0.1:1123', '10.0.0.2'],
  ],
  [
    'chrony at its other place',
    { 'etc/chrony.conf': 'Server fd00::1\r\nrefclock PHC /dev/ptp0\r\n' },
    ['fd00::1'],
  ],
  [
    'ntpsec before an old ntpd',
    { 'etc/ntpsec/ntp.conf': 'pool a.example iburst # the next one\n', 'etc/ntp.conf': 'server b.example\n' },
    ['a.example'],
  ],
  [
    'ntpd, but not the clock that is plugged in',
    { 'etc/ntp.conf': 'driftfile /x\nserver 127.127.1.0\n  server -4 b.example\nrestrict b.example\n' },
    ['b.example'],
  ],
  [
    'timesyncd, with a drop-in',
    {
      ...timesyncdRuns,
      'etc/systemd/timesyncd.conf': timesyncdDefaults,
      'etc/systemd/timesyncd.conf.d/own.conf': '[Time]\nNTP=a.example  b.example\n',
    },
    ['a.example', 'b.example'],
  ],
  [
    'timesyncd, where an empty line forgets what stands before it',
    { ...timesyncdRuns, 'etc/systemd/timesyncd.conf': '[Time]\nNTP=a.example\nNTP=\nNTP=b.example\n' },
    ['b.example'],
  ],
  [
    'timesyncd as it was built',
    { ...timesyncdRuns, 'etc/systemd/timesyncd.conf': timesyncdDefaults },
    ['0.distribution.example', '1.distribution.example'],
  ],
  [
    'timesyncd that may ask nobody',
    { ...timesyncdRuns, 'etc/systemd/timesyncd.conf': `${timesyncdDefaults}FallbackNTP=\n` },
    [],
  ],
  ['nobody where timesyncd does not run', { 'etc/systemd/timesyncd.conf': timesyncdDefaults }, []],
  ['nobody in a container', {}, []],
])('the servers are those of %s', (_, files, expected) => {
  expect(machine(files).names()).toEqual(expected)
})

it('a configuration change is detected, and logged once', () => {
  const { names, told, write, remove } = machine({})
  names()
  names()
  write('etc/chrony.conf', 'server a.example\n')
  expect(names()).toEqual(['a.example'])
  names()
  remove('etc/chrony.conf')
  names()
  const none = expect.stringMatching(/has no time server.*coordinator estimates.*MAILSCOUT_NTP/)
  expect(told()).toEqual([none, expect.stringMatching(/this machine's time servers: a\.example$/), none])
})

it("the clock check uses the machine's time servers", async () => {
  const { address } = await ntpServer({ aheadMs: 60_000 })
  const { servers } = machine({ 'etc/chrony.conf': `server ${address.host} port ${address.port}\n` })
  const clock = createClock({ runtime: systemRuntime, servers, logger: recordingLogger().logger })
  await clock.check()
  expect(Math.round((clock.reading()?.offsetMs ?? 0) / 10_000)).toBe(6)
})
