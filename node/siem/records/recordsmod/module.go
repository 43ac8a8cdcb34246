// Package recordsmod is the module that gives users read access to the ledger: alerts, reconciliation, receipts,
// exports and the audit trail.
package recordsmod

import (
	"slices"

	"fengsui/node/api"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records"
	"fengsui/node/site/thirdparty/thirdpartymod"
	"fengsui/node/site/tree"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree    *tree.Tree
	masking *maskingmod.Module

	Reader *records.Reader
	Feed   *alertfeed.Feed
}

// New returns the module, not yet open. It also gives platforms, the module for third-party platforms, the function
// that encodes their alerts as ledger records.
func New(tree *tree.Tree, masking *maskingmod.Module, platforms *thirdpartymod.Module) *Module {
	platforms.Hooks.Record = alertrecord.Encode
	return &Module{tree: tree, masking: masking}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "ledger reader", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	if err := m.openReaders(); err != nil {
		return err
	}
	m.openFeed()
	m.registerMetrics()
	return nil
}

func (m *Module) routes(r *api.Router) {
	AlertRoutes(r, m.Reader)
	// The module serves both as the ledger service and as the source of the audit trail.
	LedgerRoutes(r, m.Balance, m, m)
}

func commands() []command.Command {
	// WithOrder gives each group of commands its position in the list of all commands.
	return slices.Concat(
		command.WithOrder(210, alertListCommand(), alertShowCommand(), alertTailCommand()),
		command.WithOrder(400, ledgerBalanceCommand(), ledgerReceiptsCommand(), ledgerExportCommand(),
			ledgerVerifyCommand(), ledgerResumeCommand(),
			auditListCommand(), auditVerifyCommand(), auditExportCommand()),
	)
}
