package command

import (
	"context"

	"fengsui/node/api"
)

// WarnOfDelivery prints a warning for each site that will get a change late or never.
func (e Env) WarnOfDelivery(ctx context.Context, c *api.Client, sites []string) {
	if len(sites) == 0 {
		return
	}
	tree, err := c.Topology(ctx)
	if err != nil {
		return // the change is made, and its author may lack the right to see the tree
	}
	for _, site := range sites {
		if notice := tree.Find(site).DescribeDelivery(); notice != "" {
			e.Notef("warning: %s\n", e.Message(notice))
		}
	}
}
