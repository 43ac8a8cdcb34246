// Package portscan performs a non-intrusive service scan of one machine: an echo request, a SYN to each port, and one
// harmless request to each open port. It never logs in, guesses credentials or tests for vulnerabilities.
//
// With the right to open raw sockets it builds its own packets; otherwise it uses ordinary connections. [Nmap] performs
// the same scan with the nmap program.
//
// A Prober calls its Pace function before every packet or connection. The caller thus decides whether, when and how
// fast an address may be probed.
//
// Concurrency: a Prober is safe for concurrent use.
package portscan
