package nodefiles

import (
	"strings"

	"fengsui/node/config"
)

// TreePosition is the position of a restored site in the tree, according to its ledger.
type TreePosition struct {
	Parent   string
	Children []string
	Others   []string // its nodes other than the one that made the backup
	Address  string   // of the node that made the backup; "" if unknown
}

// AddMissingSinceBackup adds notes for the operator to the result of a restore. They list the changes made after the
// backup, which are not restored, and the child sites that will not find the node at its new address. Each note has a
// heading, followed by a format string and its arguments.
func (r *Result) AddMissingSinceBackup(p TreePosition, cfg *config.Config) {
	if p.Parent == "" {
		r.AddMissing("later changes",
			"this site has no parent, and its children return only what was sent down: stop accounts and revoke sites again")
	} else {
		r.AddMissing("later alerts", "those raised after the backup stay at %s and above, as far as they had arrived",
			p.Parent)
		r.AddMissing("later changes",
			"accounts, devices and settings made after the backup; /healthz and the log list them once %s is reached",
			p.Parent)
	}
	if len(p.Others) > 0 {
		r.AddMissing("nodes",
			"the configuration and learnt baselines of %s: a backup holds those of the node that made it",
			strings.Join(p.Others, ", "))
	}
	if newAddress := reachableAddr(cfg.Listen, cfg.Advertise); len(p.Children) > 0 && newAddress != p.Address {
		r.AddMissing("children", "%s look for this site where it was: run fengsui uplink address %s there",
			strings.Join(p.Children, ", "), newAddress)
	}
}
