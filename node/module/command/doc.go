// Package command is the framework of the command line. It defines commands, parses their flags, locates the target
// node and formats output.
//
// Results go to standard output, and everything else to standard error. Modules declare their commands with this
// package; node/cli dispatches them.
package command
