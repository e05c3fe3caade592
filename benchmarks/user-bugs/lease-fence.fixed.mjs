import { leaseFence } from './lease-fence.mjs';

export default leaseFence(false);
