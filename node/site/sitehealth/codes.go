package sitehealth

// These codes say why the ledger accepts no writes.
var (
	LedgerDiskFull = define("disk.ledger", DiskFull)
	LedgerNoQuorum = define(causeNoQuorum, NoQuorum)
	LedgerRefuses  = define("ledger.refuses", "%v")
)
