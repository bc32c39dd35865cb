/** install.sh on servers whose configuration a panel or mail stack writes, and under SELinux. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import {
  beServer,
  bundle,
  configFile,
  everything,
  install,
  run,
  scriptPath,
  server,
  settings,
  tool,
  useFakeServer,
  write,
} from '../../support/responder/fake-server.ts'
import { firstInGate } from '../../support/thorough.ts'

useFakeServer()

/** From each product's installation scripts or manual. */
const layouts: Record<string, Record<string, string>> = {
  'Mail-in-a-Box': {
    'etc/mailinabox.conf': 'STORAGE_USER=user-data\nSTORAGE_ROOT=/home/user-data\n',
    'etc/postfix/main.cf': 'virtual_alias_maps=sqlite:/etc/postfix/virtual-alias-maps.cf\n',
  },
  cPanel: {
    'usr/local/cpanel/cpanel': '',
    'usr/local/cpanel/version': '11.126.0.5\n',
    'etc/exim.conf.local': '@PREROUTERS@\n',
    'etc/exim.conf': 'begin routers\nbegin transports\n',
  },
  DirectAdmin: {
    'usr/local/directadmin/directadmin': '',
    'etc/exim.conf': 'begin routers\n.include_if_exists /etc/exim.routers.pre.conf\nbegin transports\n',
  },
  Plesk: {
    'opt/psa/version': '18.0.70 Debian 12.0\n',
    'etc/postfix/main.cf': 'virtual_alias_maps = $virtual_maps, hash:/var/spool/postfix/plesk/virtual\n',
  },
  Zimbra: {
    'opt/zimbra/conf/zmconfigd.cf': 'SECTION mta\n',
    'opt/zimbra/common/conf/main.cf': 'virtual_alias_maps = proxy:ldap:/opt/zimbra/conf/ldap-vam.cf\n',
  },
}

function beStack(name: string): void {
  for (const [file, text] of Object.entries(layouts[name] ?? {})) write(file, text)
  if ('etc/exim.conf' in (layouts[name] ?? {})) beServer('exim')
}

function onTerminal(...options: string[]) {
  const command = ['sh', scriptPath, '--program', bundle, ...settings, ...options].map((word) => `'${word}'`)
  return run('script', ['-qec', command.join(' '), '/dev/null'], '', { MAILSCOUT_PREFIX: server })
}

describe.each(firstInGate(1, Object.keys(layouts)))('on %s', (name) => {
  const alternative = `Use a monitor of the type Forward instead. In ${name}, you set up its forward`

  test('a person is stopped before anything changes, and told what lasts', () => {
    beStack(name)
    rmSync(join(server, configFile))
    const before = everything()
    expect(onTerminal()).toMatchObject({ status: 1, stdout: expect.stringContaining(alternative) })
    expect(everything()).toEqual(before)
    expect(onTerminal('--force')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('installed for'),
    })
  })

  test('a script and an update are warned, and go on', () => {
    beStack(name)
    rmSync(join(server, configFile))
    expect(install()).toMatchObject({ status: 0, stderr: expect.stringContaining(alternative) })
    expect(onTerminal()).toMatchObject({ status: 0, stdout: expect.stringContaining('warning: ') })
  })
})

test("Zimbra is named although its Postfix is not the system's", () => {
  beStack('Zimbra')
  tool('postconf', 'exit 1')
  expect(install().stderr).toContain('managed by Zimbra')
})

test('a plain server gets no warning on a terminal', () => {
  rmSync(join(server, configFile))
  expect(onTerminal()).toMatchObject({ status: 0, stdout: expect.not.stringContaining('warning') })
})

test('a run that fails halfway names SELinux only if it is enforcing', () => {
  tool('useradd', 'exit 1')
  expect(install()).toMatchObject({ status: 1, stderr: expect.not.stringContaining('SELinux') })
  write('sys/fs/selinux/enforce', '1')
  expect(install().stderr).toContain('SELinux is enforcing, and may have denied this')
})
