import { recharge } from './recharge.mjs';

export default recharge(false);
