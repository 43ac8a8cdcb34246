// Package child runs the event store's engine, VictoriaLogs, as a child process behind one unix socket.
//
// It serves the requests that package victorialogs makes with the engine's own handlers, so that the same client also
// works with a VictoriaLogs cluster. It adds one request of its own: an insert that gathers rows into full blocks.
//
// The process prints "ready" on standard output, and shuts down gracefully when standard input closes, which also
// happens when its parent dies. It leaves signals from the terminal and from systemd to its parent.
//
// VictoriaLogs registers its settings in flag.CommandLine and panics when a disk fails. The separate process isolates
// the node from both.
package child
