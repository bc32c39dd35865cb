/**
 * One transcript per evaluation rule: its rationale, the events, and the resulting statuses, confirmation
 * rounds and notifications. test/support/transcript.ts describes the format, and
 * test/support/evaluation/transcript.ts the events.
 *
 * By default each location tests every 20 min: eu 0:00, 20:00, …; us 6:40, 26:40, …; ap 13:20, 33:20, … The
 * timeout is 10 min, the re-test delay 30 s and the quorum two.
 *
 * `REWRITE=1 npx vitest run test/scenarios/evaluation-transcripts.test.ts` writes the current results into
 * the files. Review the diff.
 */
import { playTranscript } from '../support/evaluation/transcript.ts'
import { transcriptsIn } from '../support/transcript-files.ts'

transcriptsIn('testdata', (transcript) => playTranscript(transcript).told)
