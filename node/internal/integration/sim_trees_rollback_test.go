package integration

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"fengsui/node/api"
)

// rollBackTally counts the sites that went back in time while they made decisions.
type rollBackTally struct {
	ProvincesBack int `json:"provinces_back"`
	CitiesBack    int `json:"cities_back"`
	CountiesBack  int `json:"counties_back"`
	OldCopies     int `json:"old_copies"`
	Forgotten     int `json:"forgotten"`  // decisions
	NeverLeft     int `json:"never_left"` // of those
}

func (t *rollBackTally) add(other rollBackTally) {
	t.ProvincesBack += other.ProvincesBack
	t.CitiesBack += other.CitiesBack
	t.CountiesBack += other.CountiesBack
	t.OldCopies += other.OldCopies
	t.Forgotten += other.Forgotten
	t.NeverLeft += other.NeverLeft
}

// unsavedDecision is one that its site will forget. It must come back if another site holds it by then.
type unsavedDecision struct {
	isHeldBy func(*simNode) bool
	markLost func()
}

// rollBack saves a site, lets it decide for some scenes, and puts it back. Meanwhile the site raises no alerts, because
// those would stay only at the sites above, and every node is to have all of its own.
type rollBack struct {
	*officers
	*rollBackTally
	events *countyEvents

	target        *simNode
	recoveryKey   string // "" if an old copy of the data directories is put back
	saveAt, lasts int    // scenes

	putBack  func()            // set while the site is saved
	unsaved  []unsavedDecision // those that no other site was seen to hold
	isDone   bool
	mayAlert bool
}

func newRollBack(o *officers, events *countyEvents, did *outcome, target *simNode, recoveryKey string) *rollBack {
	o.rollBack = &rollBack{
		officers: o, rollBackTally: &did.rollBackTally, events: events, target: target, recoveryKey: recoveryKey,
		saveAt: 1 + o.chance.IntN(8), lasts: 1 + o.chance.IntN(3),
	}
	return o.rollBack
}

// isGoingBack reports whether n will forget what happens now.
func (s *sim) isGoingBack(n *simNode) bool {
	return s.rollBack != nil && s.rollBack.putBack != nil && s.rollBack.target.site() == n.site()
}

func (s *sim) trackUnsaved(n *simNode, d unsavedDecision) {
	if s.isGoingBack(n) {
		s.rollBack.Forgotten++
		s.rollBack.unsaved = append(s.rollBack.unsaved, d)
	}
}

// expectRollBackAlert counts the one alert with which a site may report its old copy among those that it has raised.
func (s *sim) expectRollBackAlert(origin string, a *api.Alert) {
	if r := s.rollBack; r != nil && origin != r.target.cfg.Site && a.Rule == "site-rolled-back" {
		// A further epoch shows that the site has seen a fork of its records, and not a lost policy.
		s.t.Fatalf("%s reports a roll-back that never happened: %+v\nstreams: %+v", origin, a, s.listStreams(origin))
	}
	if r := s.rollBack; r != nil && r.mayAlert && origin == r.target.cfg.Site && a.Rule == "site-rolled-back" {
		r.mayAlert = false
		s.raised++
		s.expect[origin] = slices.Insert(s.expect[origin], 0, a.SID)
	}
}

func (s *sim) listStreams(site string) []api.Balance {
	for _, n := range s.nodes {
		if n.cfg.Site == site && n.node != nil {
			return sure(n.node.records.Reader.Balance(false)).Streams
		}
	}
	return nil
}

func (r *rollBack) play(scene int) {
	switch {
	case r.isDone || scene < r.saveAt:
	case r.putBack == nil:
		r.saveAt = scene
		if r.checkSavable() == nil {
			r.save()
		}
	case scene >= r.saveAt+r.lasts:
		r.goBack()
	}
}

// finish does what the faults have prevented. The tree is healed.
func (r *rollBack) finish() {
	if r.putBack != nil {
		r.goBack()
	}
	r.events.finish()
	if !r.isDone {
		r.until("a site that can be saved", r.checkSavable)
		r.save()
		r.pass(time.Second)
		r.goBack()
	}
	if r.target == r.events.city {
		r.reinviteIfRefused(r.events.restored)
	}
}

// reinviteIfRefused follows the manual for a county whose new key the city has forgotten. The city cannot tell that key
// from a stolen one.
func (r *rollBack) reinviteIfRefused(county *simNode) {
	city := r.events.city
	var listed api.Site
	r.until("the county's link, or its refusal", func() error {
		listed = keepIf(sure(city.node.tree.Sites(r.t.Context())), func(s api.Site) bool { return s.Site == county.cfg.Site })[0]
		uplink := county.node.tree.Up.State()
		isLinked := uplink.Connected && uplink.Site == city.site() && !uplink.Since.Before(city.node.Started)
		return sameText(isLinked || listed.KeyRefused, "true", nil)
	})
	if !listed.KeyRefused {
		return
	}
	county.off()
	sure(city.node.tree.Decide(r.t.Context(), county.cfg.Site, "revoked", "restored"))
	county.joinWants(city.joinToken(county.cfg.Site), "")
	county.on()
}

// checkSavable returns an error unless the site is in the tree, and has committed all that it has raised and shared.
func (r *rollBack) checkSavable() error {
	n := r.target
	if n.node == nil || len(r.events.unsure[n]) > 0 || n == r.events.late && r.events.Joins == 0 {
		return errors.New("it is off, still sharing, or not in the tree")
	}
	ctx, cancel := context.WithTimeout(r.t.Context(), 2*time.Second)
	defer cancel()
	return errors.Join(n.node.Cluster.Catchup(ctx), n.holds(n.cfg.Site))
}

func (r *rollBack) save() {
	r.log.Info("simulated save", "site", r.target.cfg.Site, "is_backup", r.recoveryKey != "")
	r.pass(time.Second) // backups are named by the second
	if r.recoveryKey == "" {
		r.putBack = r.target.snapshotSite().putBack
		r.OldCopies++
	} else {
		backup := r.target.backupNow(r.recoveryKey)
		r.putBack = func() { r.restore(backup) }
	}
	r.decideAtTarget(3)
}

// decideAtTarget adds an indicator and makes further decisions, as soon as the site has a leader.
func (r *rollBack) decideAtTarget(further int) {
	nodes := r.listNodes(r.target.site())
	if len(nodes) == 0 {
		return
	}
	for range 50 {
		if _, hasLeader := nodes[0].leads(); !hasLeader {
			r.pass(100 * time.Millisecond)
		}
	}
	r.addIndicator(nodes[0])
	for range further {
		r.decideAnything(nodes[0])
	}
}

// noteSpread finds the decisions that have left the site. It is called before any node stops.
func (r *rollBack) noteSpread() {
	for _, n := range r.listRunning() {
		if n.site() != r.target.site() {
			r.unsaved = slices.DeleteFunc(r.unsaved, func(d unsavedDecision) bool { return d.isHeldBy(n) })
		}
	}
}

func (r *rollBack) goBack() {
	r.noteSpread()
	r.log.Info("simulated roll-back", "site", r.target.cfg.Site, "never_left", len(r.unsaved))
	for _, d := range r.unsaved {
		d.markLost()
		r.NeverLeft++
	}
	for _, n := range r.nodes {
		if r.isGoingBack(n) {
			r.forgetBlocks(n)
		}
	}
	switch r.target {
	case r.nodes[0]:
		r.ProvincesBack++
	case r.events.city:
		r.CitiesBack++
	default:
		r.CountiesBack++
	}
	r.putBack()
	r.putBack = nil
	r.unsaved = nil
	r.isDone = true
	r.mayAlert = r.recoveryKey == ""
	if r.chance.IntN(3) > 0 {
		r.decideAtTarget(2)
	}
}

// restore destroys all nodes of the site, restores one, and enrols new ones in place of the others.
func (r *rollBack) restore(backup backupCopy) {
	peers := slices.DeleteFunc(slices.Clone(r.nodes), func(n *simNode) bool { return n == r.target || !r.isGoingBack(n) })
	for _, n := range peers {
		n.off()
	}
	r.target.backupRestore(backup)
	for _, n := range peers {
		sure(0, os.RemoveAll(n.cfg.Data))
		n.cfg.Node += "r"
		for _, other := range r.listNodes(n.site()) {
			r.net.SetCut(n.cfg.Listen, other.cfg.Listen, false)
		}
		token := r.target.invite(api.InviteRequest{Purpose: "node", Name: n.cfg.Node})
		r.until("a new node of the restored site", func() error { return n.joinInit(token, time.Minute) })
		n.on()
	}
}

// treeStage is a simStage that keeps the roll-back and the model informed.
type treeStage struct{ simStage }

func (s treeStage) RaiseAlerts(m, alerts int) {
	if !s.isGoingBack(s.nodes[m]) {
		s.simStage.RaiseAlerts(m, alerts)
	}
}

func (s treeStage) Stop(m int) {
	s.rollBack.noteSpread()
	s.simStage.Stop(m)
}

func (s treeStage) Kill(m int) {
	s.rollBack.noteSpread()
	s.simStage.Kill(m)
}

func (s treeStage) Wipe(m int) {
	s.rollBack.forgetBlocks(s.nodes[m])
	s.simStage.Wipe(m)
}
