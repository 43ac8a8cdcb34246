// Package lookup identifies the asset at an address and its importance, by joining the directory's entry with the
// discovered machine. The result is used to rank vulnerabilities and to rate risks. The package keeps no state.
package lookup
