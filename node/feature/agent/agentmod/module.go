// Package agentmod provides the commands that run on a monitored host. They need no node in their process.
package agentmod

import (
	"slices"

	"fengsui/node/module"
	"fengsui/node/module/command"
)

// Module implements module.Module.
type Module struct{}

// New returns the module, not yet open.
func New() *Module { return &Module{} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec { return module.Spec{Name: "agent", Commands: commands} }

func commands() []command.Command {
	return slices.Concat(
		command.WithOrder(350, agentCommand()),
		command.WithOrder(370, agentCommands()...),
	)
}
