import { invoices } from './invoices.mjs';

export default invoices(false);
