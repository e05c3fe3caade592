/** What traces and triggers get of a connection to Redis, however its bytes are cut. */
import { expect, test } from 'vitest';
import { Secrets } from '../../../../../src/additions/node-pods/protocols/secrets.ts';
import { redisReaderFor } from '../../../../../src/additions/node-pods/servers/redis/reader.ts';

const array = (line: string): string => {
  const words = line.split(' ');
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
};
const secret = 'correct-horse-battery';

/** The client and the server take turns. */
function linesOf(conversation: readonly string[], chunkBytes = Infinity): readonly string[] {
  const secrets = new Secrets();
  secrets.add({ stringData: { password: secret } });
  const reader = redisReaderFor(Buffer.from(conversation[0] ?? ''), secrets);
  return conversation.flatMap((text, turn) => {
    const lines: string[] = [];
    for (let at = 0; at < text.length; at += chunkBytes)
      for (const { traffic } of reader.read(Buffer.from(text.slice(at, at + chunkBytes)), turn % 2 === 0))
        lines.push(`${traffic.type} ${traffic.head} ${JSON.stringify(traffic.payload?.()) ?? ''}`.trim());
    return lines;
  });
}

test.for([1, 7, Infinity])('shows commands and replies without the handshake, in chunks of %d bytes', (chunkBytes) => {
  const conversation = [
    ['HELLO 3 AUTH default sesame', 'CLIENT SETINFO LIB-NAME x', 'info', 'set lock a NX'].map(array).join(''),
    "%1\r\n+proto\r\n:3\r\n-ERR unknown subcommand 'SETINFO'\r\n$2\r\nok\r\n_\r\n",
    ['MULTI', 'INCR total', 'EXEC', 'EVALSHA abc 1 jobs:7 x', 'XREAD BLOCK 0 STREAMS events 0'].map(array).join(''),
    `+OK\r\n+QUEUED\r\n*1\r\n:5\r\n-NOSCRIPT none\r\n>2\r\n+invalidate\r\n+total\r\n*-1\r\n`,
  ];
  expect(linesOf(conversation, chunkBytes)).toEqual([
    'request Redis SET lock ["a","NX"]',
    'response nil',
    'request Redis MULTI',
    'request Redis INCR total',
    'request Redis EXEC',
    'request Redis EVALSHA jobs:7 ["abc","1","x"]',
    'request Redis XREAD events ["BLOCK","0","STREAMS","0"]',
    'response OK',
    'response QUEUED',
    'response value [5]',
    'response error "NOSCRIPT none"',
    'body Redis invalidate ["total"]',
    'response nil',
  ]);
});

test('tells the messages of a channel from replies', () => {
  const confirmation = (kind: string, count: number): string => `*3\r\n+${kind}\r\n+news\r\n:${count}\r\n`;
  const conversation = [
    array('SUBSCRIBE news'),
    confirmation('subscribe', 1) + array('message news hello'),
    array('UNSUBSCRIBE news') + array('LRANGE words 0 1'),
    confirmation('unsubscribe', 0) + array('message bottle'),
  ];
  expect(linesOf(conversation)).toEqual([
    'bytes Redis SUBSCRIBE news',
    'body Redis message ["news","hello"]',
    'bytes Redis UNSUBSCRIBE news',
    'request Redis LRANGE words ["0","1"]',
    'response value ["message","bottle"]',
  ]);
});

test('shows what a master replicates, but not its heartbeats', () => {
  const conversation = [array('PSYNC ? -1'), array('ping'), array('REPLCONF ACK 7'), array('SET a 1')];
  expect(linesOf(conversation)).toEqual(['bytes Redis PSYNC ["?","-1"]', 'bytes Redis replication "SET a 1"']);
});

test.for([
  ['AUTH sesame', "-ERR unknown command 'AUTH', with args beginning with: 'sesame'\r\n"],
  ['CONFIG SET masterauth sesame', '+OK\r\n'],
  ['CONFIG GET *', array('requirepass sesame')],
  ['CONFIG GET requirepass', array('requirepass sesame')],
  ['ACL SETUSER ada >sesame', '+OK\r\n'],
  ['MIGRATE host 6379 key 0 5 AUTH sesame', '+OK\r\n'],
  ['SENTINEL SET main auth-pass sesame', '+OK\r\n'],
  ['HSET user:1 password sesame', ':1\r\n'],
  ['HGETALL user:1', array('name ada password sesame')],
  ['GET password:1', '$6\r\nsesame\r\n'],
  [`SET ${secret} ${'x'.repeat(190)}${secret}`, `+${secret}\r\n`],
  ['PSYNC ? -1', array(`SET a ${'x'.repeat(185)}${secret}`)],
])('hides the password in %s', ([command, reply]) => {
  const lines = linesOf([array(command), reply]);
  expect(lines).not.toEqual([]);
  expect(lines.join()).not.toMatch(/sesame|correct/);
});

test('hides the reply to EXEC if its transaction reads a password', () => {
  const commands = ['MULTI', 'HGET user:1 password', 'EXEC', 'MULTI', 'HGET user:1 name', 'EXEC'];
  const replies = ['sesame', 'ada'].map((value) => `+OK\r\n+QUEUED\r\n${array(value)}`);
  const text = linesOf([commands.map(array).join(''), replies.join('')]).join();
  expect(text).not.toContain('sesame');
  expect(text).toContain('["ada"]');
});

test('shows a wrong password, and only bytes once the protocol is another one', () => {
  expect(linesOf([array('AUTH x'), '-WRONGPASS invalid\r\n', 'GET / HTTP/1.1\r\n', '+OK\r\n'])).toEqual([
    'body error of Redis AUTH "WRONGPASS invalid"',
    'bytes bytes',
    'bytes bytes',
  ]);
  expect(redisReaderFor(Buffer.from('GET / HTTP/1.1\r\n'), new Secrets())).toBeNull();
});
