// Package doctest has only tests. They check the manual: its links, that both languages match, and that the commands
// which it prints exist.
package doctest
