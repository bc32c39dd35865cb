/**
 * The rules of the judgement, a file for each: why, what happens, and the decisions, questions and pages that
 * follow. test/support/transcript.ts says how they are written, and test/support/evaluation-transcript.ts
 * what may happen in them.
 *
 * At the defaults a test starts every 20 min from each vantage: eu 0:00, 20:00, …; us 6:40, 26:40, …;
 * ap 13:20, 33:20, … Timeout 10 min, re-test after 30 s, two witnesses.
 *
 * `REWRITE=1 npx vitest run test/scenarios/evaluation-transcripts.test.ts` writes the present results into
 * the files. Read the difference.
 */
import { playTranscript } from '../support/evaluation-transcript.ts'
import { transcriptsIn } from '../support/transcript-files.ts'

transcriptsIn('testdata', (transcript) => playTranscript(transcript).told)
