// Package child is the event store's engine as a process: VictoriaLogs behind one unix socket.
//
// It serves those of the engine's requests that package engine makes, by the engine's own handlers, so that a cluster of VictoriaLogs answers the
// same client. One request is its own: an insert that gathers rows into full blocks.
//
// It says "ready" on standard output, ends in order when standard input closes (which also happens when its parent dies), and
// leaves the signals of the terminal and of systemd to its parent.
//
// The library registers its settings in flag.CommandLine and panics on a disk that fails. Both stay in here: nobody else parses those flags, and
// nobody else dies of it.
package child
