package mesh

import (
	"context"
	"slices"

	"fengsui/federation/ledger"
	"fengsui/node/infra/clockguard"
)

// clockCheckingProposer sets FlagKeepExpired on the commands that this node proposes while its clock is not trusted.
// The flag stops the ledger's tables from deleting expired entries. Tables decide expiry by the timestamp of the
// command that they apply, so without the flag, one node with an incorrect clock could delete entries on every node.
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
