/** The entry point of `mailscout dmarc FILE…`. It needs no coordinator and stores nothing. */
import { parseArgs } from 'node:util'
import { readDnsServers, SettingsReader } from '../common/config.ts'
import { errorMessage } from '../common/errors.ts'
import { systemRuntime as runtime } from '../common/runtime.ts'
import { summarizeFiles } from './dmarc/summarize.ts'
import { problemLines, summaryText } from './dmarc/text.ts'

const help = `mailscout dmarc [--json] [--no-dns] FILE…: summarizes DMARC and TLS reports, by domain

  FILE       XML, JSON, gzip, zip, a message (.eml), an mbox file, a folder or Maildir, or - for stdin
  --json     prints the summaries as the API does, and what was read from each file
  --no-dns   looks up no names: senders are then mostly shown by IP address

It asks the system's resolvers, or those in MAILSCOUT_DNS. The exit status is 1 if a file was refused.`

const flag = { type: 'boolean' } as const

function readArguments() {
  try {
    const options = { json: flag, 'no-dns': flag, help: { ...flag, short: 'h' } }
    const { values, positionals } = parseArgs({ options, allowPositionals: true })
    if (positionals.length === 0 && !values.help) throw new Error('dmarc needs the name of a file')
    const settings = new SettingsReader(process.env)
    const servers = readDnsServers(settings)
    settings.finish()
    return { ...values, paths: positionals, servers }
  } catch (error) {
    console.error(`mailscout: ${errorMessage(error).split('. To specify')[0]}\n\n${help}`)
    return process.exit(64)
  }
}

const { paths, servers, ...flags } = readArguments()
// A reader such as `head` may close the pipe early.
process.stdout.on('error', () => {})
if (flags.help) console.log(help)
else {
  const result = await summarizeFiles(paths, flags['no-dns'] ? null : { runtime, servers })
  const width = Math.min(process.stdout.columns || 100, 110)
  process.stdout.write(`${flags.json ? JSON.stringify(result, null, 2) : summaryText(result, width)}\n`)
  for (const line of problemLines(result)) console.error(`mailscout: ${line}`)
  process.exitCode = result.files.some(({ status }) => status === 'refused') ? 1 : 0
}
