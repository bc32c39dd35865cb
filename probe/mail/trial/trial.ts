/** What the steps of one trial share, including its time. */
import { secondMs } from '../../../common/durations.ts'
import { type Runtime, uuidv7 } from '../../../common/runtime.ts'
import { within } from '../../../common/smtp/submit.ts'
import type { ProbeConfig } from '../../config.ts'
import type { Port25Evidence } from '../../doctor/port-25.ts'
import type { Guard } from '../../inbox/allowed-address.ts'
import type { SharedListener } from '../../inbox/shared-listener.ts'
import type { ReadCredentials } from '../../relay/credentials.ts'
import { findHeloName } from '../../sending/helo-name.ts'
import { guardOf } from '../central.ts'

export type TrialParts = {
  runtime: Runtime
  signal: AbortSignal
  /** For both servers. */
  credentials: ReadCredentials
  listener: SharedListener
  /** Needed without a relay. */
  tryPort25?: (deadlineMs: number) => Promise<Port25Evidence>
}

export type Trial = TrialParts & {
  /** It is in the message's subject. */
  id: string
  address: string
  guard: Guard
  dnsServers: readonly string[]
  heloName(): Promise<string | undefined>
  /** Monotonic. */
  endMs: number
  /** How long the next exchange may take. */
  stepMs(): number
  lookUp<T>(pending: Promise<T>): Promise<T>
}

export type Receiver = { hasMessage(): Promise<boolean>; close(): Promise<void> }

/** An HTTP request waits for the result, and proxies commonly give up after a minute. */
const trialMsMax = 40 * secondMs
const stepMsMax = 15 * secondMs
const stepMsMin = 2 * secondMs

export function beginTrial(address: string, config: ProbeConfig, parts: TrialParts): Trial {
  const { runtime, signal } = parts
  const endMs = runtime.monotonicMs() + trialMsMax
  const stepMs = () => Math.max(stepMsMin, Math.min(stepMsMax, Math.round(endMs - runtime.monotonicMs())))
  const lookUp: Trial['lookUp'] = (pending) => within({ runtime, signal, deadlineMs: stepMs() }, pending)
  const heloName = () => findHeloName(config, runtime, signal)
  const network = { guard: guardOf(config), dnsServers: config.dnsServers }
  return { ...parts, ...network, id: uuidv7(runtime), address, heloName, endMs, stepMs, lookUp }
}
