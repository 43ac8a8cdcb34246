package command

import (
	"context"

	"fengsui/node/api"
)

// WarnOfDelivery prints a warning for each site that will get a change late or never.
func (e Env) WarnOfDelivery(ctx context.Context, c *api.Client, sites []string) {
	e.warnOfSites(ctx, c, sites, api.TopologySite.DescribeDelivery)
}

// WarnOfArrival prints a warning if the new records of a site arrive late, so that silence is not taken for calm.
func (e Env) WarnOfArrival(ctx context.Context, c *api.Client, site string) {
	e.warnOfSites(ctx, c, []string{site}, api.TopologySite.DescribeArrival)
}

func (e Env) warnOfSites(ctx context.Context, c *api.Client, sites []string, describe func(api.TopologySite) string) {
	if len(sites) == 0 {
		return
	}
	tree, err := c.Topology(ctx)
	if err != nil {
		return // the caller may lack the right to see the tree
	}
	for _, site := range sites {
		if notice := describe(tree.Find(site)); notice != "" {
			e.Notef("warning: %s\n", e.Message(notice))
		}
	}
}
