/** A folder, the built-in probe or the main thread of `mailscout serve` hangs. Each takes a real minute. */

import { execFileSync, spawnSync } from 'node:child_process'
import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
} from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, type TestContext, test } from 'vitest'
import { hangMs } from '../../../common/host/hangs.ts'
import {
  builtInProbeId,
  ownCustomerId as customer_id,
} from '../../../coordinator/core/operations/built-in.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import { type Served, startServe } from '../../support/coordinator/served.ts'
import { adminSession } from '../../support/database/address.ts'
import { withPreparedDatabase } from '../../support/database/prepared.ts'
import { patienceMs } from '../../support/patience.ts'
import { pop3Server } from '../../support/servers/pop3-server.ts'
import { isThorough } from '../../support/thorough.ts'

const root = mkdtempSync(join(tmpdir(), 'mailscout-hangs-'))
// As root, the database runs as another user.
chmodSync(root, 0o755)
afterAll(() => rmSync(root, { recursive: true, force: true }))

const lacksNamespaces = spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status !== 0
const timeout = 8 * patienceMs
const afterHang = { timeout: hangMs + patienceMs, interval: 250 }

function settingsOf(name: string) {
  const folder = join(root, name)
  mkdirSync(folder)
  execFileSync('mkfifo', [join(root, `${name}.pipe`)])
  return {
    DATA_DIR: withPreparedDatabase(join(folder, 'data')),
    MAILSCOUT_TRIAL: 'on',
    MAILSCOUT_OPERATOR_PHONE: '+61491570006',
    MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
    MAILSCOUT_BACKUP_KEEP: '0',
    NODE_OPTIONS: `--import=${join(import.meta.dirname, '../../support/coordinator/block-on-signal.ts')}`,
    BLOCKING_PIPE: join(root, `${name}.pipe`),
    WATCHED_FOLDER: folder,
  }
}

const childrenOf = (pid: number): number[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number)

const probePidOf = ({ pid }: Served): number | undefined =>
  childrenOf(pid).find((child) => readFileSync(`/proc/${child}/cmdline`, 'utf8').includes('probe-program'))

/** The texts of the printed SMS, without their frames. */
const smsOf = (served: Served, keyword: string): string[] =>
  [...served.output().matchAll(/┐([^└]*)└/g)]
    .map(([, lines = '']) => lines.replace(/[│\s]+/g, ' ').trim())
    .filter((text) => text.includes(keyword))

async function signInAndConnect(served: Served, { expect }: TestContext): Promise<void> {
  await served.signIn()
  await expect
    .poll(async () => (await served.ask('GET', `/v1/probes/${builtInProbeId}`)).body, afterHang)
    .toMatchObject({ state: 'connected' })
}

test
  .skipIf(lacksNamespaces || !existsSync('/dev/fuse'))
  .concurrent(
    'with the backup folder hung, an outage alerts in time, a hung probe is replaced, and the backup is a fault',
    { timeout },
    async (context) => {
      const { expect, onTestFinished } = context
      const settings = settingsOf('backups')
      const backups = join(settings.WATCHED_FOLDER, 'share')
      mkdirSync(backups)
      // A FUSE mount that nobody serves, which only this installation sees.
      const descriptor = openSync('/dev/fuse', 'r+')
      const mount = 'mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 hung "$0" && exec "$@" 3<&-'
      const served = await startServe(
        { ...settings, MAILSCOUT_BACKUP_DIR: backups, MAILSCOUT_BACKUP_KEEP: '7' },
        undefined,
        { command: ['unshare', '--mount', 'sh', '-c', mount, backups], descriptor },
      )
      onTestFinished(async () => {
        closeSync(descriptor)
        await served.stop()
      })
      const startOutput = served.output()
      await signInAndConnect(served, context)
      const post = async (path: string, body: object) =>
        (await served.ask('POST', `/v1/${path}`, { customer_id, ...body })).body
      await served.ask('PATCH', '/v1/settings', { public_url: 'https://scout.example' })
      const contact = await post('contacts', {
        name: 'Ann',
        methods: [{ kind: 'sms', address: '+61491570156' }],
      })
      const steps = [{ after_s: 0, contact_ids: [contact.id] }]
      const policy = await post('escalation-policies', { name: 'Ann', steps })
      const server = await pop3Server()
      const { id } = await post('monitors', {
        name: 'POP',
        kind: 'pop3',
        target: { host: '127.0.0.1', port: server.port, tls: 'none' },
        escalation_policy_id: policy.id,
        period_s: 15,
        timeout_s: 10,
        slow_s: 9,
        retest_wait_s: 2,
        hard_confirm_s: 0,
      })
      const monitor = async () => (await served.ask('GET', `/v1/monitors/${id}`)).body
      await expect.poll(monitor, afterHang).toMatchObject({ decision: 'up' })
      const statedMs = (await monitor()).detection_bound_s * 1000
      await server[Symbol.asyncDispose]()
      await expect.poll(() => smsOf(served, 'DOWN POP'), { timeout: statedMs }).toHaveLength(1)

      const hungPid = probePidOf(served) ?? Number.NaN
      process.kill(hungPid, 'SIGUSR2')
      await expect.poll(served.output, afterHang).toContain('will be restarted: it hung for a minute')
      const builtIn = async () => (await served.ask('GET', '/v1/settings')).body.built_in_probe
      await expect.poll(builtIn, afterHang).toMatchObject({ state: 'running' })
      expect(probePidOf(served)).not.toBe(hungPid)

      const host = join(settings.DATA_DIR, 'postgres/sockets')
      const admin = connect({ host, port: 5432, user: 'postgres', database: 'postgres' }, adminSession)
      const afterFiveMinutes = async () => {
        await admin`update findings set since = now() - interval '5 min' where kind = 'backup'`
        return smsOf(served, 'MAILSCOUT FAULT Daily backup')
      }
      await expect
        .poll(afterFiveMinutes, afterHang)
        .toContainEqual(expect.stringContaining('has not answered'))
      await admin.end()
      expect(served.output().slice(startOutput.length)).not.toContain('synchronous')
      await served.stop()
    },
  )

if (isThorough)
  test.concurrent('a blocked main thread is reported, and keeps running where nothing would restart it', {
    timeout,
  }, async (context) => {
    const { expect, onTestFinished } = context
    const settings = { ...settingsOf('shell'), INVOCATION_ID: 'of a terminal', SYSTEMD_EXEC_PID: '1' }
    const served = await startServe(settings)
    onTestFinished(async () => void (await served.stop()))
    await signInAndConnect(served, context)
    const probePid = probePidOf(served)
    process.kill(served.pid, 'SIGUSR2')
    await expect
      .poll(() => smsOf(served, 'MAILSCOUT'), afterHang)
      .toEqual([expect.stringMatching(/MAILSCOUT DOWN .* its process hangs/)])
    await writeFile(settings.BLOCKING_PIPE, 'go on')
    await expect.poll(() => smsOf(served, 'MAILSCOUT UP'), afterHang).toHaveLength(1)
    expect(smsOf(served, 'MAILSCOUT DOWN')).toHaveLength(1)
    expect(probePidOf(served)).toBe(probePid)
    expect(await served.stop()).toBe(0)
  })

test
  .skipIf(lacksNamespaces)
  .concurrent(
    'as PID 1, a blocked process alerts and ends, and its successor reports the recovery',
    { timeout },
    async (context) => {
      const { expect, onTestFinished } = context
      const settings = settingsOf('container')
      const command = ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child']
      const blocked = await startServe(settings, undefined, { command })
      onTestFinished(async () => void (await blocked.stop('SIGKILL')))
      await signInAndConnect(blocked, context)
      process.kill(childrenOf(blocked.pid)[0] ?? Number.NaN, 'SIGUSR2')
      await blocked.exited
      expect(smsOf(blocked, 'MAILSCOUT')).toEqual([expect.stringContaining('its process hangs')])

      const next = await startServe({ ...settings, PORT: new URL(blocked.url).port })
      onTestFinished(async () => void (await next.stop()))
      await expect.poll(() => smsOf(next, 'MAILSCOUT'), afterHang).toEqual([expect.stringContaining('UP')])
    },
  )
