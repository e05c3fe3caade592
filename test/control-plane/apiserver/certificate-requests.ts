/** Real certificate requests, created with openssl, in the format of `spec.request`. */
const made = {
  /** O=system:masters, CN=carl */
  master:
    'MIHjMIGKAgEAMCgxFzAVBgNVBAoMDnN5c3RlbTptYXN0ZXJzMQ0wCwYDVQQDDARjYXJsMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE0vx823wWVDFx0PgxrF/6WlK5oig4xSUheVar69GDqsOaAqP7e0XNe5Jhm2J8jYdspoj0HbxRZXbPaoSq1rvCPKAAMAoGCCqGSM49BAMCA0gAMEUCIQDGBN5fIlcB+xRBP5oO9xE2PImNEzhGJ03+poMsUvZpXQIgQRW9xxs0fGgoiXS7XWubF9A+9rgC0DqqynSPi+kmTms=',
  /** O=system:nodes, CN=system:node:other */
  otherNode:
    'MIHuMIGVAgEAMDMxFTATBgNVBAoMDHN5c3RlbTpub2RlczEaMBgGA1UEAwwRc3lzdGVtOm5vZGU6b3RoZXIwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAR9GYfp0LiaEcnZ3PHMsqiOg8Ps1ElQdLa6XTcIz4vUZA1jD8MwkXQS1HNklQ4cLX/6uO076PxpLRRV45OuzTtQoAAwCgYIKoZIzj0EAwIDSAAwRQIhAOitg1nd1rZhAh03I7DTMLLF3ehi5keRKG36v3enTkbUAiAWXV4ErHLg4Z1o0evXMNd9c+NkvqS7IPC7Cl5p7ZU8/w==',
  /** O=system:nodes, CN=system:node:one */
  ownNode:
    'MIHsMIGTAgEAMDExFTATBgNVBAoMDHN5c3RlbTpub2RlczEYMBYGA1UEAwwPc3lzdGVtOm5vZGU6b25lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEWzEQ2VEddkrDtNHnOsQitgOUicmxR3SYYCpPLs5pDhyr+9GISOFy4tuEFfuRsBm5I5JWI3HFqOfsFX/Vy84lQKAAMAoGCCqGSM49BAMCA0gAMEUCICK/jc6HBJqs3eoe6x0pzdnnja07SfpnAr/ncUgH6zldAiEAhekZ5gZ9U1l4ug94GfH9HfNExtf7Cwd0mnzAHIqU8pY=',
};

export function certificateRequest(name: keyof typeof made): string {
  const lines = ['-----BEGIN CERTIFICATE REQUEST-----', made[name], '-----END CERTIFICATE REQUEST-----', ''];
  return Buffer.from(lines.join('\n')).toString('base64');
}
