// Sites below the one of empty-install.mjs. Each has a network namespace, and so a firewall, of its own. All share one bridge.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'

const execute = promisify(execFile)

export async function createTree({ program, folder, inServerNetwork }) {
  const configureNetwork = async (run, ...lines) => {
    for (const line of lines) await run('ip', ...line.split(' '))
  }
  await configureNetwork(inServerNetwork, 'link add tree type bridge', 'addr add 172.31.0.1/24 dev tree', 'link set tree up')
  let machines = 1

  /** Connects a new machine with some further addresses. */
  async function addMachine(...addresses) {
    const number = ++machines
    const address = `172.31.0.${number}`
    const cwd = join(folder, `machine-${number}`)
    mkdirSync(cwd)
    const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat'])
    await once(holder.stdout, 'data')
    const namespace = `--net=/proc/${holder.pid}/ns/net`
    const run = async (...words) => (await execute('nsenter', [namespace, ...words], { cwd, env: { PATH: `${process.env.PATH}:/usr/sbin` } })).stdout
    await configureNetwork(inServerNetwork, `link add port${number} type veth peer name eth0 netns ${holder.pid}`, `link set port${number} master tree up`)
    const assignments = [`${address}/24`, ...addresses].map((own) => `addr add ${own} dev eth0`)
    await configureNetwork(run, 'link set lo up', ...assignments, 'link set eth0 up', 'route add default dev eth0')
    return {
      address,
      folder: cwd,
      run,
      setConnected: (isConnected) => configureNetwork(inServerNetwork, `link set port${number} ${isConnected ? 'master tree' : 'nomaster'}`),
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
  async function addSite(parent, code, name, ...addresses) {
    const machine = await addMachine(...addresses)
    const cli = (...args) => machine.run(program, ...args, '--data', 'data')
    writeFileSync(join(machine.folder, 'invitation'), await parent.cli('site', 'invite', code, '--name', name, '--approve'))
    await cli('setup', '--invite', 'invitation', '--no-service', '--listen', `${machine.address}:7946`)
    await cli('enforce', 'method', 'machine', '--yes')
    return { ...machine, code, name, cli }
  }

  return { addMachine, addSite }
}
