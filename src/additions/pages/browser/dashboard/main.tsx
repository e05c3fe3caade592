/** The page that the server of a dashboard sends. */
import { mount } from '../components/mount.tsx';
import { Dashboard } from './dashboard.tsx';
import { HttpSource } from './http-source.ts';

mount(() => <Dashboard source={new HttpSource()} />);
