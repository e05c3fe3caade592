/** The entry point of the page that the dashboard server of a real-time cluster sends to the browser. */
import { mount } from '../components/mount.tsx';
import { Dashboard } from './dashboard.tsx';
import { HttpSource } from './http-source.ts';

mount(() => <Dashboard source={new HttpSource()} />);
