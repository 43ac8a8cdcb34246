package rollout

import (
	"context"
	"slices"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/site/policy/reconciler"
)

const (
	lookMin     = 500 * time.Millisecond
	lookMax     = 10 * time.Second
	grace       = time.Minute // for which a site may ail: a restart or an election takes less
	finishedMax = 16          // more than there are versions kept
)

func (d *Service) advance(ctx context.Context, dossier *issue.DocumentInfo, p *wire.Progress) error {
	p.Changed = time.Now().UnixNano()
	draft, err := dossier.Advance(p)
	if err == nil {
		_, err = d.publish(ctx, draft)
	}
	return err
}

// conductor is what the leader remembers from one look to the next. A new leader begins without it, and is only more patient for that.
type conductor struct {
	*Service
	ailing map[issue.Key]time.Time // since when
}

// Run conducts this site's roll-outs while this node leads, until ctx ends, and then returns nil.
func (d *Service) Run(ctx context.Context) error {
	c := conductor{d, map[issue.Key]time.Time{}}
	for {
		changed, elected := d.Shelf.Ledger.WatchTopic(issue.TopicDocuments), d.LeadChanged()
		var again <-chan time.Time
		if !d.Leads() {
			clear(c.ailing)
		} else if waits := c.round(ctx); len(waits) > 0 {
			again = time.After(slices.Min(waits))
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		case <-elected:
		case <-again:
		}
	}
}

// round looks at every roll-out once, and returns when each wants the next look.
func (c conductor) round(ctx context.Context) (waits []time.Duration) {
	docs, err := c.Shelf.Documents()
	if err != nil {
		c.Logger.Error("roll-outs cannot be read", "error", err)
		return []time.Duration{lookMax}
	}
	for _, doc := range docs {
		key, plan := issue.KeyOf(doc.GetHeader()), issue.TermsOf(doc.GetHeader()).Rollout
		if key.Issuer != c.Site || plan == nil {
			delete(c.ailing, key)
			continue
		}
		running, err := c.step(ctx, key)
		if err != nil && ctx.Err() == nil {
			c.Logger.Warn("a roll-out could not take its next step, and will try again", "document", key.String(), "error", err)
		}
		if running || err != nil {
			waits = append(waits, min(max(time.Duration(plan.Watch)/5, lookMin), lookMax))
		}
	}
	return waits
}

func (c conductor) step(ctx context.Context, key issue.Key) (running bool, err error) {
	dossier, err := c.Shelf.DocumentInfo(key)
	if err != nil || !issue.Unfinished(dossier.Newest(), dossier.Progress) {
		return false, err
	}
	terms, progress := issue.TermsOf(dossier.Newest()), dossier.Current()
	log := c.Logger.With("document", key.String(), "version", dossier.Newest().Version, "wave", len(progress.Passed)+1)
	if progress.Paused { // a failure is written down as a pause first, so that its reason outlives the leader who saw it
		if delete(c.ailing, key); terms.Rollout.RollBack && len(failures(progress.Readings, stalled)) > 0 {
			log.Warn("a roll-out is rolled back", "to", terms.Base)
			_, err = c.Restore(ctx, dossier, dossier.Version(terms.Base))
		}
		return false, err
	}
	if time.Now().UnixNano() < terms.NotBefore {
		return true, nil
	}
	readings, ripe, err := c.readGate(ctx, dossier)
	if err != nil {
		return true, err
	}
	failed := failures(readings, "")
	if len(failed) == 0 {
		delete(c.ailing, key)
	} else if c.ailing[key].IsZero() {
		c.ailing[key] = time.Now()
	}
	switch {
	case len(failures(readings, ailing)) > 0 || len(failed) > 0 && time.Since(c.ailing[key]) >= grace:
		log.Warn("a roll-out has failed its gate", "measure", failed[0].Measure, "value", failed[0].Value, "limit", failed[0].Limit, "sites", failed[0].Sites)
		progress.Paused = true
	case len(failed) > 0 || !ripe:
		return true, nil
	default:
		log.Info("a wave has passed its gate")
		if progress.Passed = append(progress.Passed, time.Now().UnixNano()); len(progress.Passed) == len(terms.Rollout.Waves) {
			progress.Finished = append(progress.Finished[max(len(progress.Finished)-finishedMax, 0):], progress.Id)
		}
	}
	progress.Readings = readings
	return true, c.advance(ctx, dossier, progress)
}

// readGate asks the sites of the open waves how they are.
func (d *Service) readGate(ctx context.Context, dossier *issue.DocumentInfo) (readings []*wire.Reading, ripe bool, err error) {
	s, err := d.survey(ctx)
	if err != nil {
		return nil, false, err
	}
	s = s.of(slices.DeleteFunc(s.all, func(site api.TopologySite) bool { return site.ThirdParty }))
	st, err := s.status(dossier)
	if err != nil {
		return nil, false, err
	}
	h := dossier.Newest()
	g := gate{version: h.Version, plan: issue.TermsOf(h).Rollout, progress: dossier.Current(), nodes: st.Nodes, now: time.Now()}
	var open []string
	for _, site := range st.Sites {
		if site.Wave <= len(g.progress.Passed)+1 {
			g.sites, open = append(g.sites, site), append(open, site.Site)
		}
	}
	if g.replies, _, err = d.ask(ctx, reconciler.Query{Ask: reconciler.AskVitals, Kind: h.Kind, Name: h.Name}, open, askTime); err != nil {
		return nil, false, err
	}
	readings, ripe = g.read()
	return readings, ripe, ctx.Err() // who stops hears nobody
}

// Gate reads the gate of an own roll-out as it is now.
func (d *Service) Gate(ctx context.Context, kind, name string) ([]api.GateReading, error) {
	dossier, err := d.Own(kind, name, 0)
	if err != nil || !issue.Unfinished(dossier.Newest(), dossier.Progress) {
		return []api.GateReading{}, err
	}
	readings, _, err := d.readGate(ctx, dossier)
	return readingsOf(readings), err
}
