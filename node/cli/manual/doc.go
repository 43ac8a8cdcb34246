// Package manual generates man pages from the command help, so that they stay up to date.
package manual
