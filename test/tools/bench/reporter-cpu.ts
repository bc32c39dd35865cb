/**
 * One run of the reporter at a million messages a day, beside that of 0.6.0 on the same log, which grows by a
 * minute between runs. All mail is outgoing, from 5,000 logins, and a twentieth is rejected. The queue is
 * empty and the post is a stub, because both cost the two versions the same.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { ServerReport } from '../../../common/wire/server-report.ts'
import { withIncludes } from '../../../scripts/includes.ts'
import { checkOutRelease } from '../../support/released.ts'
import { exchangers, MailLog, type Provider, type System, systems } from '../../support/responder/mail-log.ts'
import { median, type Row } from './report.ts'
import { sized } from './size.ts'

const perMinute = sized(700, 20)
const runs = sized(7, 1)
const providers = Object.keys(exchangers) as Provider[]
const rejection = { reply: '550 5.7.1 Unfortunately, part of their network is on our block list (S3150).' }

const programOf = (root: string) =>
  withIncludes(join(root, 'responder/reporter/main.sh'), join(root, 'responder/install'))

function cpuMsOf(program: string, folder: string): number {
  const env = { PATH: `${folder}/tools:${process.env.PATH}`, MAILSCOUT_PREFIX: folder }
  const times = execFileSync('sh', ['-ec', 'sh "$0"; times', join(folder, program)], { env }).toString()
  const parts = [...times.matchAll(/(\d+)m([\d.]+)s/g)]
  return parts.reduce((sum, [, minutes, seconds]) => sum + (Number(minutes) * 60 + Number(seconds)) * 1000, 0)
}

function measure(system: System, folder: string, released: string): Row {
  function write(name: string, text: string): void {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text, { mode: 0o755 })
  }
  const tool = (name: string, script = '') => write(`tools/${name}`, `#!/bin/sh\n${script}\n`)
  const logFile = join(folder, 'var/log/mail.log')
  write('ours', programOf(join(import.meta.dirname, '../../..')))
  write('released', released)
  write(
    'etc/mailscout/reporter.conf',
    `system=${system} url=http://127.0.0.1/ exim_log=${logFile}
    exim_drivers='remote_smtp smtp' return_domains=probe.example`,
  )
  for (const name of ['var/log/mail.log', 'var/lib/mailscout-reporter/status']) write(name, '')
  for (const name of ['postconf', 'postqueue']) tool(name)
  tool('curl', `cat >${folder}/posted; echo @result 204 127.0.0.1`)

  const log = new MailLog(system, 1_900_000_000)
  let serial = 0
  function pass(minutes: number): void {
    for (let at = 0; at < minutes * perMinute; at++) {
      log.nowS += 60 / perMinute
      const provider = providers[++serial % providers.length] ?? 'other'
      log.send({ login: `user${serial % 5000}`, provider, ...(serial % 20 === 0 && rejection) })
    }
    appendFileSync(logFile, log.take())
    tool('date', `echo ${Math.ceil(log.nowS)} +0000`)
  }
  function counted(): number {
    const { traffic }: ServerReport = JSON.parse(readFileSync(join(folder, 'posted'), 'utf8'))
    assert.ok(traffic?.is_partial === false)
    return traffic.providers.reduce((sum, { delivered, rejected }) => sum + delivered + rejected, 0)
  }

  // A longer log would cost both versions more, and so flatter the ratio.
  pass(35)
  cpuMsOf('ours', folder)
  const before = counted()
  const pairs = Array.from({ length: runs }, () => {
    pass(1)
    return { floor: cpuMsOf('released', folder), ours: cpuMsOf('ours', folder) }
  })
  assert.equal(counted() - before, runs * perMinute)
  const [ours, floor] = [median(pairs.map((pair) => pair.ours)), median(pairs.map((pair) => pair.floor))]
  const [ratio, goal] = [ours / floor, 'at most 1.5 times 0.6.0']
  return { row: `reporter-cpu, ${system}`, ours, floor, ratio, goal, met: ratio <= 1.5, unit: 'ms', runs }
}

export async function benchReporterCpu(): Promise<Row[]> {
  const folder = mkdtempSync(join(tmpdir(), 'reporter-cpu-'))
  try {
    const released = programOf(checkOutRelease('0.6', join(folder, 'release')))
    return systems.map((system) => measure(system, join(folder, system), released))
  } finally {
    rmSync(folder, { recursive: true })
  }
}
