// Sites below the one of empty-install.mjs. Each has a network namespace, and so a firewall, of its own. All share one bridge.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'

const execute = promisify(execFile)

async function configureNetwork(run, ...lines) {
  for (const line of lines) await run('ip', ...line.split(' '))
}

async function createNamespace(cwd) {
  const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat'])
  await once(holder.stdout, 'data')
  const namespace = `--net=/proc/${holder.pid}/ns/net`
  const run = async (...words) => (await execute('nsenter', [namespace, ...words], { cwd, env: { PATH: `${process.env.PATH}:/usr/sbin` } })).stdout
  await configureNetwork(run, 'link set lo up')
  return { pid: holder.pid, namespace, run }
}

export async function createTree({ program, folder, inServerNetwork }) {
  // The bridge is on no node's machine, whose blocks would stop the traffic of all others.
  const hub = await createNamespace(folder)
  await configureNetwork(
    hub.run,
    'link add tree type bridge',
    'link set tree up',
    `link add port1 type veth peer name tree netns ${process.pid}`,
    'link set port1 master tree up',
  )
  await configureNetwork(inServerNetwork, 'addr add 172.31.0.1/24 dev tree', 'link set tree up')
  await hub.run(
    'nft',
    `table bridge cable { set silenced { type ifname; }; chain forward { type filter hook forward priority 0;
    tcp dport 80 accept; tcp sport 80 accept; meta protocol arp accept; iifname @silenced drop; oifname @silenced drop; }; }`,
  )
  let machines = 1

  /** Connects a new machine with some further addresses. */
  async function addMachine(...addresses) {
    const number = ++machines
    const machine = await startMachine(`172.31.0.${number}`, hub, `port${number}`)
    await configureNetwork(hub.run, `link set port${number} master tree up`)
    await configureNetwork(machine.run, ...addresses.map((own) => `addr add ${own} dev eth0`), 'route add default dev eth0')
    return {
      ...machine,
      setConnected: (isConnected) => configureNetwork(hub.run, `link set port${number} ${isConnected ? 'master tree' : 'nomaster'}`),
      /** Cuts the links of the machine's node. Web traffic goes on, so that its firewall can still be tried. */
      setSilenced: (isSilenced) => hub.run('nft', `${isSilenced ? 'add' : 'delete'} element bridge cable silenced { port${number} }`),
    }
  }

  /** Connects a new machine through a router that translates its address. */
  async function addMachineBehindNAT() {
    const router = await addMachine()
    const machine = await startMachine('192.168.77.2', router, 'inside')
    await configureNetwork(router.run, 'addr add 192.168.77.1/24 dev inside', 'link set inside up')
    await router.run('sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward')
    await router.run('nft', 'table ip nat { chain out { type nat hook postrouting priority 100; oifname eth0 masquerade; }; }')
    await configureNetwork(machine.run, 'route add default via 192.168.77.1')
    return machine
  }

  async function startMachine(address, neighbour, port) {
    const cwd = join(folder, `machine-${address}`)
    mkdirSync(cwd)
    const { pid, namespace, run } = await createNamespace(cwd)
    await configureNetwork(neighbour.run, `link add ${port} type veth peer name eth0 netns ${pid}`)
    await configureNetwork(run, `addr add ${address}/24 dev eth0`, 'link set eth0 up')
    return {
      address,
      folder: cwd,
      run,
      cli: (...args) => run(program, ...args, '--data', 'data'),
      runNode: () => spawn('nsenter', [namespace, program, 'node', 'run', '--data', 'data'], { cwd, stdio: 'ignore' }),
      /** Starts a web server that always gives the same answer. */
      async serve(text) {
        const script = 'http.createServer((_, answer) => answer.end(process.argv[1])).listen(80, () => console.log())'
        await once(spawn('nsenter', [namespace, process.execPath, '-e', script, '--', text]).stdout, 'data')
      },
      /** Posts a body from one of its addresses, and reports whether an answer came. Only a timeout shows a block. */
      async post(url, from, body = '') {
        const script = `const [, url, localAddress, body] = process.argv
          const headers = { 'Content-Type': 'application/x-www-form-urlencoded' }
          http.request(url, { method: 'POST', localAddress, headers, agent: false, timeout: 5000 })
            .on('response', (answer) => answer.resume().on('end', () => console.log('answered'))).on('timeout', () => process.exit()).end(body)`
        return (await run(process.execPath, '-e', script, url, from, body)).includes('answered')
      },
    }
  }

  /** Sets up a site that blocks with nftables. */
  async function setUpSite(machine, parent, code, name) {
    writeFileSync(join(machine.folder, 'invitation'), await parent.cli('site', 'invite', code, '--name', name, '--approve'))
    const said = await machine.cli('setup', '--invite', 'invitation', '--no-service', '--node', 'n1', '--listen', `${machine.address}:7946`)
    await machine.cli('enforce', 'method', 'machine', '--yes')
    return { ...machine, code, name, node: 'n1', link: /https:\S+/.exec(said)?.[0], recoveryKey: /恢复密钥：(\S+)/.exec(said)?.[1] }
  }

  const addSite = async (parent, code, name, ...addresses) => setUpSite(await addMachine(...addresses), parent, code, name)

  /** Starts another node of a site. */
  async function addNode(site, node) {
    const machine = await addMachine()
    writeFileSync(join(machine.folder, 'invitation'), await site.cli('node', 'invite', node))
    await machine.cli('node', 'init', '--site', site.code, '--node', node, '--invite', 'invitation', '--listen', `${machine.address}:7946`)
    machine.runNode()
    return { ...machine, code: site.code, name: site.name, node }
  }

  /** Restores a site from its backups on a new machine, whose node is not yet running. */
  async function restoreSite(site, backups, node) {
    const machine = await addMachine()
    writeFileSync(join(machine.folder, 'key'), site.recoveryKey)
    await machine.cli('node', 'restore', '--from', backups, '--key', 'key', '--node', node, '--listen', `${machine.address}:7946`, '--yes')
    return { ...machine, code: site.code, name: site.name, node }
  }

  return { addMachine, addMachineBehindNAT, setUpSite, addSite, addNode, restoreSite }
}
