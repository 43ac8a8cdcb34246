package mesh

import (
	"context"
	"slices"

	"fengsui/federation/ledger"
	"fengsui/node/infra/clockguard"
)

// clockCheckingProposer marks commands while this node's clock is not trusted. Tables expire entries by the time of the
// command that they apply, so one node with a wrong clock would otherwise delete them on every node.
type clockCheckingProposer struct {
	next  ledger.Proposer
	clock *clockguard.Guard
}

// Propose implements ledger.Proposer.
func (p clockCheckingProposer) Propose(ctx context.Context, commands ...ledger.Command) ([]ledger.Result, error) {
	if !p.clock.Trusted() {
		commands = slices.Clone(commands)
		for i := range commands {
			commands[i].Flags |= ledger.FlagKeepExpired
		}
	}
	return p.next.Propose(ctx, commands...)
}
