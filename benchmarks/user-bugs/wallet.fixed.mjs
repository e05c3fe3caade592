import { wallet } from './wallet.mjs';

export default wallet(false);
