/** Every bound on what comes from outside, with its reason. A bound of one part only stands in that part. */
import { dayMs, hourMs, minuteMs } from './durations.ts'

/** The year 2200, in ms since 1970. No time on the wire is later. */
export const timeMsMax = 7_258_118_400_000
export const durationMsMax = 30 * dayMs
/** The clocks of two machines may differ this much before one refuses what the other has signed. */
export const clockToleranceMs = 60_000

/** A page holds at most 500 assignments of about 700 bytes, base64 in a JWS: 470 KiB. */
export const frameBytesMax = 1024 * 1024
/** Small, because one changed monitor makes its whole page travel again. */
export const assignmentsPerChunkMax = 500
/** Of the longest kind, encrypted and base64 in a JWS, one takes 2 KiB of a frame. */
export const secretsPerFrameMax = 400
export const passwordCharsMax = 256
/** Microsoft's are the longest in use, with about 3,000. */
export const accessTokenCharsMax = 12_000
/** A root and two intermediate certificates with RSA keys of 4096 bits, as PEM. */
export const caCharsMax = 7000
/** A result has about 1 KiB, so a batch stays well below a frame. */
export const resultsPerBatchMax = 200
/** Results that are a week old are of no use to a judgement. */
export const resultAgeMsMax = 7 * dayMs
/** A batch is sealed when it is sent: an older one is a replay. */
export const batchAgeMsMax = 10 * minuteMs
/** A job must start soon, or its evidence answers another question. */
export const jobStartMsMax = 90_000
/** A probe goes on by itself for three days without a coordinator. */
export const manifestValidMs = 72 * hourMs
export const manifestRenewMs = hourMs
/** A probe certificate is valid for 14 days, and renewed once less than 7 are left. */
export const certificateValidMs = 14 * dayMs
export const certificateRenewMs = 7 * dayMs
/** The coordinator sends a ping this often. After three missed pings the link counts as dead. */
export const heartbeatMs = 15_000
export const linkSilenceMsMax = 45_000
/** Late mail is still noted for a day. */
export const lateMailMsMax = dayMs
/** The most routes that a survey tests: five mail servers with both address families. */
export const routesMax = 10
/** Each discovery opens some 30 connections. The coordinator asks for no more, and the probe runs no more. */
export const discoveriesPerProbeMax = 8
/** Mail servers bounce a message after about 25 `Received` headers, and a round trip has two legs. */
export const hopsMax = 50
/** The text of a mail server's reply kept as evidence; RFC 5321 §4.5.3.1.5 allows 512 octets a line. */
export const responseCharsMax = 1000

/**
 * A probe starts control trips no more often than this. A responder answers it 600 times an hour for one
 * address, and in a long outage the proof of its health must not run out.
 */
export const controlTurnMs = 7000
