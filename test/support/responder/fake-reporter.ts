/** The reporter below MAILSCOUT_PREFIX, with a fixed clock and stubs for the tools of the mail server. */
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { checker } from '../../../common/wire/schema.ts'
import { ServerReport, serverReportBytesMax } from '../../../common/wire/server-report.ts'
import { withIncludes } from '../../../scripts/includes.ts'

const sources = join(import.meta.dirname, '../../../responder')
const program = withIncludes(join(sources, 'reporter/main.sh'), join(sources, 'install'))
export const checkReport = checker(ServerReport, 'CONFIG_INVALID')

/** Five minutes into a year, in the server's zone of +01:00. */
export const nowS = Date.parse('2031-01-01T00:05:00+01:00') / 1000
/** As 2031-01-01T00:05:00. */
export const localTime = (ageS: number) => new Date((nowS + 3600 - ageS) * 1000).toISOString().slice(0, 19)
export const testId = (number: number) => `019ab0c0-1111-7000-8000-${String(number).padStart(12, '0')}`
export const token = 'the-token-of-this-reporter'

export class FakeReporter {
  readonly folder = mkdtempSync(join(tmpdir(), 'reporter-'))
  readonly #settings: Record<string, string>

  constructor(system: 'postfix' | 'exim') {
    onTestFinished(() => rmSync(this.folder, { recursive: true }))
    this.#settings = { system, token, return_domains: 'probe.example', responder_folders: this.at('state') }
    this.configure({
      exim_spool: this.at('spool'),
      exim_log: this.at('var/log/exim4/mainlog'),
      exim_drivers: 'address_pipe pipe mail_spool appendfile remote_smtp smtp remote_smtp_smarthost smtp',
    })
    this.write('program', program)
    this.write('etc/mailscout/responder.json', JSON.stringify({ addresses: ['scout@acme.example'] }))
    for (const name of ['spool/input', 'var/lib/mailscout-reporter'])
      mkdirSync(this.at(name), { recursive: true })
    this.tool('date', `case $1 in *z) echo ${nowS} +0100 ;; *) echo ${nowS} ;; esac`)
    for (const name of ['postqueue', 'postcat', 'journalctl']) this.tool(name, '')
    this.tool('getent', 'exit 2')
    this.setPostfix('')
  }

  at(name: string): string {
    return join(this.folder, name)
  }

  write(name: string, content: string | Uint8Array): void {
    mkdirSync(dirname(this.at(name)), { recursive: true })
    writeFileSync(this.at(name), content, { mode: 0o755 })
  }

  tool(name: string, script: string): void {
    this.write(`tools/${name}`, `#!/bin/sh\n${script}\n`)
  }

  /** A tool that prints these lines. */
  answer(name: string, lines: readonly string[], status = 0): void {
    this.write(`${name}.out`, lines.map((line) => `${line}\n`).join(''))
    this.tool(name, `cat ${this.at(`${name}.out`)}; exit ${status}`)
  }

  configure(settings: Record<string, string>): void {
    const all = Object.entries(Object.assign(this.#settings, settings))
    this.write('etc/mailscout/reporter.conf', all.map(([name, value]) => `${name}='${value}'\n`).join(''))
  }

  setPostfix(settings: string): void {
    const folder = `*queue_directory) echo ${this.at('spool')}`
    this.tool('postconf', `case $* in ${folder} ;; *relayhost*) echo '${settings}' ;; esac`)
  }

  run(...words: string[]): Promise<{ status: unknown; stdout: string; stderr: string }> {
    // To try another awk, put it first in the PATH.
    const env = { PATH: `${this.at('tools')}:${process.env.PATH}`, MAILSCOUT_PREFIX: this.folder }
    return new Promise((resolve) => {
      execFile('/bin/sh', [this.at('program'), ...words], { env }, (error, stdout, stderr) =>
        resolve({ status: error?.code ?? 0, stdout, stderr }),
      )
    })
  }

  /** What --print shows, checked as the coordinator would. */
  async report(): Promise<ServerReport> {
    const { stdout, ...rest } = await this.run('--print')
    expect(rest).toEqual({ status: 0, stderr: '' })
    expect(Buffer.byteLength(stdout)).toBeLessThanOrEqual(serverReportBytesMax)
    return checkReport(JSON.parse(stdout))
  }
}

/** One line for each part of each test, by the test's number. */
export const storiesOf = ({ tests }: ServerReport): string[] =>
  tests
    .toSorted((one, other) => one.id.localeCompare(other.id))
    .flatMap(({ id, ...parts }) =>
      Object.entries(parts).map(
        ([name, part]) => `${Number(id.slice(-12))} ${name} ${Object.values(part).map(String).join(' | ')}`,
      ),
    )
