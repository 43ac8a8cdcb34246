package orders

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"

	"fengsui/analyze/exception"
	"fengsui/cascade/acts/actlog"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
)

// These are the topics in the lasting log. The prefix "down." also sends an act to the sites below its home.
const (
	siteTopic    = "order"
	subtreeTopic = "down.order"
)

// Suppress is the action of an order that silences alerts.
const Suppress blockstate.Action = "suppress"

// Verb is a kind of change to an order. The values are stored.
type Verb string

// These are the verbs.
const (
	Give   Verb = "give"
	Extend Verb = "extend"
	Lift   Verb = "lift"
	// Exclude lifts an order for a part of its subtree.
	Exclude Verb = "exclude"
	// Remove lifts a block for a part of its addresses.
	Remove Verb = "remove"
)

func (v Verb) isLift() bool { return v == Lift || v == Exclude || v == Remove }

// AlertSelector selects the alerts that a suppression silences. An empty field matches any value.
type AlertSelector struct {
	Detector    string `json:"detector" doc:"followed by ? and the conditions of an exception, if there are any"`
	Rule        string `json:"rule,omitempty"`
	Indicator   string `json:"indicator,omitempty"`
	Entity      string `json:"entity,omitempty"`
	Source      string `json:"source,omitempty"`
	Destination string `json:"destination,omitempty"`
}

// Terms are the parts of an order that never change. They are exchanged between sites, so fields may only be added.
type Terms struct {
	Action blockstate.Action `json:"action" enum:"block,isolate,suppress"`
	// An isolation applies to the host that had this address or name when the order was given. Read the target through
	// [Order.Prefixes] or [Order.Targets].
	Target    string        `json:"target" doc:"addresses and networks with commas between them, or a host's name; empty for a suppression"`
	Alerts    AlertSelector `json:"alerts,omitzero" doc:"what a suppression silences"`
	Group     string        `json:"group,omitempty" doc:"the alert group on which it was given"`
	Confirmed bool          `json:"confirmed,omitempty" doc:"it applies even if the address is the site's own"`
	// Device is set if the order was given straight to a device. It then has the ID of that device's order.
	Device string `json:"device,omitempty" doc:"the only device that carries it out"`
	// Only an order of [IsolateByAgent] has these two.
	Allow  string `json:"allow,omitempty" doc:"the networks that the host may still reach, with spaces between them"`
	Pinned bool   `json:"pinned,omitempty" doc:"of several machines with one agent's key, it means only the one at the target"`
	// Cause names no host, because every site of the scope reads it. The target tells which hosts it is about.
	Cause string `json:"cause,omitempty" doc:"verdict: it rests on the verdicts of hosts that have used its target; plan: a rule gave it"`
}

// CauseVerdict is the cause of an order that is derived from the verdict on a host.
const CauseVerdict = "verdict"

// CausePlan is the cause of an order that a rule or a step of the emergency plan has given to a device.
const CausePlan = "plan"

// IsByPlan reports whether the emergency plan has given the order. Such an order takes none of the room of people's.
func (t *Terms) IsByPlan() bool { return t.Cause == CausePlan }

// Address returns the target's address, which is invalid for a name, a network or several targets.
func (t *Terms) Address() netip.Addr {
	address, _ := netip.ParseAddr(t.Target)
	return address.Unmap()
}

// Scope is a site, with or without the sites below it.
type Scope struct {
	Site    identity.Site `json:"site"`
	Subtree bool          `json:"subtree,omitempty"`
}

// Contains reports whether a site is in the scope.
func (s Scope) Contains(tree *topology.Lineage, site identity.Site) bool {
	return s.Site == site || s.Subtree && tree.Contains(s.Site, site)
}

// Change is one entry in the history of an order.
type Change struct {
	Verb     Verb              `json:"verb" enum:"give,extend,lift,exclude,remove"`
	By       blockstate.Person `json:"by"`
	At       time.Time         `json:"at"`
	Until    time.Time         `json:"until"`
	Reason   string            `json:"reason,omitempty"`
	Excluded Scope             `json:"excluded,omitzero" doc:"of exclude: where the order is lifted"`
	Removed  string            `json:"removed,omitempty" doc:"of remove: the address or network that is no longer blocked"`
}

// Order is a standing order with its changes applied. Orders that a [Store] returns are shared, and must not be modified.
type Order struct {
	ID string `json:"id"`
	Terms
	Site    identity.Site     `json:"site" doc:"where it is carried out"`
	Subtree bool              `json:"subtree,omitempty" doc:"and at all sites below, also those that join later"`
	By      blockstate.Person `json:"by"`
	Owner   identity.Site     `json:"owner" doc:"the highest site that has given or extended it; sites below that cannot change it"`
	Reason  string            `json:"reason,omitempty"`
	At      time.Time         `json:"at" doc:"the zero time if it is not known"`
	Until   time.Time         `json:"until"`
	Lifted  time.Time         `json:"lifted,omitzero"`
	History []Change          `json:"history" doc:"the oldest first"`

	Excluded []Scope `json:"excluded,omitempty" doc:"the parts of its subtree for which it has been lifted"`

	Except exception.Conditions `json:"except,omitzero" doc:"the conditions that narrow a suppression"`

	prefixes []netip.Prefix // of Prefixes; nil unless a Store has derived the order
}

// IsActive reports whether the order has neither been lifted nor expired.
func (o *Order) IsActive(now time.Time) bool { return o.Lifted.IsZero() && o.Until.After(now) }

// WasGivenFor reports whether a site is in the order's scope, even if it has been excluded since.
func (o *Order) WasGivenFor(tree *topology.Lineage, site identity.Site) bool {
	return Scope{o.Site, o.Subtree}.Contains(tree, site)
}

// AppliesAt reports whether a site is in the order's scope, and has not been excluded.
func (o *Order) AppliesAt(tree *topology.Lineage, site identity.Site) bool {
	return o.WasGivenFor(tree, site) && !slices.ContainsFunc(o.Excluded, func(s Scope) bool { return s.Contains(tree, site) })
}

// FindLastLift returns when the order was last lifted, wholly or in part, or else the zero time.
func (o *Order) FindLastLift() time.Time {
	for _, c := range slices.Backward(o.History) {
		if c.Verb.isLift() {
			return timeutil.Later(c.At, o.Lifted)
		}
	}
	return o.Lifted
}

// FindLiftAt returns when the order ceased to apply at a site of its scope, or else the zero time.
func (o *Order) FindLiftAt(tree *topology.Lineage, site identity.Site) time.Time {
	for _, c := range o.History {
		if c.Verb == Exclude && c.Excluded.Contains(tree, site) {
			return timeutil.Earlier(c.At, o.Lifted)
		}
	}
	return o.Lifted
}

// MayBeChangedBy reports whether a site may extend or lift the order. Tiers are compared instead of sites, so that the new
// city of a moved county takes over the orders of its old one.
func (o *Order) MayBeChangedBy(site identity.Site) bool { return !topology.Outranks(o.Owner, site) }

// CanBeExtended reports whether the order is below its limit of changes.
func (o *Order) CanBeExtended() bool { return len(o.History) < maxChanges }

// Reference returns the word by which the order's line in a policy refers to it.
func (o *Order) Reference() string { return cmp.Or(o.Group, o.ID) }

func (o *Order) asCase() actlog.Case {
	if o.Subtree {
		return actlog.Case{Topic: subtreeTopic, Home: o.Site, Key: o.ID}
	}
	return actlog.Case{Topic: siteTopic, Home: o.Site, Key: o.ID}
}

func isSameTier(a, b identity.Site) bool { return len(a.Prefix()) == len(b.Prefix()) }

// entry is the body of an act. Each repeats the terms, so that it can be understood if it arrives alone.
type entry struct {
	Terms
	Change
}

// decodeEntry reads an act. ok is false if it is damaged, or of a kind that only a later release knows.
func decodeEntry(act actlog.Act) (e entry, ok bool) {
	if json.Unmarshal(act.Body, &e) != nil {
		return e, false
	}
	e.By.Site = act.Origin // only the origin is signed
	return e, e.isValid(act.Case)
}

func (e *entry) isValid(c actlog.Case) bool {
	// These texts are written into the lines of policies.
	if strings.ContainsFunc(c.Key+e.Group+e.Target, unicode.IsSpace) {
		return false
	}
	// Some times can be decoded but not encoded, which would break every answer that lists the order.
	if _, err := json.Marshal(e); err != nil || !slices.Contains([]Verb{Give, Extend, Lift, Exclude, Remove}, e.Verb) {
		return false
	}
	if _, err := identity.ParseSite(string(e.Excluded.Site)); e.Verb == Exclude && (err != nil || c.Topic != subtreeTopic) {
		return false
	}
	if e.Verb == Remove && (e.Action != blockstate.Block || !netrange.ParseUnmapped(e.Removed).IsValid()) {
		return false
	}
	switch e.Action {
	case blockstate.Block:
		return len(parseTargets(e.Target)) > 0
	case blockstate.Isolate:
		return e.Target != "" && c.Topic == siteTopic
	case Suppress:
		detector, _, err := exception.SplitDetector(e.Alerts.Detector)
		return err == nil && detector != "" && e.Alerts.Rule+e.Alerts.Indicator != "" && c.Topic == siteTopic
	}
	return false
}

// deriveOrder applies the entries of one order, of which there must be at least one. The highest tier that has given or
// extended it decides: its latest end counts, and a lift by that tier or a higher one is final.
func deriveOrder(c actlog.Case, entries []entry) *Order {
	entries = slices.SortedFunc(slices.Values(entries), func(a, b entry) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Verb, b.Verb), cmp.Compare(a.By.Site, b.By.Site))
	})
	leading := findHighest(entries, entries[0], Give, Extend)
	first := findHighest(entries, leading, Give)
	o := &Order{
		ID: c.Key, Terms: leading.Terms, Site: c.Home, Subtree: c.Topic == subtreeTopic,
		By: first.By, Owner: leading.By.Site, Reason: first.Reason, At: first.At,
	}
	_, o.Except, _ = exception.SplitDetector(o.Alerts.Detector) // isValid has checked it
	for _, e := range entries {
		counts := o.MayBeChangedBy(e.By.Site)
		if counts {
			o.Until = timeutil.Later(o.Until, e.Until)
		}
		// Copies of a triage act repeat the order and its lift.
		isRepeat := e.Verb != Extend && slices.ContainsFunc(o.History, func(c Change) bool {
			return c.Verb == e.Verb && (c.Verb != Exclude || c.Excluded == e.Excluded) && c.Removed == e.Removed
		})
		if isRepeat || e.Verb.isLift() && !counts {
			continue
		}
		if e.Verb == Lift {
			o.Lifted = e.At
		}
		if e.Verb == Exclude {
			o.Excluded = append(o.Excluded, e.Excluded)
		}
		o.History = append(o.History, e.Change)
	}
	o.prefixes = o.Prefixes()
	if o.Action == blockstate.Block && len(o.prefixes) == 0 && o.Lifted.IsZero() {
		o.Lifted = o.History[len(o.History)-1].At
	}
	return o
}

// findHighest returns the first entry of the highest tier among those with one of the verbs, or else fallback.
func findHighest(entries []entry, fallback entry, verbs ...Verb) entry {
	highest, found := fallback, false
	for _, e := range entries {
		if slices.Contains(verbs, e.Verb) && (!found || topology.Outranks(e.By.Site, highest.By.Site)) {
			highest, found = e, true
		}
	}
	return highest
}
