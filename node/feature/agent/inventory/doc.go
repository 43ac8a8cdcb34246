// Package inventory describes a Linux host: its operating system, addresses and packages, the running programs with
// their ports, and the packages that those programs have loaded. The loaded packages distinguish a vulnerability that
// is in use from one that is only on disk, and a patched file from a patched process.
//
// The package only reads. Two inventories of an unchanged host are equal, so an inventory is sent only when it has
// changed.
package inventory
