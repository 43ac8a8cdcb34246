// Package portscan performs a non-intrusive service scan of one machine: an echo request, a SYN to each port, and one
// harmless request to each open port. It never logs in, guesses credentials or tests for vulnerabilities.
//
// With the right to open raw sockets it builds its own packets; otherwise it uses ordinary connections. [Nmap] performs
// the same scan with the nmap program.
//
// The caller decides whether, when and how fast an address may be probed, before every single probe.
//
// Concurrency: a Prober is safe for concurrent use.
package portscan
