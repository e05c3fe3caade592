import { offsetCommit } from './offset-commit.mjs';

export default offsetCommit(false);
