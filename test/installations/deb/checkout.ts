/** A user with sudo, Node.js and a checkout on a test machine, as the README expects. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { checkout, copyCheckout } from '../../support/checkout.ts'
import { type Machine, shared } from './machine.ts'

let isShared = false

/** With its packages, because the machine has no registry. */
function shareCheckout(): void {
  const folder = join(shared, 'checkout')
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  copyCheckout(join(folder, 'mailscout'))
  const copy = `rm mailscout/node_modules; cp -aH "$0/node_modules" mailscout
    cp -a "$(dirname "$(readlink -f "$(command -v npm)")")/.." npm`
  execFileSync('sh', ['-ec', copy, checkout], { cwd: folder })
  isShared = true
}

/** Returns a function that turns a command into one that the user types in the checkout. */
export function addCheckout(machine: Machine, user: string): (command: string) => string {
  if (!isShared) shareCheckout()
  machine.run(`cp checkout/mailscout/node_modules/node-linux-*/bin/node /usr/local/bin
    ln -sf /shared/checkout/npm/bin/npm-cli.js /usr/local/bin/npm
    id ${user} || useradd --create-home ${user}
    echo '${user} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/${user}
    cp -a checkout/mailscout ~${user}; chown -R ${user}: ~${user}/mailscout; chmod 700 ~${user}`)
  return (command) => `runuser --login ${user} -c 'cd mailscout; ${command}'`
}
