/** The command line of `mailscout setup`. */
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { errorMessage } from '../../common/errors.ts'

const help = `mailscout setup [NAME] [--from FOLDER]: finishes installing the service; run it with sudo

  NAME           the host's DNS name, for which Mailscout gets a certificate. Ports 80 and 443 must be
                 open. This accepts the terms of the certificate authority, by default Let's Encrypt
  --from FOLDER  the data of a trial (default: that of your "npm run serve", if there is any)

A trial is stopped, its data is copied into the service, and it does not start again.`

/** `settings`: the variables to give the service. Ends the process after the help or a mistake. */
export function readRequest(args: string[]): { settings: Record<string, string>; from: string | undefined } {
  try {
    const { values, positionals } = parseArgs({
      args,
      allowPositionals: true,
      options: { from: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
    })
    const [name, ...more] = positionals
    if (values.help || name === 'help') {
      console.log(help)
      process.exit(0)
    }
    if (more.length > 0) throw new Error('it takes one name')
    return {
      settings: name?.trim() ? { MAILSCOUT_HOST_NAME: name.trim() } : {},
      from: values.from && resolve(values.from),
    }
  } catch (error) {
    console.error(`mailscout setup: ${errorMessage(error)}\n\n${help}`)
    process.exit(64)
  }
}
