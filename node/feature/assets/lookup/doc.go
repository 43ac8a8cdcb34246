// Package lookup identifies the asset at an address and its importance. It joins two sources: the directory, in which
// users register assets, and the machines that were discovered automatically. The result is used to rank
// vulnerabilities and to rate risks. The package keeps no state.
package lookup
