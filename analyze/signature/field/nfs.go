package field

import (
	"strings"

	"fengsui/analyze/signature/number"
	"fengsui/capture/flow"
	nfsproto "fengsui/capture/proto/nfs"
)

// nfs returns the rule keywords of NFS. Need is the progress that a transaction must have made before a keyword is
// evaluated. Get returns the keyword's i-th value, if there is one; a transaction has only one version. Both means both
// directions of the flow.
func nfs() Protocol {
	return Protocol{
		App: flow.AppNFS, Files: Both, Events: nfsproto.Anomalies, Frames: nfsproto.Frames,
		Numbers: []Number{{
			Names: []string{"nfs.version", "nfs_version"}, Dirs: Both, Need: After(nfsproto.Begun), Max: 1<<32 - 1,
			Get: func(v *View, i int) (uint64, bool) {
				t, ok := v.Tx.(*nfsproto.Transaction)
				if !ok || i > 0 || t.Version == 0 {
					return 0, false
				}
				return uint64(t.Version), true
			},
		}},
		Tests: []Test{{
			Names: []string{"nfs_procedure", "nfs.procedure"},
			Dirs:  Both,
			Need:  After(nfsproto.Begun),
			Value: ValueNeeded,
			Parse: parseNFSProcedure,
		}},
	}
}

// parseNFSProcedure parses a procedure name, or a condition on the procedure number. A name can have one number in
// NFSv4 and another in earlier versions. Unlike in other keywords, a range includes its bounds.
func parseNFSProcedure(value string) (func(v *View) bool, error) {
	value = strings.ToLower(strings.TrimSpace(value))
	if preV4, v4, hasPreV4, hasV4 := nfsproto.Procedure(value); hasPreV4 || hasV4 {
		return anyProcedure(func(version, n uint32) bool {
			if version >= 4 {
				return hasV4 && n == v4
			}
			return hasPreV4 && n == preV4
		}), nil
	}
	c, err := number.Parse(value, 1<<32-1)
	if err != nil {
		return nil, err
	}
	c = c.Inclusive()
	return anyProcedure(func(_, n uint32) bool { return c.Match(uint64(n)) }), nil
}

// anyProcedure returns a test that passes if matches returns true for any procedure of the transaction.
func anyProcedure(matches func(version, n uint32) bool) func(v *View) bool {
	return func(v *View) bool {
		t, ok := v.Tx.(*nfsproto.Transaction)
		if !ok {
			return false
		}
		for _, n := range t.Operations {
			if matches(t.Version, n) {
				return true
			}
		}
		return false
	}
}
