package mesh

import (
	"context"
	"slices"

	"fengsui/federation/ledger"
)

// flaggingProposer sets the flags that tell the ledger's tables what they may delete.
type flaggingProposer struct {
	next ledger.Proposer
	mesh *Mesh
}

// Propose implements ledger.Proposer.
func (p flaggingProposer) Propose(ctx context.Context, commands ...ledger.Command) ([]ledger.Result, error) {
	return p.next.Propose(ctx, p.mesh.flagCommands(commands)...)
}

// flagCommands returns a copy of the commands with those flags.
func (m *Mesh) flagCommands(commands []ledger.Command) []ledger.Command {
	flags := ledger.FlagKeepDecisions
	// Tables decide expiry by the timestamp of the command that they apply. Without this flag, one node with an
	// incorrect clock could delete entries on every node.
	if !m.Clock.Trusted() {
		flags |= ledger.FlagKeepExpired
	}
	commands = slices.Clone(commands)
	for i := range commands {
		commands[i].Flags |= flags
	}
	return commands
}
