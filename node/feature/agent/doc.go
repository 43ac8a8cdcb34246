// Package agent is this program on a host that is no node. It reaches a node through its one secure port, and believes it by the fingerprint of the root.
//
// With a token alone ([Run]) it follows files and the journal. Those are the buffer: a position moves on when the node has the lines on disk.
//
// Enrolled ([Enrol], [RunEnrolled]) it has a key of its own and also looks at its host, through the packages below this one; it visits its site to report, and
// carries out those signed orders that the host's owner allows. The other end is node/feature/hosts. What the agent may use of memory, disk and line is bounded.
package agent
