/** Creates self-signed certificates for built-in servers. Models X.509 (RFC 5280) in DER. */
import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { isIPv4 } from 'node:net';
import type { Container } from '../../node-pods/container/container.ts';
import type { ServerIdentity } from './http-serving.ts';

const yearMs = 31_536_000_000;

const tagged = (tag: number, ...parts: readonly Uint8Array[]): Buffer => {
  const content = Buffer.concat(parts);
  const size = content.length;
  const length = size < 128 ? [size] : size < 256 ? [0x81, size] : [0x82, size >> 8, size & 0xff];
  return Buffer.concat([Buffer.from([tag, ...length]), content]);
};
const sequence = (...parts: readonly Uint8Array[]): Buffer => tagged(0x30, ...parts);
const identifier = (hex: string): Buffer => tagged(0x06, Buffer.from(hex, 'hex'));
const octets = (content: Uint8Array): Buffer => tagged(0x04, content);
const time = (ms: number): Buffer =>
  tagged(0x17, Buffer.from(`${new Date(ms).toISOString().slice(2, 19).replaceAll(/[-:T]/g, '')}Z`));

const commonName = identifier('550403');
const alternativeNames = identifier('551d11');
const basicConstraints = identifier('551d13');
const subjectKeyIdentifier = identifier('551d0e');
const keyUsage = identifier('551d0f');
/** The bits digitalSignature and keyCertSign. */
const signing = tagged(0x03, Buffer.from([2, 0x84]));
const ecdsaWithSha256 = sequence(identifier('2a8648ce3d040302'));
const isTrue = tagged(0x01, Buffer.from([0xff]));

/** Creates a self-signed certificate for `localhost`, the names of the pod and its address. */
export function selfSigned({ hostname, address }: Pick<Container, 'hostname' | 'address'>): ServerIdentity {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const name = sequence(tagged(0x31, sequence(commonName, tagged(0x0c, Buffer.from(hostname)))));
  const addresses = ['127.0.0.1', address]
    .filter(isIPv4)
    .map((each) => tagged(0x87, Buffer.from(each.split('.').map(Number))));
  const names = ['localhost', hostname].map((each) => tagged(0x82, Buffer.from(each)));
  const keyInfo = publicKey.export({ type: 'spki', format: 'der' });
  const extensions = sequence(
    sequence(alternativeNames, octets(sequence(...names, ...addresses))),
    sequence(basicConstraints, isTrue, octets(sequence(isTrue))),
    sequence(keyUsage, isTrue, octets(signing)),
    sequence(subjectKeyIdentifier, octets(octets(createHash('sha1').update(keyInfo).digest()))),
  );
  const now = Date.now();
  const serial = Buffer.concat([Buffer.from([1]), randomBytes(8)]);
  const body = sequence(
    tagged(0xa0, tagged(0x02, Buffer.from([2]))),
    tagged(0x02, serial),
    ecdsaWithSha256,
    name,
    sequence(time(now - yearMs), time(now + 10 * yearMs)),
    name,
    keyInfo,
    tagged(0xa3, extensions),
  );
  const certificate = sequence(body, ecdsaWithSha256, tagged(0x03, Buffer.from([0]), sign('sha256', body, privateKey)));
  const lines = certificate.toString('base64').match(/.{1,64}/g) ?? [];
  return {
    cert: `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`,
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}
