import { testTranscripts } from '../transcript-tests.ts';
import { Transcript } from './transcript.ts';

testTranscripts(import.meta.dirname, () => new Transcript());
