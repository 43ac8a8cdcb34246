package fact

import (
	"time"

	"fengsui/gmcrypto/identity"
)

// Exclusion is the reason why a fact is not searched.
type Exclusion string

// The exclusions. All but OverBudget make a fact common.
const (
	SharedService Exclusion = "shared_service" // a resolver, a private or protected address, or a well-known website
	OrdinaryName  Exclusion = "ordinary_name"  // a file of the system, or a name that anybody might choose
	OverBudget    Exclusion = "over_budget"    // its host or its site has used up its share of the searches
)

// Prevalence says who else has a fact, and how usual it is.
type Prevalence struct {
	Hosts      int       `json:"hosts" doc:"that have the fact"`
	TotalHosts int       `json:"total_hosts,omitempty" doc:"with events at the searched sites; absent until they are counted"`
	Sites      int       `json:"sites" doc:"that have the fact"`
	TotalSites int       `json:"total_sites" doc:"including those that were not searched"`
	FirstSeen  time.Time `json:"first_seen,omitzero" doc:"within the 30 days before the search"`

	IsLowerBound bool      `json:"lower_bound,omitempty" doc:"a site has more hosts with the fact than it may pass on"`
	IsCommon     bool      `json:"common" doc:"it does not identify an intruder"`
	IsOutbreak   bool      `json:"outbreak,omitempty" doc:"many hosts have it, and did not before the intrusion"`
	IsShared     bool      `json:"shared,omitempty" doc:"hosts ask this address for other names, and do not count"`
	Exclusion    Exclusion `json:"exclusion,omitempty" doc:"why it is not searched: shared_service, ordinary_name or over_budget"`

	Names []string `json:"names,omitempty" doc:"for which the compromised hosts have asked a shared address"`

	Matches     []HostMatch     `json:"matches,omitempty" doc:"the hosts of a rare fact at this site and below, the earliest first"`
	Pending     []identity.Site `json:"pending,omitempty" doc:"sites that are searched as soon as they can answer"`
	NotSearched []identity.Site `json:"not_searched,omitempty" doc:"sites that refuse the search, or cannot be asked"`
	Partial     []identity.Site `json:"partial,omitempty" doc:"sites that lack events of that time, or this kind of digest"`

	MissingSites int `json:"missing_sites,omitempty" doc:"counts all three kinds, also those that are not below this site"`
}

// SearchedFact is a fact with the result of its search.
type SearchedFact struct {
	Key
	Prevalence *Prevalence `json:"prevalence,omitempty" doc:"absent while it waits for its search"`
}

// IsRare reports whether the fact has been searched, and links the hosts that share it.
func (p Prevalence) IsRare() bool { return !p.IsCommon && p.Exclusion == "" }

// HostMatch is a host whose stored events show a fact. It has an address, a name or both.
type HostMatch struct {
	Site    identity.Site `json:"site"`
	Address string        `json:"address,omitempty"`
	Name    string        `json:"name,omitempty"`
	Value   string        `json:"value,omitempty" doc:"the path or name that this host has for a file, a document or a service"`
	First   time.Time     `json:"first"`
	Last    time.Time     `json:"last"`
}
