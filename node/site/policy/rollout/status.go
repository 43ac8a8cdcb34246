package rollout

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/thirdparty"
)

func stateName(s wire.State) string { return strings.ToLower(strings.TrimPrefix(s.String(), "STATE_")) }

// reportedState returns the state in a node's report. A site's choice not to block travels as a refusal, which is how
// earlier releases show it.
func reportedState(report *wire.DocumentState) string {
	if report.State == wire.StateRefused && report.Reason == policy.ReasonDeclined {
		return api.PolicyDeclined
	}
	return stateName(report.State)
}

// PolicyOf converts a version of a policy to its API form. A policy is a document that a site issues to itself and the
// sites below it. Its terms say where and when it applies.
func PolicyOf(d *wire.Document) api.Policy {
	t := issue.TermsOf(d)
	out := api.Policy{
		Issuer:    d.GetIssuer(),
		Kind:      d.GetKind(),
		Name:      d.GetName(),
		Version:   d.GetVersion(),
		Targets:   append([]string{}, d.GetTargets()...),
		Created:   time.Unix(0, d.GetCreated()),
		Bytes:     int(d.GetBodySize()),
		Digest:    hex.EncodeToString(d.GetBodyDigest()),
		Withdrawn: t.Withdrawn,
		Terms:     api.PolicyTerms{Labels: t.Labels, From: timeutil.FromNanos(t.NotBefore), Until: timeutil.FromNanos(t.NotAfter)},
	}
	// The terms number the tiers (province, city, county) from 1.
	for i, name := range tiers() {
		if slices.Contains(t.Tiers, uint32(i+1)) {
			out.Terms.Tiers = append(out.Terms.Tiers, name)
		}
	}
	for _, n := range t.Needs {
		out.Terms.Needs = append(out.Terms.Needs, n.Kind+"/"+n.Name)
	}
	// No site may stay on an older version of a mandatory policy. A default policy gives way to a nearer site's policy
	// of the same kind and name.
	if t.Mandatory {
		out.Terms.Binding = "mandatory"
	} else if t.Default {
		out.Terms.Binding = "default"
	}
	return out
}

// subtreeSites lists this site and all sites below it, each before its children.
func (svc *Service) subtreeSites(ctx context.Context) (list []api.TopologySite, err error) {
	var walk func(api.TopologySite)
	walk = func(s api.TopologySite) {
		list = append(list, s)
		for _, c := range s.Children {
			walk(c)
		}
	}
	top, err := svc.Topology(ctx)
	walk(top)
	return list, err
}

func isReachable(s api.TopologySite) bool { return s.Link == "online" || s.Link == "self" }

// Online returns which sites are currently reachable.
func (svc *Service) Online(ctx context.Context) map[string]bool {
	online := map[string]bool{}
	all, _ := svc.subtreeSites(ctx) // on error, no site counts as online
	for _, s := range all {
		online[s.Site] = isReachable(s)
	}
	return online
}

// targetSites returns the sites to which a policy applies. It leaves out a site that runs a third-party platform if
// such platforms do not support the policy's kind.
func (svc *Service) targetSites(doc *wire.Document, all []api.TopologySite) []api.TopologySite {
	return slices.DeleteFunc(slices.Clone(all), func(s api.TopologySite) bool {
		unsupported := s.ThirdParty && !thirdparty.IsSupportedKind(doc.GetKind())
		return !issue.AppliesTo(svc.Tree, doc, identity.Site(s.Site)) || unsupported
	})
}

// find returns the version history of the one policy that matches. issuer may be empty.
func (svc *Service) find(issuer, kind, name string) (*issue.DocumentInfo, error) {
	docs, err := svc.Store.Documents()
	if err != nil {
		return nil, err
	}
	docs = slices.DeleteFunc(docs, func(doc *wire.StoredDocument) bool {
		h := doc.GetHeader()
		otherIssuer := issuer != "" && h.GetIssuer() != issuer
		return h.GetKind() != kind || h.GetName() != name || otherIssuer
	})
	if len(docs) == 1 {
		return svc.Store.DocumentInfo(issue.KeyOf(docs[0].GetHeader()))
	}
	if len(docs) > 1 {
		return nil, api.Problemf(api.CodeConflict, "specify the issuer", "%s and %s have both issued %s/%s",
			docs[0].Header.Issuer, docs[1].Header.Issuer, kind, name)
	}
	// After a restore, other sites may hold versions of a policy that this site no longer has.
	key := issue.Key{Issuer: cmp.Or(identity.Site(issuer), svc.Site), Kind: kind, Name: name}
	if v, err := svc.Store.Highest(key); err != nil || v > 0 {
		return nil, api.Problemf(api.CodeNotFound, "issue it again: those below take the next version",
			"%s/%s is not at this site, but others hold it up to version %d: it came after the backup this site was restored from",
			kind, name, v)
	}
	return nil, api.Problemf(api.CodeNotFound, "see: fengsui policy list", "no policy %s/%s at this site", kind, name)
}

// Policy returns one policy with its body.
func (svc *Service) Policy(issuer, kind, name string) (out api.Policy, err error) {
	history, err := svc.find(issuer, kind, name)
	if err == nil {
		out = PolicyOf(history.Newest())
		out.Body, err = svc.Store.Body(history.Versions[0])
	}
	if err == nil && out.Kind == policy.KindSettings {
		var text string
		text, err = policy.Text(out.Body)
		out.Body = []byte(policy.HideSecrets(out.Kind, text))
	}
	return out, err
}

// Status returns the state of a policy at every site and node.
func (svc *Service) Status(ctx context.Context, issuer, kind, name string) (empty api.PolicyStatus, err error) {
	history, err := svc.find(issuer, kind, name)
	if err != nil {
		return empty, err
	}
	s, err := svc.statusReader(ctx)
	if err != nil {
		return empty, err
	}
	return s.status(history)
}

// Policies lists the newest version of every policy.
func (svc *Service) Policies(ctx context.Context) ([]api.Policy, error) {
	s, err := svc.statusReader(ctx)
	if err != nil {
		return nil, err
	}
	list := []api.Policy{}
	err = s.eachPolicy(func(_ *issue.DocumentInfo, st api.PolicyStatus) { list = append(list, st.Policy) })
	return list, err
}

// statusReader computes the status of policies from a snapshot of the tree of sites.
type statusReader struct {
	*Service
	sites      []api.TopologySite
	isDeparted func(site, node string) bool // reports whether a node has left its site

	// These indexes avoid scanning all sites for each policy, because there may be one policy per site.
	nonReporting map[string]bool // sites that cannot currently report policy states
	// For each site code, this holds the indexes (into sites) of that site and of the sites that are or once were below
	// it.
	siteIndexesBelow map[identity.Site][]int
}

func (svc *Service) statusReader(ctx context.Context) (s statusReader, err error) {
	s.Service = svc
	sites, err := svc.subtreeSites(ctx)
	if err == nil {
		s.isDeparted, err = svc.Departed()
	}
	return s.withSites(sites), err
}

// withSites returns a copy of s that covers only the given sites.
func (s statusReader) withSites(sites []api.TopologySite) statusReader {
	s.sites = sites
	s.nonReporting = map[string]bool{}
	s.siteIndexesBelow = map[identity.Site][]int{}
	topo := s.Tree.Document()
	for i, site := range s.sites {
		s.nonReporting[site.Site] = !canReportPolicies(site)
		for _, above := range topo.Ancestors(identity.Site(site.Site)) {
			s.siteIndexesBelow[above] = append(s.siteIndexesBelow[above], i)
		}
	}
	return s
}

// candidates lists the sites that a policy's targets may include, in the order of s.sites. It is a quick preselection,
// which targetSites narrows down to the exact set.
func (s statusReader) candidates(doc *wire.Document) (list []api.TopologySite) {
	if len(doc.GetTargets()) == 0 {
		return s.sites
	}
	var positions []int
	for _, target := range doc.GetTargets() {
		if identity.Site(target).Prefix() == "" { // the whole country
			return s.sites
		}
		positions = append(positions, s.siteIndexesBelow[identity.Site(target)]...)
	}
	slices.Sort(positions)
	for _, i := range slices.Compact(positions) {
		list = append(list, s.sites[i])
	}
	return list
}

func (s statusReader) eachPolicy(yield func(*issue.DocumentInfo, api.PolicyStatus)) error {
	docs, err := s.Store.Documents()
	for _, doc := range docs {
		// Skip the documents that only record the progress of a roll-out.
		if strings.HasPrefix(doc.GetHeader().GetKind(), issue.ProgressPrefix) {
			continue
		}
		history, err := s.Store.DocumentInfo(issue.KeyOf(doc.GetHeader()))
		if err != nil {
			return err
		}
		st, err := s.status(history)
		if err != nil {
			return err
		}
		yield(history, st)
	}
	return err
}

// status returns the state of a policy's newest version at every node and site. It also counts the nodes
// (Policy.States) and the sites (Policy.Sites) in each state.
func (s statusReader) status(history *issue.DocumentInfo) (api.PolicyStatus, error) {
	newest := history.Newest()
	out := api.PolicyStatus{Policy: PolicyOf(newest), Nodes: []api.PolicyState{}, Sites: []api.PolicySite{}}
	out.Policy.States = map[string]int{}
	out.Policy.Sites = map[string]int{}
	out.Policy.Rollout = rolloutOf(history)
	// A hold pins this site to one version of the policy.
	if h := history.Hold; h != nil {
		out.Policy.Hold = &api.PolicyAction{Version: h.Version, Why: h.Why}
	}
	for _, v := range history.Versions {
		out.Versions = append(out.Versions, PolicyOf(v.GetHeader()))
	}
	states, err := s.Store.States(issue.KeyOf(newest))
	reportsBySite := map[string][]*wire.DocumentState{}
	for _, st := range states {
		reportsBySite[st.Site] = append(reportsBySite[st.Site], st)
	}
	for _, st := range states {
		// A report without a node name says only that the site has received the policy. It is left out once the site's
		// nodes have reported. So is the report of a node that has left its site.
		superseded := st.Node == "" && len(reportsBySite[st.Site]) > 1
		if superseded || s.isDeparted(st.Site, st.Node) {
			continue
		}
		state := reportedState(st)
		// The policy has expired, but the site cannot report whether it has stopped applying it.
		if st.State == wire.StateApplied && st.Version == newest.Version && isExpired(newest) &&
			s.nonReporting[st.Site] {
			state = "unknown"
		}
		out.Nodes = append(out.Nodes, api.PolicyState{
			Site:    st.Site,
			Node:    st.Node,
			Version: st.Version,
			State:   state,
			Reason:  st.Reason,
			At:      timeutil.FromNanos(st.At),
		})
		// A site that has moved in the tree may no longer be subject to this policy. It then stops reporting, so count
		// its last report as ended.
		if !issue.AppliesTo(s.Tree, newest, identity.Site(st.Site)) {
			state = stateName(wire.StateEnded)
		}
		// A node counts as "pending" if it reported an older version, as "ahead" if it reported a newer one, and
		// otherwise under its state.
		switch {
		case st.Version < newest.Version:
			state = "pending"
		case st.Version > newest.Version:
			state = "ahead"
		}
		out.Policy.States[state]++
	}
	plan := issue.TermsOf(newest).Rollout
	for _, site := range s.targetSites(newest, s.candidates(newest)) {
		siteStatus := siteState(site, newest.Version,
			slices.DeleteFunc(reportsBySite[site.Site], func(st *wire.DocumentState) bool {
				return s.isDeparted(st.Site, st.Node)
			}))
		if plan != nil {
			// The API numbers the waves of a roll-out from 1.
			siteStatus.Wave = issue.WaveOf(plan, identity.Site(site.Site)) + 1
		}
		addHealth(&siteStatus, site, newest)
		out.Sites = append(out.Sites, siteStatus)
		out.Policy.Sites[siteStatus.State]++
	}
	out.Policy.Tally = tallySites(newest.Kind, out.Sites...)
	out.Notice = aheadNotice(out, s.Site.String())
	return out, err
}

// siteState combines the reports of a site's nodes on one version into one state: that of the live node that is
// furthest behind. Without any report the state is "issued", or "received" if only the site's receipt of the version is
// known.
func siteState(site api.TopologySite, version uint64, reports []*wire.DocumentState) api.PolicySite {
	out := api.PolicySite{Site: site.Site, Name: site.Name, State: "issued", Limits: site.Limits}
	// statesWorstFirst lists the states from the furthest behind to the furthest ahead. StateHeld means that the site
	// has pinned another version.
	statesWorstFirst := []wire.State{
		wire.StateRefused, wire.StateHeld, wire.StateWaiting, wire.StateReceived, wire.StateEnded, wire.StateApplied,
	}
	isWorse := func(a, b *wire.DocumentState) bool {
		// A real refusal must not hide behind the choice of another node.
		if a.State == b.State && reportedState(a) != reportedState(b) {
			return reportedState(b) == api.PolicyDeclined
		}
		if a.State == b.State {
			return a.At > b.At
		}
		return slices.Index(statesWorstFirst, a.State) < slices.Index(statesWorstFirst, b.State)
	}
	var worst *wire.DocumentState
	reported := map[string]bool{}
	for _, report := range reports {
		// Ignore the report of a dead node. The list of nodes is used for this only while the site is reachable.
		isDeadReporter := func(n api.TopologyNode) bool { return n.Name == report.Node && !n.Alive }
		if isReachable(site) && slices.ContainsFunc(site.Nodes, isDeadReporter) {
			continue
		}
		// Find the highest version that any node has in force. It is the site's version in force, unless the worst
		// report names one (see below).
		out.VersionInForce = max(out.VersionInForce, report.InForce)
		if report.State == wire.StateApplied { // third-party platforms and older releases do not report InForce
			out.VersionInForce = max(out.VersionInForce, report.Version)
		}
		// Ignore reports on other versions, and unknown states.
		if report.Version != version || !slices.Contains(statesWorstFirst, report.State) {
			continue
		}
		switch {
		// This report is the site's receipt of the version, not the state of a node.
		case report.Node == "" && report.State == wire.StateReceived:
			out.State = "received"
			out.Received = timeutil.FromNanos(report.At)
		default:
			reported[report.Node] = true
			// The worst report is the one whose state is furthest behind. Among equal states it is the latest.
			if worst == nil || isWorse(report, worst) {
				worst = report
			}
		}
	}
	out.At = out.Received
	if worst != nil {
		out.State = reportedState(worst)
		out.Reason = worst.Reason
		out.At = timeutil.FromNanos(worst.At)
		out.VersionInForce = cmp.Or(worst.InForce, out.VersionInForce)
		hasUnreportedNode := slices.ContainsFunc(site.Nodes, func(n api.TopologyNode) bool {
			return n.Alive && !reported[n.Name]
		})
		// The site has not reached a final state while one of its live nodes has yet to report.
		if hasUnreportedNode && (worst.State == wire.StateApplied || worst.State == wire.StateEnded) {
			out.State = "received"
		}
	}
	if !isReachable(site) && isPending(out.State) {
		out.State = "unknown"
		out.At = site.Since
		out.Reason = ""
	}
	return out
}

// isPending reports whether a site has yet to report its final state for a version.
func isPending(state string) bool {
	return state == "issued" || state == "received" || state == "waiting"
}

// aheadNotice returns a notice if other nodes hold newer versions than this site knows, and "" otherwise. Those nodes
// keep their versions until a still newer one arrives.
func aheadNotice(s api.PolicyStatus, site string) string {
	n := s.Policy.States["ahead"]
	if n == 0 {
		return ""
	}
	highest := uint64(0)
	for _, state := range s.Nodes {
		highest = max(highest, state.Version)
	}
	advice := "its issuer sends it again when the link to the site above is up"
	if s.Policy.Issuer == site {
		advice = "they keep it until you issue this document again"
	}
	return fmt.Sprintf("%d of these hold a version up to %d that this site does not know, as after restoring a backup: %s",
		n, highest, advice)
}

// rolloutOf returns the roll-out of the newest version, or the roll-out that the newest version interrupted. It returns
// nil if there is neither. A roll-out delivers a version in waves of sites, and each wave must pass a health check,
// called the gate.
func rolloutOf(history *issue.DocumentInfo) *api.Rollout {
	// rolledOut is the history whose newest version has the roll-out. If the policy's newest version has none, that is
	// the history without it (Versions is ordered newest first).
	rolledOut := history
	if issue.TermsOf(history.Newest()).Rollout == nil {
		rolledOut = &issue.DocumentInfo{Versions: history.Versions[1:], Progress: history.Progress}
		if !issue.Unfinished(rolledOut.Newest(), history.Progress) {
			return nil
		}
	}
	terms := issue.TermsOf(rolledOut.Newest())
	progress := rolledOut.Current() // ignores stored progress that belongs to another roll-out
	out := &api.Rollout{
		Version:           rolledOut.Newest().Version,
		Base:              terms.Base,
		State:             "running",
		ObservationPeriod: time.Duration(terms.Rollout.Watch),
		OnFailure:         "pause",
		Gate:              readingsOf(progress.Readings),
	}
	if terms.Rollout.RollBack {
		out.OnFailure = "rollback"
	}
	// Each wave opens when the previous one passes, so wave i opens at times[i] and passes at times[i+1]. The trailing
	// zeros stand for the waves that have not passed.
	times := slices.Concat([]int64{terms.Rollout.Begins}, progress.Passed, make([]int64, len(terms.Rollout.Waves)))
	for i, w := range terms.Rollout.Waves {
		out.Waves = append(out.Waves, api.RolloutWave{
			Share:  int(w.Share), // percentage of all sites that have the version once this wave is open
			Opened: timeutil.FromNanos(times[i]),
			Passed: timeutil.FromNanos(times[i+1]),
		})
	}
	interrupted := rolledOut != history
	switch {
	// An interruption is a rollback if the newest version withdraws the policy, or restores the content of the base
	// version, which is the version from before the roll-out.
	case interrupted &&
		(issue.TermsOf(history.Newest()).Withdrawn ||
			bytes.Equal(history.Newest().BodyDigest, history.Version(terms.Base).GetHeader().GetBodyDigest())):
		out.State = "rolled-back"
	case interrupted:
		out.State = "replaced"
	case !issue.Unfinished(history.Newest(), progress):
		out.State = "finished"
	case progress.Paused:
		out.State = "paused"
	}
	return out
}

// readingsOf converts the gate's measurements to their API form. The values come from other sites, so they are clamped
// to a range in which sums and JSON encoding cannot fail.
func readingsOf(readings []*wire.Reading) []api.GateReading {
	list := []api.GateReading{}
	for _, r := range readings {
		list = append(list, api.GateReading{
			Measure: r.Measure,
			Value:   clampReading(r.Value),
			Limit:   clampReading(r.Limit),
			Sites:   r.Sites,
		})
	}
	return list
}
