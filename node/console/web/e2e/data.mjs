import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

/** Nobody, with numbers of the right form. */
export function citizen(n) {
  const digits = `440106${1950 + (n % 50)}0${1 + (n % 9)}${10 + (n % 18)}${100 + (n % 900)}`
  const sum = [...digits].reduce((before, digit) => ((before + Number(digit)) * 2) % 11, 0)
  return {
    name: '王李张刘陈'[n % 5] + '建晓志秀海文丽'[n % 7] + '华明英'[n % 3],
    idCard: digits + '10X98765432'[sum],
    mobile: `139${10_000_000 + ((n * 7_654_321) % 89_000_000)}`,
  }
}

/** Runs Debian's PostgreSQL, filled by `sql`, while `does` works with its address. */
export async function withDatabase({ until }, sql, does) {
  const cwd = await mkdtemp(join(tmpdir(), 'database-'))
  // A copy, because another user may not be able to enter the checkout.
  await promisify(execFile)('cp', ['-a', fileURLToPath(new URL('../../../../.cache/servers/postgresql', import.meta.url)), cwd])
  const runner = join(cwd, 'postgresql', 'run')
  const as = process.getuid() ? { cwd } : { cwd, uid: 65534, gid: 65534 } // it does not run as root
  const run = (program, ...args) => promisify(execFile)(runner, [program, ...args], as)
  await chmod(cwd, 0o1777)
  await run('initdb', '-D', 'data', '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--no-locale', '--no-sync')
  const free = createServer().listen(0, '127.0.0.1')
  await once(free, 'listening')
  const at = ['-h', '127.0.0.1', '-p', String(free.address().port)]
  await once(free.close(), 'close')
  const server = spawn(runner, ['postgres', '-D', 'data', '-k', cwd, '-F', ...at], { ...as, stdio: 'ignore' })
  const ended = once(server, 'exit')
  process.once('exit', () => server.kill('SIGQUIT'))
  try {
    await until('the database answers', () => run('pg_isready', ...at).catch(() => false))
    await run('psql', ...at, '-U', 'postgres', '-c', sql)
    await does(`127.0.0.1:${at[3]}`)
  } finally {
    server.kill('SIGQUIT')
    await ended
    await rm(cwd, { recursive: true })
  }
}

const words = (...values) => Buffer.from(Uint16Array.from(values).buffer).swap16()
const checksum = (...parts) => 0xffff - (Buffer.concat(parts).reduce((sum, byte, i) => sum + (i % 2 ? byte : byte << 8), 0) % 0xffff)

function segment(from, to, flags, text = '') {
  const data = Buffer.from(text)
  const addresses = Buffer.from(`${from.ip}.${to.ip}`.split('.').map(Number))
  const ip = Buffer.concat([words(0x4500, 40 + data.length, 0, 0, 0x4006, 0), addresses])
  const tcp = words(from.port, to.port, 0, from.seq, 0, flags & 0x10 ? to.seq : 0, 0x5000 | flags, 0xffff, 0, 0)
  ip.writeUInt16BE(checksum(ip), 10)
  tcp.writeUInt16BE(checksum(addresses, words(6, 20 + data.length), tcp, data), 16)
  from.seq += data.length + (flags & 0x02 ? 1 : 0)
  return Buffer.concat([Buffer.from(Uint32Array.of(Date.now() / 1000 - 1, 0, 40 + data.length, 40 + data.length).buffer).swap32(), ip, tcp, data])
}

/** Lets a site see calls to an API at `server`, each in a connection of its own. */
export async function called({ demo }, site, server, calls) {
  const message = (head, body = '') => `${head}\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`
  const packets = calls.flatMap(({ from, line, token, body, answer }, i) => {
    const [c, s] = [
      { ip: from, port: 40000 + i, seq: 1 },
      { ip: server, port: 80, seq: 1 },
    ]
    const request = message(`${line} HTTP/1.1\r\nHost: ${server}${token ? `\r\nAuthorization: Bearer ${token}` : ''}`, JSON.stringify(body))
    const opening = [segment(c, s, 0x02), segment(s, c, 0x12), segment(c, s, 0x10)]
    return [...opening, segment(c, s, 0x18, request), segment(s, c, 0x18, message('HTTP/1.1 200 OK', JSON.stringify(answer))), segment(c, s, 0x10)]
  })
  const dir = await mkdtemp(join(tmpdir(), 'traffic-'))
  try {
    await writeFile(join(dir, 'pcap'), Buffer.concat([words(0xa1b2, 0xc3d4, 2, 4, 0, 0, 0, 0, 0, 0xffff, 0, 0x65), ...packets])) // pcap, raw IP
    await demo.cli(site, 'capture', 'replay', join(dir, 'pcap'), '--speed', '0', '--wait')
  } finally {
    await rm(dir, { recursive: true })
  }
}
