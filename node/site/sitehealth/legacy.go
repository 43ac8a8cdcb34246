package sitehealth

import (
	"strings"

	"fengsui/cascade/wire"
)

// codeOf returns the code of a problem. Releases up to 0.5.0 send none, so theirs is inferred from their sentences.
func codeOf(p *wire.SiteProblem) Code {
	switch {
	case p.GetCode() != "":
		return Code(p.GetCode())
	case p.Id == Ledger && p.Detail == DiskFull:
		return LedgerDiskFull
	case p.Id == Ledger && p.Detail == NoQuorum:
		return LedgerNoQuorum
	case isLegacyLackOfSpace(p):
		return causeDisk
	}
	return Code(p.Id)
}

// isLegacyLackOfSpace reports whether a problem without a code only says that the data volume is full.
func isLegacyLackOfSpace(p *wire.SiteProblem) bool {
	switch p.Id {
	case "backup": // it is written to another volume, but restored on trial in the data directory
		return strings.Contains(p.Detail, "not restored on trial: ") && strings.HasSuffix(p.Detail, " MiB more are needed")
	case "folders", Ledger: // folders are on other volumes, and the ledger has a sentence of its own
		return false
	}
	return strings.HasPrefix(p.Detail, "the volume of the event store is ") || strings.Contains(p.Detail, "no space left on device")
}
