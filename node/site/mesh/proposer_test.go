package mesh

import (
	"testing"

	"fengsui/federation/ledger"
	"fengsui/node/module"
)

// A policy version in force must not be pruned by the command of a node that has just joined.
func TestANodeThatHasHeardNoOtherKeepsDecisions(t *testing.T) {
	m := &Mesh{Host: &module.Host{}}
	for i, command := range m.flagCommands([]ledger.Command{{}, {Flags: ledger.FlagKeepExpired}}) {
		if command.Flags&ledger.FlagKeepDecisions == 0 {
			t.Errorf("command %d has the flags %08b, want FlagKeepDecisions among them", i, command.Flags)
		}
	}
}
