// Package planmod has the commands that read, check and try emergency plans. They need no node.
package planmod

import (
	"fengsui/node/module"
	"fengsui/node/module/command"
)

// Module implements module.Module.
type Module struct{}

// New returns the module, not yet open.
func New() *Module { return &Module{} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec { return module.Spec{Name: "emergency plans", Commands: commands} }

func commands() []command.Command {
	// 110 is the position of these commands in the help.
	return command.WithOrder(110, planListCommand(), planShowCommand(), planCheckCommand(), planDiffCommand(),
		planTryCommand(), planExamplesCommand())
}
