package triagemod

import (
	"slices"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/triage"
)

// DescribeDelivery says why a decision that is made here does not reach a site at once, or returns "".
func (ad *Adapter) DescribeDelivery(site identity.Site) string {
	view, _ := ad.m.tree.View() // an unreadable ledger is reported elsewhere
	return view.Find(site.String()).DescribeDelivery()
}

// DescribeUndelivered returns a notice if some of the people have decided at a site from which nothing reaches home.
func (ad *Adapter) DescribeUndelivered(home identity.Site, deciders []triage.Person) string {
	if !slices.ContainsFunc(deciders, func(p triage.Person) bool { return p.Site != home }) {
		return ""
	}
	view, _ := ad.m.tree.View() // an unreadable ledger is reported elsewhere
	site := view.Find(home.String())
	// A decider behind the same one-way link may well reach it.
	isBeyondLink := func(p triage.Person) bool { return !view.Find(p.Site.String()).Limits.OneWay }
	if !site.Limits.OneWay || !slices.ContainsFunc(deciders, isBeyondLink) {
		return ""
	}
	return site.DescribeDelivery()
}

// addNotices names the sites at which the recorded actions take effect late or never.
func (ad *Adapter) addNotices(outcome *triage.Outcome, ordersBlock bool) {
	var sites []string
	for _, receipt := range outcome.Done {
		sites = append(sites, receipt.Group.Site().String())
	}
	if len(sites) == 0 {
		return
	}
	view, _ := ad.m.tree.View() // an unreadable ledger is reported elsewhere
	for site := range view.All() {
		if !slices.Contains(sites, site.Site) {
			continue
		}
		notice := site.DescribeDelivery()
		if ordersBlock {
			notice = site.DescribeBlockDelivery()
		}
		if notice != "" {
			outcome.Notices = append(outcome.Notices, notice)
		}
	}
}
