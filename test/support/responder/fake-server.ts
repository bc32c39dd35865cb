/**
 * A fake mail server for install.sh, which works below MAILSCOUT_PREFIX. The tools of the mail server and the
 * user database are stubs. The installed responder is run as the mail server would run it.
 */
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect } from 'vitest'
import { scriptBeside } from '../../../coordinator/api/monitors/responder-files.ts'
import { buildResponder } from '../../../scripts/build-responder.ts'
import { root, target } from './mails.ts'

export const folder = mkdtempSync(join(tmpdir(), 'responder-install-'))
export const server = join(folder, 'server')
export const tools = join(folder, 'tools')
export const bundle = join(folder, 'mailscout-responder.cjs')
export const scriptPath = scriptBeside(bundle)
export const command = join(server, 'usr/local/bin/mailscout-responder')
export const configFile = 'etc/mailscout/responder.json'
export const forwardFile = 'home/scout/.forward'
export const pipeLine = `"|${command} || exit 75"`
export const eximLine = `"|/bin/sh -c '${command} 2>/dev/null || exit 75'"`

/** The PATH that the mail server gives to the programs it runs. */
export const path = [tools, dirname(process.execPath), '/usr/bin', '/bin'].join(':')
export const run = (file: string, args: string[], input = '', env: Record<string, string> = {}) => {
  const { status, stdout, stderr } = spawnSync(file, args, {
    input,
    encoding: 'utf8',
    env: { PATH: path, HOME: join(server, 'home/scout'), ...env },
  })
  return { status, stdout, stderr }
}

export const write = (name: string, text: string) => {
  mkdirSync(dirname(join(server, name)), { recursive: true })
  writeFileSync(join(server, name), text)
}
export const read = (name: string) => readFileSync(join(server, name), 'utf8')

export const tool = (name: string, script: string) => {
  writeFileSync(join(tools, name), `#!/bin/sh\n${script}\n`)
  chmodSync(join(tools, name), 0o755)
}

/** Every file with its content. */
export const everything = () =>
  Object.fromEntries(
    readdirSync(server, { recursive: true, withFileTypes: true })
      .filter((entry) => !entry.isDirectory())
      .map((entry) => join(entry.parentPath, entry.name))
      .map((file) => [relative(server, file), readFileSync(file, 'utf8')]),
  )

export const settings = ['--address', target, '--root-keys', root.x, '--return-domains', 'probe.example']
export const script = (...options: string[]) =>
  run('/bin/sh', [scriptPath, ...options], '', { MAILSCOUT_PREFIX: server })
export const install = (...options: string[]) => script('--program', bundle, ...settings, ...options)
export const installed = (...options: string[]) => {
  const { status, stdout, stderr } = install(...options)
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
  return stdout
}

/** Runs the pipe of the .forward. Exim splits the arguments itself; the others use a shell. */
export function deliver(mail: string, forward = forwardFile) {
  const line = /"\|(.*)"/.exec(read(forward))?.[1] ?? ''
  return run('/bin/sh', ['-c', /^\/bin\/sh -c '(.*)'$/.exec(line)?.[1] ?? line], mail)
}
export const letter = 'From: a@b.example\nSubject: hello\n\nHello!\n'
export const done = { status: 0, stdout: '', stderr: '' }

export const addUser = (shell = '/bin/sh') => {
  mkdirSync(join(server, 'home/scout'), { recursive: true })
  write('etc/passwd', `scout:x:1000:1000:Scout:${join(server, 'home/scout')}:${shell}\n`)
}
/** Exim and others provide their own sendmail. */
export const beServer = (program: string) => {
  rmSync(join(tools, 'sendmail'))
  tool(program, 'exit 1')
  symlinkSync(join(tools, program), join(tools, 'sendmail'))
}

/** Gives each test of the file a fresh server. */
export function useFakeServer(): void {
  beforeAll(() => buildResponder(bundle))
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  beforeEach(() => {
    rmSync(server, { recursive: true, force: true })
    rmSync(tools, { recursive: true, force: true })
    mkdirSync(tools)
    write('etc/passwd', 'root:x:0:0:root:/root:/bin/bash\n')
    write('etc/shells', '/bin/sh\n')
    write('etc/aliases', 'postmaster: root\n')
    // The replies go to a file.
    write(
      configFile,
      JSON.stringify({ sendmail: join(tools, 'answers'), addresses: ['old@customer.example'] }),
    )
    tool('answers', `cat >${join(server, 'answer')}`)
    tool('sendmail', 'exit 1')
    tool('su', 'shift 3; exec /bin/sh "$@"')
    tool('chown', '')
    tool('newaliases', `echo renewed >>${join(server, 'newaliases')}`)
    tool(
      'useradd',
      `[ "$1 $3 $4 $6" = "--prefix --create-home --shell --comment" ] || exit 1
mkdir -p "$2/home/$8" && echo "$8:x:1001:1001:$7:$2/home/$8:$5" >>"$2/etc/passwd"`,
    )
    tool('userdel', 'rm -r "$2/home/$4" && sed -i "/^$4:/d" "$2/etc/passwd"')
    tool(
      'postconf',
      `case "$*" in
      *allow_mail_to_commands) echo alias, forward ;;
      *' alias_maps') echo hash:/etc/aliases ;;
      *mydestination) echo localhost, customer.example ;;
    esac`,
    )
  })
}
