/**
 * One transcript per rule of the probe's own behaviour, run through its pure parts.
 * test/support/transcript.ts describes the format, and test/support/probe/probe-transcript.ts the events.
 *
 * `REWRITE=1 npx vitest run test/scenarios/probe-transcripts.test.ts` writes the current results into the
 * files. Review the diff.
 */
import { playProbeTranscript } from '../support/probe/probe-transcript.ts'
import { transcriptsIn } from '../support/transcript-files.ts'

transcriptsIn('testdata/probe', playProbeTranscript)
