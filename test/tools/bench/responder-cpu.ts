/** `responder-cpu`: the mail server's CPU time per test message, compared with a minimal Node program. */
import { execFileSync } from 'node:child_process'
import { renameSync, writeFileSync } from 'node:fs'
import { shProgramPath } from '../../../coordinator/api/monitors/responder-files.ts'
import { BuiltResponder } from '../../support/responder/built-responder.ts'
import { makeTestMail, target } from '../../support/responder/mails.ts'
import { median, type Row } from './report.ts'
import { sized } from './size.ts'

const runs = sized(5, 1)
const mailsPerRun = sized(20, 1)
const listed = 10_000
/** The minimum that any Node responder needs to verify a signature and send a reply. */
const leastProgram = "require('node:crypto'); require('node:child_process').spawnSync('./sendmail')"

export async function benchResponderCpu(): Promise<Row[]> {
  const site = new BuiltResponder()
  try {
    await site.build()
    const others = Array.from({ length: listed - 1 }, (_, number) => `scout@customer-${number}.example`)
    site.configure({ sendmail: site.at('sendmail'), addresses: [...others, target] })
    renameSync(site.at('responder.json'), site.at('long.json'))
    site.configure({ sendmail: site.at('sendmail') })
    writeFileSync(site.at('sendmail'), '#!/bin/sh\nexec cat >/dev/null\n', { mode: 0o755 })
    writeFileSync(site.at('mail'), makeTestMail())
    writeFileSync(site.at('least.cjs'), leastProgram)
    const node = [process.execPath, '--jitless', 'mailscout-responder.cjs']
    const measured = Array.from({ length: runs }, () => ({
      least: cpuMs(site, 'responder.json', [process.execPath, '--jitless', 'least.cjs']),
      node: cpuMs(site, 'responder.json', node),
      nodeLong: cpuMs(site, 'long.json', node),
      sh: cpuMs(site, 'responder.json', ['sh', shProgramPath]),
      shLong: cpuMs(site, 'long.json', ['sh', shProgramPath]),
    }))
    if (site.journal().filter(({ msg }) => msg === 'answered').length !== 4 * runs * mailsPerRun)
      throw new Error('not every mail was answered')
    const of = (form: keyof (typeof measured)[number]) => median(measured.map((run) => run[form]))
    return [
      rowOf('responder-cpu', of('node'), of('least'), 1.3),
      rowOf('responder-cpu sh', of('sh'), of('node'), 1),
      rowOf('responder-cpu 10,000 addresses', of('nodeLong'), of('node'), 1.3),
      rowOf('responder-cpu sh 10,000 addresses', of('shLong'), of('sh'), 1.3),
    ]
  } finally {
    site.remove()
  }
}

function rowOf(row: string, ours: number, floor: number, most: number): Row {
  const ratio = ours / floor
  return { row, ours, floor, ratio, goal: `at most ${most}`, met: ratio <= most, unit: 'ms CPU', runs }
}

/** Per message, including child processes. */
function cpuMs(site: BuiltResponder, config: string, command: readonly string[]): number {
  // A here-string is a pipe, which is what mail servers use. For a file, Node would load other modules.
  const loop = `for _ in {1..${mailsPerRun}}; do "$@" <<<"$mail" 2>/dev/null; done`
  const script = `mail=$(<mail); { time ${loop}; } 2>&1`
  const env = { PATH: process.env.PATH, TIMEFORMAT: '%U %S', MAILSCOUT_RESPONDER_CONFIG: config }
  const said = execFileSync('bash', ['--norc', '-c', script, 'bash', ...command], { cwd: site.folder, env })
  const [userS, systemS] = String(said).split(' ')
  return ((Number(userS) + Number(systemS)) * 1000) / mailsPerRun
}
