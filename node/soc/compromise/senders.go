package compromise

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/triage"
)

const (
	// maxSenders limits the senders that a finding names. Further ones share two entries; see placeContribution.
	maxSenders       = 8
	maxSenderEntries = maxSenders + 2
	otherSenders     = "(others)"
	// maxShownSenders limits the senders that a Host lists.
	maxShownSenders = 16
)

// These values of trust are decided here. The others, [alert.TrustRelay] and [alert.TrustFetched], come with the alert.
const (
	trustHost       = "host"       // the sender is the host that the finding is about
	trustUnverified = "unverified" // nothing entitles the sender to report about this host
)

// EvidenceSender is somebody who has delivered logs that are evidence about a host.
type EvidenceSender struct {
	Name      string `json:"name" doc:"an address, an authenticated name, a file or a topic"`
	Input     string `json:"input,omitempty" doc:"the input that took its logs"`
	Trust     string `json:"trust" enum:"host,relay,fetched,unverified" doc:"unverified: neither the host nor a declared relay"`
	Retracted bool   `json:"retracted,omitempty" doc:"a person has taken back its evidence"`
}

// contribution is what one sender has added to a finding. It is kept apart so that it can be taken back without the
// rest. A contribution without a Sender stands for traffic, and for alerts that name no sender.
type contribution struct {
	Sender   string            `json:"sender,omitempty"`
	Input    string            `json:"input,omitempty"`
	Trust    string            `json:"trust,omitempty"`
	Strength evidence.Strength `json:"strength,omitempty"`
	Last     time.Time         `json:"last"`
	// Received is when the site committed the newest alert. Unlike Last, a sender cannot choose it.
	Received time.Time `json:"received,omitzero"`
	// IsDoubted keeps the contribution from making a host compromised while its sender is unverified. It is stored, so
	// that an upgrade changes no verdict. It is not set below release 0.7.0, so that all tiers give the same one.
	IsDoubted bool `json:"doubted,omitempty"`
}

// contributionOf returns what a group's sender adds to the finding f about p.
func (svc *Service) contributionOf(g *triage.Group, p party, f *finding) contribution {
	c := contribution{
		Sender:   truncate(g.Sender),
		Input:    truncate(g.Input),
		Trust:    trustUnverified,
		Strength: f.Strength,
		Last:     f.Last,
		Received: g.Received.UTC(),
	}
	switch {
	case svc.isSentByHost(g, p):
		c.Trust = trustHost
	case g.SenderTrust == alert.TrustRelay, g.SenderTrust == alert.TrustFetched:
		c.Trust = g.SenderTrust
	default:
		c.IsDoubted = svc.cfg.HasOldEvaluators == nil || !svc.cfg.HasOldEvaluators()
	}
	return c
}

// isSentByHost reports whether the sender of a group's logs is known to be the host p itself.
func (svc *Service) isSentByHost(g *triage.Group, p party) bool {
	if g.Origin != svc.cfg.Site || g.SenderTrust == alert.TrustFetched {
		return false
	}
	known := svc.cfg.Hosts.Identify(p.subject)
	address, err := netip.ParseAddr(g.Sender)
	if err != nil {
		// The sender has proved a name, with a token, a certificate or Kerberos.
		name := hostmap.FullName(g.Sender)
		if hostmap.HostName(name) == hostmap.HostName(p.subject.Name) {
			return hostmap.MayBeSameName(name, p.subject.Name)
		}
		return hostmap.MayBeSameName(name, hostmap.FullName(known.Name))
	}
	if svc.cfg.Hosts.Identify(svc.subjectIn(g, address)).Key != known.Key {
		return false
	}
	// A name that only logs tie to the address is untied once the sender uses a second name, so it is not recorded as
	// the sender's own. contribution.trustFor accepts it for as long as the tie holds.
	return p.subject.Address.IsValid() || slices.ContainsFunc(known.Links, func(link hostmap.HostLink) bool {
		return link.Name == hostmap.HostName(p.subject.Name) && link.Source != string(hostmap.SourceLog)
	})
}

// trustFor returns the trust in the sender as a witness about the host that has these addresses.
func (c *contribution) trustFor(addresses []string) string {
	switch {
	case c.Trust == trustHost, slices.Contains(addresses, c.Sender):
		return trustHost
	case c.Trust == alert.TrustRelay, c.Trust == alert.TrustFetched:
		return c.Trust
	}
	return trustUnverified
}

// contributions returns the parts of a finding. One that names no sender consists of a single part.
func (f *finding) contributions() []contribution {
	if len(f.Senders) == 0 {
		return []contribution{{Strength: f.Strength, Last: f.Last}}
	}
	return f.Senders
}

// mergeSenders returns the Senders of a stored finding after a finding with one group has been added to it.
func mergeSenders(stored, added *finding) []contribution {
	if len(stored.Senders) == 0 && len(added.Senders) == 0 {
		return nil
	}
	list := slices.Clone(stored.contributions())
	c := added.contributions()[0]
	i := placeContribution(list, &c)
	if i < 0 {
		return append(list, c)
	}
	if !c.Received.Before(list[i].Received) {
		list[i].Trust = c.Trust
		list[i].Received = c.Received
	}
	if c.Strength.Exceeds(list[i].Strength) {
		list[i].IsDoubted = c.IsDoubted
	}
	list[i].Strength = list[i].Strength.Stronger(c.Strength)
	list[i].Last = timeutil.Later(list[i].Last, c.Last)
	return list
}

// placeContribution returns the index of the entry that c belongs to, or -1 if it needs a new one. In a full list, it
// renames c so that unverified senders share one entry and all others another. Forged senders thus cannot crowd out a
// true one.
func placeContribution(list []contribution, c *contribution) int {
	isSame := func(other contribution) bool { return other.Sender == c.Sender && other.Input == c.Input }
	if i := slices.IndexFunc(list, isSame); i >= 0 || len(list) < maxSenders {
		return i
	}
	c.Sender = ""
	c.Input = ""
	if c.Trust == trustUnverified {
		c.Sender = otherSenders
	}
	return slices.IndexFunc(list, isSame)
}

// coversSender reports whether the sender of other, which has one group, adds nothing worth a write to f.
func (f *finding) coversSender(other *finding, resolution time.Duration) bool {
	list := f.contributions()
	c := other.contributions()[0]
	i := placeContribution(list, &c)
	if i < 0 {
		return false
	}
	known := &list[i]
	isLater := c.Last.Sub(known.Last) > resolution || c.Received.Sub(known.Received) > resolution
	hasNewTrust := c.Trust != known.Trust && c.Received.After(known.Received)
	return !isLater && !hasNewTrust && !c.Strength.Exceeds(known.Strength)
}

// restrict returns the finding as it would be with only the senders that keep accepts. That is f itself if it accepts
// all, and nil if it accepts none. The part without a sender is always kept.
func (f *finding) restrict(keep func(*contribution) bool) *finding {
	isDropped := func(c contribution) bool { return c.Sender != "" && !keep(&c) }
	if !slices.ContainsFunc(f.Senders, isDropped) {
		return f
	}
	rest := *f
	rest.Senders = slices.DeleteFunc(slices.Clone(f.Senders), isDropped)
	if len(rest.Senders) == 0 {
		return nil
	}
	rest.Strength = evidence.None
	rest.Last = time.Time{}
	for _, c := range rest.Senders {
		rest.Strength = rest.Strength.Stronger(c.Strength)
		rest.Last = timeutil.Later(rest.Last, c.Last)
	}
	rest.First = timeutil.Earlier(rest.First, rest.Last)
	return &rest
}

func (c *contribution) isValid() bool {
	return areShort(c.Sender, c.Input, c.Trust, string(c.Strength)) && arePlausible(c.Last, cmp.Or(c.Received, c.Last))
}

// addresses returns the addresses under which the host has records, and its latest one.
func (h *host) addresses() (list []string) {
	for _, e := range h.entries {
		for _, address := range []netip.Addr{e.record().Address, e.record().Subject.Address} {
			if address.IsValid() {
				list = appendNew(list, address.String())
			}
		}
	}
	return list
}

// weighSenders marks a verdict that rests on unverified senders. Anybody can have forged their logs, so those make a
// host at most highly suspect.
func (ix *index) weighSenders(h *host, v *verdict) {
	v.unverified = ix.restsOnUnverified(h, v, func(*contribution) bool { return true })
	if v.unverified && v.certainty == Compromised && ix.restsOnUnverified(h, v, func(c *contribution) bool { return c.IsDoubted }) {
		v.certainty = HighlySuspect
	}
}

// restsOnUnverified reports whether a host would not have the certainty of its verdict without the contributions of
// unverified senders that isMeant accepts.
func (ix *index) restsOnUnverified(h *host, v *verdict, isMeant func(*contribution) bool) bool {
	if v.confirmed || !slices.ContainsFunc(v.grounds, func(g ground) bool { return len(g.Senders) > 0 }) {
		return false
	}
	addresses := h.addresses()
	var verified, unverified []ground
	for _, whole := range v.grounds {
		g := whole
		g.finding = g.restrict(func(c *contribution) bool { return c.trustFor(addresses) != trustUnverified || !isMeant(c) })
		if g.finding == nil || g.Strength == evidence.None && !g.fromCompromised {
			unverified = append(unverified, whole)
			continue
		}
		if v.state.IsClosed() || g.Last.After(ix.decisionsOn(g.entry.id).cleanedUpTo) {
			verified = append(verified, g)
		}
	}
	verified = slices.DeleteFunc(verified, func(g ground) bool { return g.isBrokenChain(unverified) })
	return len(verified) == 0 || certaintyOf(verified, false /* confirmed */) != v.certainty
}

// listSenders returns the senders of the grounds of the host that has these addresses, the unverified first.
func listSenders(grounds []ground, addresses []string) (list []EvidenceSender) {
	for _, g := range grounds {
		for _, c := range g.Senders {
			if c.Sender == "" {
				continue
			}
			sender := EvidenceSender{Name: c.Sender, Input: c.Input, Trust: c.trustFor(addresses), Retracted: g.retracted}
			list = appendNew(list, sender)
		}
	}
	slices.SortStableFunc(list, func(a, b EvidenceSender) int {
		return compareTrueFirst(a.Trust == trustUnverified, b.Trust == trustUnverified)
	})
	return list[:min(len(list), maxShownSenders)]
}

// Describe puts a sender into words.
func (s EvidenceSender) Describe() Text {
	text := Text{ZH: "发送方 " + s.Name, EN: "sent by " + s.Name}
	if s.Input != "" {
		text = Text{ZH: text.ZH + "，接入 " + s.Input, EN: text.EN + " to the input " + s.Input}
	}
	remark := map[string]Text{
		trustHost:        {ZH: "（该主机自身）", EN: " (the host itself)"},
		alert.TrustRelay: {ZH: "（已登记的中转设备）", EN: " (a declared relay)"},
		trustUnverified:  {ZH: "（既非该主机，也非已登记的中转设备）", EN: " (neither the host nor a declared relay)"},
	}[s.Trust]
	if s.Retracted {
		remark = Text{ZH: "（已撤回）", EN: " (retracted)"}
	}
	return Text{ZH: text.ZH + remark.ZH, EN: text.EN + remark.EN}
}

// warnOfForgery returns the sentence that qualifies a verdict which rests on unverified senders, or else nothing. The
// English one begins with a space.
func (h *Host) warnOfForgery() Text {
	if !h.Unverified {
		return Text{}
	}
	var names []string
	for _, s := range h.Senders {
		if s.Trust == trustUnverified {
			names = appendLimited(names, s.Name, maxNamedInAdvice)
		}
	}
	return Text{
		ZH: "此结论仅依据 " + strings.Join(names, "、") + " 发来的日志。该发送方既非本机，也非已登记的中转设备，日志可能是伪造的。",
		EN: " This verdict rests only on logs from " + strings.Join(names, ", ") +
			", which is neither the host nor a declared relay. They may be forged.",
	}
}
