import { execFileSync, spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

// A host for the real agent: a directory for its files, and namespaces for its network and processes. Nothing of this machine is changed.

const run = (program, ...args) => execFileSync(program, args, { stdio: 'pipe' })

export function write(root, files) {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(`${root}/${name}`), { recursive: true })
    writeFileSync(`${root}/${name}`, text)
  }
}

/** Builds the package of a server. Its program is Perl, which every Debian has. */
export function portal(dir, version) {
  const tree = `${dir}/portal_${version}_all`
  write(tree, {
    'DEBIAN/control': `Package: portal\nVersion: ${version}\nArchitecture: all\nMaintainer: a test\nDescription: of a test\n`,
    'usr/sbin/portal': '',
  })
  copyFileSync('/usr/bin/perl', `${tree}/usr/sbin/portal`)
  run('dpkg-deb', '-Znone', '--build', tree)
  return `${tree}.deb`
}

// Its first process. A neighbour lives at the other end of its cable; the line to the site ends in a relay, since the demo listens on this machine's loopback.
const boot = `set -e; mount -t tmpfs none /run; ip link set lo up
ip netns add neighbour; ip link add eth0 type veth peer eth0 netns neighbour
ip addr add "$ADDRESS/24" dev eth0; ip link set eth0 up; ip -n neighbour addr add 10.106.8.1/24 dev eth0; ip -n neighbour link set eth0 up
exec ip netns exec neighbour "$0" -e '
  const socket = require("dgram").createSocket("udp4").bind(7400, () => process.send({}))
  socket.on("message", (data, { port }) => process.send({ port, data }))
  process.on("message", ({ port, data }) => socket.send(data, port, process.env.ADDRESS)).on("disconnect", process.exit)'`
const serving = 'use IO::Socket::INET; $s = IO::Socket::INET->new(LocalPort => 8443, Listen => 9, ReuseAddr => 1); while ($c = $s->accept) { exit if <$c> }'

/** Starts a host that has the package deb, and enrols its agent. */
export async function startHost({ program, dir, token, name, address, deb, files, allow, pins }) {
  const [root, data] = [`${dir}/${name}`, `${dir}/${name}-agent`]
  write(root, {
    'var/lib/dpkg/status': '',
    'var/log/dpkg.log': '',
    'var/lib/clamav/.keep': '',
    token,
    'etc/os-release': readFileSync('/etc/os-release'),
    ...files,
  })
  run('dpkg', '--root', root, '--log', '/dev/null', '--install', deb)
  const machine = spawn('unshare', ['--net', '--pid', '--mount-proc', '--kill-child', 'sh', '-c', boot, process.execPath], {
    env: { ...process.env, ADDRESS: address },
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    serialization: 'advanced',
  })
  await once(machine, 'message', { signal: AbortSignal.timeout(60_000) })

  const [nodeHost, nodePort] = JSON.parse(Buffer.from(token.split('.')[1], 'base64url')).nodes[0].split(':')
  const sockets = new Map()
  machine.on('message', ({ port, data }) => {
    const back = (data) => machine.send({ port, data }, () => undefined)
    if (!sockets.has(port)) sockets.set(port, createSocket('udp4').bind(0, '127.0.0.1').on('message', back).unref())
    sockets.get(port).send(data, Number(nodePort), nodeHost)
  })

  const namespaces = Object.entries({ net: 'net', mount: 'mnt', pid: 'pid_for_children' }).map(([flag, file]) => `--${flag}=/proc/${machine.pid}/ns/${file}`)
  const inside = async (...command) => (await once(spawn('nsenter', [...namespaces, ...command], { stdio: 'ignore' }), 'exit'))[0] === 0
  if (!(await inside(program, 'agent', 'enrol', `${root}/token`, '--name', name, '--node', '10.106.8.1:7400', '--data', data))) {
    machine.kill('SIGKILL')
    throw new Error(`${name} was not enrolled`)
  }
  const terms = allow ? ['--allow', allow, '--libraries', `${root}/var/lib/clamav`, '--patch-pins', pins] : []
  void inside(program, 'agent', 'run', '--data', data, '--system', root, '--every', '1s', '--hear', 'off', ...terms)
  return {
    root,
    serve: () => void inside('sh', '-c', 'while "$0" -e "$1"; do :; done', `${root}/usr/sbin/portal`, serving),
    restart: () => inside('bash', '-c', 'echo end >/dev/tcp/127.0.0.1/8443'),
    reachable: () => inside('ip', 'netns', 'exec', 'neighbour', 'timeout', '1', 'bash', '-c', `: </dev/tcp/${address}/8443`),
    stop: () => machine.kill('SIGKILL'),
  }
}
