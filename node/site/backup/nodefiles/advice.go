package nodefiles

import (
	"strings"

	"fengsui/node/config"
)

// Place is where a restored site stands in the tree, by its ledger.
type Place struct {
	Parent   string
	Children []string
	Others   []string // its nodes besides the one that made the backup
	Address  string   // of that one; "" if the backup does not tell
}

// AddMissingSinceBackup notes what was done after a backup and does not come back, and who will not find the restored node.
func (r *Result) AddMissingSinceBackup(p Place, cfg *config.Config) {
	if p.Parent == "" {
		r.AddMissing("later changes", "all that was done here after the backup, since this site has no parent: stop accounts and revoke sites again")
	} else {
		r.AddMissing("later alerts", "those raised after the backup stay at %s and above, as far as they had arrived", p.Parent)
		r.AddMissing("later changes", "accounts, policies, orders and settings made after the backup; /healthz and the log list them once %s is reached", p.Parent)
	}
	if len(p.Others) > 0 {
		r.AddMissing("nodes", "the configuration and learnt baselines of %s: a backup holds those of the node that made it", strings.Join(p.Others, ", "))
	}
	if now := reachableAddr(cfg.Listen, cfg.Advertise); len(p.Children) > 0 && now != p.Address {
		r.AddMissing("children", "%s look for this site where it was: set parent.via to %s there, and reload", strings.Join(p.Children, ", "), now)
	}
}
