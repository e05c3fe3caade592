import { testTranscripts } from '../../../../support/transcript-tests.ts';
import { Transcript } from './transcript.ts';

testTranscripts(import.meta.dirname, () => new Transcript());
