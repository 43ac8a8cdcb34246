// Package worklist makes a site's one list of work: hosts, intrusions, cases and faults of the platform, the most
// urgent first. It stores nothing. The list is a view of what the other packages keep.
package worklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/report"
	"fengsui/node/soc/triage"
)

const (
	// MaxItemsPerKind keeps a flood of one kind from hiding the others.
	MaxItemsPerKind = 20
	// maxNamed limits the sites, units or hosts that one sentence names.
	maxNamed = 3
)

// Text is a text in Chinese and English.
type Text = api.Wording

// Kind says what an item is about.
type Kind string

// The kinds of item.
const (
	KindHost      Kind = "host"
	KindIntrusion Kind = "intrusion"
	KindIncident  Kind = "incident"
	KindWarning   Kind = "warning"
	KindTicket    Kind = "ticket"
	KindAlerts    Kind = "alerts"
	KindReport    Kind = "report"
	KindJoining   Kind = "joining"
	KindRollout   Kind = "rollout"
	KindFault     Kind = "fault"
	KindUndo      Kind = "undo"
	KindIsolation Kind = "isolation"
)

// rank orders the items. Within a rank, the earliest deadline comes first.
type rank int

const (
	rankDeadline rank = iota // little or no time is left
	rankAwaited              // a site above waits for an answer
	rankIntrusion
	rankCompromised
	rankCase
	rankSuspect
	rankBlind // attacks go unnoticed, or alerts do not arrive
	rankRoutine
	rankLater // the badge does not count it
)

// WorkItem is one piece of work. Its texts name sites by their names.
type WorkItem struct {
	Kind Kind   `json:"kind" enum:"host,intrusion,incident,warning,ticket,alerts,report,joining,rollout,fault,undo,isolation"`
	ID   string `json:"id" doc:"of the host, intrusion, case, report, site, policy or cause; empty for several tickets"`

	IsUrgent bool `json:"urgent,omitempty"`

	Title  Text        `json:"title" doc:"what happened"`
	Detail Text        `json:"detail,omitzero"`
	Done   Text        `json:"done,omitzero" doc:"what was done, apart from the orders"`
	Orders []WorkOrder `json:"orders,omitempty" doc:"its blocks and isolations, and whether they hold"`
	Next   Text        `json:"next" doc:"the next step"`
	Action string      `json:"action,omitempty" enum:"isolate,verify,clean,respond,answer,retest,confirm,call,write,undo"`

	Waiting Text      `json:"waiting,omitzero" doc:"who waits for an answer"`
	Due     time.Time `json:"due,omitzero"`
	Since   time.Time `json:"since,omitzero"`

	IsProvisional bool `json:"provisional,omitempty" doc:"due may change, because the calendar does not reach that far"`

	Certainty compromise.Certainty `json:"certainty,omitempty" enum:"compromised,highly_suspect,suspect"`
	Clock     string               `json:"clock,omitempty" doc:"with the actions call and write: the ID of the deadline"`
	Hosts     []WorkHost           `json:"hosts,omitempty" doc:"of a case: its first three hosts"`
	Sites     []string             `json:"sites,omitempty" doc:"of a fault: the codes of its sites"`

	rank rank
}

// WorkOrder is the state of a block or an isolation.
type WorkOrder struct {
	Action  blockstate.Action  `json:"action" enum:"block,isolate"`
	Target  string             `json:"target,omitempty" doc:"empty for the item's own host"`
	Outcome blockstate.Outcome `json:"outcome"`
}

// WorkHost names a host of a case.
type WorkHost struct {
	ID    compromise.ID `json:"id,omitempty" doc:"absent if the host has no verdict"`
	Label Text          `json:"label"`

	Activity HostActivity `json:"activity,omitzero" doc:"of a host without a verdict"`

	// The item shows these two among its orders.
	Name      string             `json:"-"`
	Isolation blockstate.Outcome `json:"-"`
}

// HostActivity says where the stored records of a host are found.
type HostActivity struct {
	Host string        `json:"host" doc:"its address, or else its name"`
	Site identity.Site `json:"site,omitempty" doc:"absent if the host may be at several sites"`
}

// WorkList is the work of a site, the most urgent first.
type WorkList struct {
	Items   []WorkItem `json:"items" doc:"at most 20 of each kind"`
	Total   int        `json:"total" doc:"with those that items leaves out"`
	Pending int        `json:"pending" doc:"of the total, those that should not wait: the number in the menu"`
	Unread  []Kind     `json:"unread,omitempty" doc:"kinds that are missing, because their store could not be read"`
}

// State is what the list is made from. It holds only what the caller may see in the chosen scope.
type State struct {
	Site identity.Site
	Now  time.Time

	// Hosts holds the most urgent hosts, and MoreHosts counts the others.
	Hosts      []compromise.Host
	MoreHosts  int
	Intrusions []compromise.Campaign
	Undos      []Undo
	Isolations []StrayIsolation
	Cases      []cases.Row // the open ones
	Alerts     []triage.Untaken
	Reports    []report.Entry
	Children   []api.Site
	Policies   []api.Policy
	Faults     []api.SiteAction
	Parent     *api.ParentStatus

	// OutdatedReplies holds the numbers of the notices whose findings have changed since their reply was signed.
	OutdatedReplies []string
	// ClosedIncidents holds those of this site that still have a deadline, as for a signature.
	ClosedIncidents []cases.Row
	// ClosedNotices holds those of this site whose reply can still be signed again.
	ClosedNotices []cases.Row

	// FindName returns "" for an unknown site.
	FindName func(identity.Site) string
	// FindBlock returns the state of all blocks of an address.
	FindBlock func(address string) blockstate.Outcome
	// FindHosts returns the hosts of a case. It is called only for the cases that the list shows.
	FindHosts func(*cases.Row) []WorkHost
}

// Build returns the list of work.
func Build(s *State) WorkList {
	all := slices.Concat(s.listIntrusions(), s.listHosts(), s.listUndos(), s.listIsolations(), s.listCases(), s.listAlerts(),
		s.listDecisions(), s.listFaults())
	slices.SortStableFunc(all, func(a, b WorkItem) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), timeutil.Compare(a.Due, b.Due))
	})
	list := WorkList{Items: []WorkItem{}, Total: len(all) + s.MoreHosts, Pending: s.MoreHosts}
	shown := map[Kind]int{}
	for _, item := range all {
		if item.rank < rankLater {
			list.Pending++
		}
		shown[item.Kind]++
		if shown[item.Kind] > MaxItemsPerKind {
			continue
		}
		if item.Kind == KindTicket || item.Kind == KindIncident {
			s.addCaseHosts(&item)
		}
		list.Items = append(list.Items, item)
	}
	return list
}

// nameSite returns a site's name. A site whose name is not known yet keeps its code, marked as such.
func (s *State) nameSite(site identity.Site) Text {
	if name := s.FindName(site); name != "" {
		return quote(name)
	}
	return formatText("站点 %s", "site %s", site)
}

func (s *State) nameSites(sites []identity.Site) Text {
	names := make([]Text, len(sites))
	for i, site := range sites {
		names[i] = s.nameSite(site)
	}
	if len(names) > maxNamed {
		return formatText("%s等 %d 个站点", "%s and others, %d sites in all", joinNames(names[:maxNamed]), len(names))
	}
	return joinNames(names)
}

// quote returns a name or a user's text, which is the same in both languages.
func quote(text string) Text { return Text{ZH: text, EN: text} }

// formatText formats a text in both languages. An argument of type Text is inserted in the matching language.
func formatText(zh, en string, args ...any) Text {
	argsZH, argsEN := slices.Clone(args), slices.Clone(args)
	for i, arg := range args {
		if text, ok := arg.(Text); ok {
			argsZH[i], argsEN[i] = text.ZH, text.EN
		}
	}
	return Text{ZH: fmt.Sprintf(zh, argsZH...), EN: fmt.Sprintf(en, argsEN...)}
}

// joinTexts joins the texts that are not empty.
func joinTexts(separator Text, texts ...Text) Text {
	var zh, en []string
	for _, text := range texts {
		if text != (Text{}) {
			zh = append(zh, text.ZH)
			en = append(en, text.EN)
		}
	}
	return Text{ZH: strings.Join(zh, separator.ZH), EN: strings.Join(en, separator.EN)}
}

func joinParts(parts ...Text) Text { return joinTexts(quote(" · "), parts...) }

func joinNames(names []Text) Text {
	joined := joinTexts(Text{ZH: "、", EN: ", "}, names[:min(len(names), maxNamed)]...)
	if len(names) > maxNamed {
		return formatText("%s等", "%s and others", joined)
	}
	return joined
}
