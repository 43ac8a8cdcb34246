// Package agent implements the host agent, which is this program running on a host that is not a node. It connects to a
// node's secure port, and authenticates the node by the fingerprint of the root certificate.
//
// With only a token ([Run]), the agent tails files and the systemd journal. These serve as the buffer: a read position
// advances only when the node has the lines on disk.
//
// An enrolled agent ([Enrol], [RunEnrolled]) has its own key, and also inspects its host using the subpackages. It
// checks in at its site to report, and carries out the signed orders that the host's owner allows. The site's side is
// node/feature/hosts. The agent's use of memory, disk and bandwidth is limited.
package agent
