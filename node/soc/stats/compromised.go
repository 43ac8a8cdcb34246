package stats

import (
	"context"
	"net/netip"
	"time"

	"fengsui/gmcrypto/identity"
)

// CompromisedHosts describes the hosts that were compromised or highly suspect at some time in a period, in the state
// that they had at its end. False positives are left out.
type CompromisedHosts struct {
	Compromised   int64             `json:"compromised"`
	Unhandled     int64             `json:"unhandled" doc:"compromised, and neither contained nor cleaned"`
	Contained     int64             `json:"contained,omitempty" doc:"compromised, contained, and not yet cleaned"`
	Cleaned       int64             `json:"cleaned,omitempty" doc:"compromised, and cleaned within the period"`
	HighlySuspect int64             `json:"highly_suspect"`
	Unverified    int64             `json:"unverified,omitempty" doc:"highly suspect, and neither contained nor cleaned"`
	Hosts         []CompromisedHost `json:"hosts,omitempty" doc:"the most urgent first; at most 50"`

	Controllers            []string `json:"domain_controllers,omitempty" doc:"the domain controllers among the compromised hosts"`
	HasUnhandledController bool     `json:"unhandled_controller,omitempty" doc:"one of them is neither contained nor cleaned"`

	Campaigns []Campaign `json:"campaigns,omitempty" doc:"intrusions across sites, the widest first"`
}

// Campaign is a row in a report's table of intrusions across sites.
type Campaign struct {
	Threat      string         `json:"threat" doc:"in Chinese"`
	First       time.Time      `json:"first"`
	Controllers []string       `json:"controllers,omitempty" doc:"the addresses of its control servers"`
	Sites       []CampaignSite `json:"sites" doc:"in order of time"`
	AtLeast     bool           `json:"at_least,omitempty" doc:"its sites may have more hosts"`
}

// CampaignSite counts the hosts of a Campaign at one site.
type CampaignSite struct {
	Site     string `json:"site"`
	SiteName string `json:"site_name,omitempty"`
	Hosts    int    `json:"hosts"`
}

// CompromisedHost is a row in a report's table of hosts. Its texts are in Chinese.
type CompromisedHost struct {
	Site      string    `json:"site"`
	SiteName  string    `json:"site_name,omitempty"`
	Host      string    `json:"host"`
	Unit      string    `json:"unit,omitempty"`
	Certainty string    `json:"certainty"`
	Threat    string    `json:"threat"`
	State     string    `json:"state"`
	First     time.Time `json:"first"`
	Traces    string    `json:"traces,omitempty" doc:"the intruder's documents, files, servers, tasks and accounts"`
}

func (t *tally) findCompromised(ctx context.Context) (*CompromisedHosts, error) {
	var owns func(netip.Addr) bool
	if t.unit != nil {
		owns = t.unit.Owns
	}
	found, err := t.FindCompromised(ctx, t.Period.From, t.Until, owns)
	if err != nil {
		return nil, err
	}
	for i := range found.Hosts {
		h := &found.Hosts[i]
		h.SiteName = t.siteName(identity.Site(h.Site))
		if t.unit != nil {
			h.Threat = t.unit.HideOthers(h.Threat)
			h.Traces = t.unit.HideOthers(h.Traces)
		}
	}
	for _, c := range found.Campaigns {
		for i, s := range c.Sites {
			c.Sites[i].SiteName = t.siteName(identity.Site(s.Site))
		}
	}
	return found, nil
}
