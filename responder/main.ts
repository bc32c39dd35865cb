#!/usr/bin/env node
/** Entry point. `pipe` is the default and runs for every message, so the rest loads on demand. */
import { errorMessage } from '../common/errors.ts'
import { systemRuntime as runtime } from '../common/runtime.ts'
import { complaint, runPipe, watchdogMs } from './pipe.ts'
import type { ServiceOptions } from './service.ts'
import { responderVersion } from './version.ts'

const receivedAtMs = runtime.wallMs()

const usage = `mailscout-responder ${responderVersion}: replies to signed Mailscout test messages

  mailscout-responder [pipe]                            reads a message from stdin; exit status 0 or 75
  mailscout-responder sink --listen HOST:PORT|PATH      runs as an SMTP and LMTP server
  mailscout-responder agent [FILE] [--once]             reads the mailboxes listed in agent.json or FILE;
                                                        --once: checks once, exit status 1 on error
  mailscout-responder drop-folder FOLDER [--utc-offset +01:00]
                                                        replies to messages saved in a folder
  mailscout-responder imail [SERVER] [FROM] FILE        runs as an IMail program alias
  mailscout-responder explain < MAIL                    shows why a message gets a reply or not; sends nothing
  mailscout-responder check-settings                    reads the configuration; exit status 78 on error
  mailscout-responder doctor [USER] [--send [ADDRESS]]  checks this mail host and suggests fixes;
                                                        --send: also sends a message to the test address

Configuration: /etc/mailscout/responder.json, or the file set in MAILSCOUT_RESPONDER_CONFIG.
On Windows: %ProgramData%\\Mailscout\\responder.json
`

const [mode = 'pipe', ...options] = process.argv.slice(2)
if (mode === 'pipe') void pipe()
else if (mode === 'sink') void sink(options)
else if (mode === 'agent') void agent(options)
else if (mode === 'drop-folder') void dropFolder(options)
else if (mode === 'imail') void imail(options)
else if (mode === 'explain' && options.length === 0) void explain()
else if (mode === 'check-settings') void checkSettings()
else if (mode === 'doctor') void doctor(options)
// A typo in an alias also ends up here. Any status other than 75 would bounce messages until someone notices.
else end(mode === '--help' || mode === '--version' ? 0 : 75, usage)

async function pipe(): Promise<void> {
  const fail = (text: string) => end(75, `${complaint(text)}\n`)
  // The reply may already have been sent by then. The mail server retries, and the probe ignores a second
  // reply.
  runtime.setTimer(watchdogMs, () => fail(`timed out after ${watchdogMs / 1000} s`))
  process.on('uncaughtException', (error) => fail(errorMessage(error)))
  process.on('unhandledRejection', (error) => fail(errorMessage(error)))
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
    process.on(signal, () => fail(`ended by ${signal}`))
  const status = await runPipe({
    input: process.stdin,
    async answer(raw) {
      const { answer } = await import('./pipe-answer.ts')
      await answer(raw, { environment: process.env, receivedAtMs, runtime })
    },
    complain: (line) => process.stderr.write(`${line}\n`),
  })
  process.exit(status)
}

async function sink(args: readonly string[]): Promise<void> {
  const { readSinkOptions, runSink } = await import('./sink/sink-main.ts')
  await serve(readSinkOptions(args), runSink)
}

async function agent(args: readonly string[]): Promise<void> {
  const { readAgentOptions, runAgents } = await import('./agent/agent-main.ts')
  await serve(readAgentOptions(args), runAgents)
}

async function dropFolder(args: readonly string[]): Promise<void> {
  const { readDropFolderOptions, runDropFolder } = await import('./files/drop-folder-main.ts')
  await serve(readDropFolderOptions(args), runDropFolder)
}

/** For the modes that run until they are stopped. */
async function serve<Options extends object>(
  options: NoInfer<Options> | { error: string },
  run: (options: Options, surroundings: ServiceOptions) => Promise<void>,
): Promise<void> {
  if ('error' in options) end(64, `mailscout-responder: ${options.error}\n\n${usage}`)
  try {
    await run(options, { environment: process.env, runtime })
    process.exit(0)
  } catch (error) {
    end(1, `mailscout-responder: ${errorMessage(error)}\n`)
  }
}

async function imail(args: readonly string[]): Promise<void> {
  try {
    const { runImail } = await import('./files/imail-main.ts')
    await runImail(args, { environment: process.env, receivedAtMs, runtime })
    process.exit(0)
  } catch (error) {
    end(75, `${complaint(errorMessage(error))}\n`)
  }
}

async function explain(): Promise<void> {
  try {
    const { runExplain } = await import('./doctor/explain-main.ts')
    const { text, status } = await runExplain(process.stdin, {
      environment: process.env,
      receivedAtMs,
      runtime,
    })
    process.stdout.write(text, () => process.exit(status))
  } catch (error) {
    end(75, `mailscout-responder: ${errorMessage(error)}\n`)
  }
}

async function checkSettings(): Promise<void> {
  try {
    const { readResponderConfig } = await import('./config.ts')
    readResponderConfig(process.env)
    process.exit(0)
  } catch (error) {
    end(78, `${errorMessage(error)}\n`)
  }
}

async function doctor(args: readonly string[]): Promise<void> {
  try {
    const { runDoctor } = await import('./doctor/doctor-main.ts')
    const program = [process.execPath, ...process.execArgv, process.argv[1] ?? '']
    const found = await runDoctor(args, { environment: process.env, runtime, program })
    process.stdout.write(found.text, () => process.exit(found.status))
  } catch (error) {
    end(1, `mailscout-responder: ${errorMessage(error)}\n`)
  }
}

function end(status: number, text: string): never {
  const stream = status === 0 ? process.stdout : process.stderr
  stream.write(text)
  process.exit(status)
}
