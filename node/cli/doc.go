// Package cli implements the command line: the table of commands, their output and their exit codes.
//
// Results go to standard output, and everything else to standard error. Every command has --help with a working
// example, and -o or --json for programs. The exit code is 0 for success, 1 for failure, and 2 for a usage or
// configuration error. An error is one line that gives the problem, its location and the remedy.
//
// Commands that query a node use its local socket (node/api) and make no decisions themselves. Only `node init`, `node
// run`, `demo` and `detect` do their work in this process. The program's main function only calls Main, so everything
// can be run from a test.
package cli
