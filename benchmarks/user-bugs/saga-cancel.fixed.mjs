import { sagaCancel } from './saga-cancel.mjs';

export default sagaCancel(false);
