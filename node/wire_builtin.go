package node

import (
	"fengsui/analyze/builtin/catalog"
	"fengsui/node/builtin"
)

func (d *detection) openBuiltin() *builtin.Service {
	n := d.n
	return builtin.New(builtin.Config{
		Site: n.site, Version: n.opt.Version, Data: n.cfg.Data, Founder: n.cred.Member.First, Policies: n.rollouts, Logger: n.log.With("part", "built-in detection"),
		Install: func(set catalog.Set) error {
			d.rules.setBuiltin(set)
			return d.watch.SetBuiltin(set.Scenarios)
		},
	})
}
