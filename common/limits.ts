/** Limits on external input, each with its reason. Limits of a single part are defined there. */
import { dayMs, hourMs, minuteMs } from './durations.ts'

/** The year 2200, in ms since 1970. No time on the wire is later. */
export const timeMsMax = 7_258_118_400_000
export const durationMsMax = 30 * dayMs
/** The clock skew allowed between two machines before one rejects what the other has signed. */
export const clockToleranceMs = 60_000

/** A chunk has at most 500 assignments of about 700 bytes, which is 470 KiB as base64 in a JWS. */
export const frameBytesMax = 1024 * 1024
/** Small, because one changed monitor causes its whole chunk to be resent. */
export const assignmentsPerChunkMax = 500
/** The longest secret takes 2 KiB of a frame, once encrypted and base64-encoded in a JWS. */
export const secretsPerFrameMax = 400
/** Probes reject a manifest with more reference servers. */
export const referencesMax = 20
export const passwordCharsMax = 256
/** Microsoft's are the longest in use, at about 3,000 characters. */
export const accessTokenCharsMax = 12_000
/** A root and two intermediate certificates with RSA keys of 4096 bits, as PEM. */
export const caCharsMax = 7000
/** A result has about 1 KiB, so a batch stays well below a frame. */
export const resultsPerBatchMax = 200
/** Results that are a week old are of no use for evaluation. */
export const resultAgeMsMax = 7 * dayMs
/** A batch is signed when it is sent, so an older one is a replay. */
export const batchAgeMsMax = 10 * minuteMs
/** A job must start soon, or its result is no longer relevant to the request. */
export const jobStartMsMax = 90_000
/** A probe keeps testing for three days without a coordinator. */
export const manifestValidMs = 72 * hourMs
export const manifestRenewMs = hourMs
/** A probe certificate is valid for 14 days, and renewed once less than 7 are left. */
export const certificateValidMs = 14 * dayMs
export const certificateRenewMs = 7 * dayMs
/** The coordinator sends a ping this often. After three missed pings the link counts as dead. */
export const heartbeatMs = 15_000
export const linkSilenceMsMax = 45_000
/** Late replies are still recorded for a day. */
export const lateMailMsMax = dayMs
/** How long monitors of one server share a route check's sessions. Less than the interval of those checks. */
export const routeSharedMsMax = 50 * 60_000
/** The most routes that a route check tests: five mail servers with both address families. */
export const routesMax = 10
/** Each discovery opens about 30 connections. Both the coordinator and the probe enforce this limit. */
export const discoveriesPerProbeMax = 8
/** Mail servers bounce a message after about 25 `Received` headers, and a round trip goes both ways. */
export const hopsMax = 50
/** How much of a server's response is kept as evidence. RFC 5321 §4.5.3.1.5 allows 512 octets per line. */
export const responseCharsMax = 1000

/**
 * The minimum interval between a probe's self-checks. A responder replies to one address at most 600 times an
 * hour, and self-checks must not exhaust that during a long outage.
 */
export const selfCheckIntervalMsMin = 7000

/** How long one DNS query waits. A resolver needs seconds if the first name server that it tries is down. */
export const dnsQueryMsMax = 3500

/** How long a mail server is taken to remember a name that has left DNS. */
export const dnsCacheMs = hourMs

/** The longest time between two health reports of a connected probe. */
export const healthReportMsMax = 30_000
