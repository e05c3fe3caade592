import { tickets } from './tickets.mjs';

export default tickets(false);
