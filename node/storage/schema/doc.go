// Package schema lists the components of a site's replicated state: every command kind with its number, and every
// table.
//
// The numbers are part of the on-disk format of Raft logs, snapshots and backups. A number is never changed or reused;
// a removed kind stays in the list as reserved. testdata/kinds.golden pins them.
//
// The package implements no table. Each table is defined in the package of its domain, and is listed here to give an
// overview of a site's persistent state.
package schema
