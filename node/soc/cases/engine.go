package cases

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/acts"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/clockguard"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/cases/archive"
)

// Directory is what is known of units, assets and who holds which role. It may be empty.
type Directory interface {
	// Units returns those of this site or one below that have one of the roles; without roles, all.
	Units(site identity.Site, roles ...string) []Unit
	Asset(site identity.Site, address string) Asset
	// HasHolder tells whether somebody at this site holds a role.
	HasHolder(role string) bool
}

// Tree is the sites around this one.
type Tree struct {
	Sites      []identity.Site // from this one down
	Neighbours []identity.Site // the parent and the children
	Platforms  []identity.Site // this site's third-party platforms: they keep no cases, but fetch its warnings
}

// Notice is something that people of this site are to be told.
type Notice struct {
	Key    string // the same whenever it is handed over again
	Case   Row
	Clock  bool // it is about a time limit
	Title  Word
	Roles  []string
	Units  []string
	Duty   bool // for the officer on duty
	Leader bool // for the leader on duty
	Urgent bool

	Analyst  bool        // for the analyst on duty
	Everyone bool        // for all people of the Units, not only those who answer for them
	People   []Addressee // by name
	Text     string      // in the place of the case's number, title and link
	Left     string      // of a deadline: plan.HalfLeft or plan.NoneLeft
}

// Config is what an Engine needs. All but Clock, Lineage, Restored, Messenger, Notified, Groups, SiteName, Installed, Sign, Verify and SignReceipt is required.
type Config struct {
	Log         *acts.Log // a lasting one
	Clock       *clockguard.Guard
	Plans       *activeplan.Service
	Vault       *archive.Vault
	Directory   Directory
	Lineage     *topology.Lineage
	Tree        func() (Tree, error)
	IsLeader    func() bool
	Restored    func() (time.Time, error) // when the site last began anew; zero: never
	Settle      func(context.Context)     // waits until this node has what its site has committed
	Offset      func() time.Duration      // of this site's clock against its parent's
	Mask        func(text string) string
	Alerts      func(ctx context.Context, group string) (Hop, identity.Site, error)
	Notify      func(context.Context, []Notice) error
	Messenger   Messenger
	Notified    func(key string) ([]Addressee, error) // to whom a notice has gone
	Groups      func(context.Context, GroupQuery) ([]Hop, error)
	SiteName    func(identity.Site) string // "": not known
	Installed   time.Time                  // of this site: registers owe nothing that was due before
	Sign        func(ctx context.Context, who Caller, p Document) (Signature, error)
	Verify      func(Document, *Signature) error
	SignReceipt func(receipt []byte) ([]byte, error) // signs in the name of the site
}

// Engine is the cases of a site, at one of its nodes.
type Engine struct {
	Config
	index    index
	writeMu  ctxMutex
	editions editions
	limiter  jobLimiter
	ignored  atomic.Uint64
}

// New returns an Engine. Nobody is reminded of anything before Run.
func New(cfg Config) *Engine {
	return &Engine{Config: cfg, writeMu: make(ctxMutex, 1), index: newIndex(), limiter: jobLimiter{}}
}

// IgnoredEvents counts events that could not be read, or were not their site's to say.
func (e *Engine) IgnoredEvents() uint64 { return e.ignored.Load() }

// ctxMutex is a lock that is given up on when the context ends.
type ctxMutex chan struct{}

func (m ctxMutex) lock(ctx context.Context) error {
	select {
	case m <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (m ctxMutex) unlock() { <-m }

// editionsMax bounds the plans that are kept parsed.
const editionsMax = 256

type editions struct {
	sync.Mutex
	byDigest map[string]*activeplan.Edition
}

func planKey(opening *event) acts.Case {
	return acts.Case{Topic: opening.act.Case.Topic + planSuffix, Home: opening.Head.Site, Key: opening.Head.Plan}
}

// edition returns the plan that a case was opened under. A site's own registers follow the one in force.
func (e *Engine) edition(opening *event) (*activeplan.Edition, error) {
	h := opening.Head
	if now := e.Plans.InForce(); now.Digest == h.Plan || h.Kind == KindRegister && h.Site == e.Log.Site {
		return now, nil
	}
	e.editions.Lock()
	defer e.editions.Unlock()
	if known := e.editions.byDigest[h.Plan]; known != nil {
		return known, nil
	}
	copies, err := e.Log.Read(planKey(opening))
	if err != nil {
		return nil, err
	}
	err = errors.New("it did not come with the case")
	for _, a := range copies[0] {
		var found *activeplan.Edition
		if found, err = activeplan.Unpack(a.Body, h.Plan); err == nil {
			if len(e.editions.byDigest)%editionsMax == 0 {
				e.editions.byDigest = map[string]*activeplan.Edition{}
			}
			e.editions.byDigest[h.Plan] = found
			if e.Lineage.Above(e.Log.Site, h.Site) {
				if err := e.Plans.Check(found); err != nil {
					e.Log.Logger.Warn("a case from below is evaluated by a plan that is not allowed here", "case", opening.act.Case.Key, "error", fmt.Sprintf("%.500s", err))
				}
			}
			return found, nil
		}
	}
	return nil, fmt.Errorf("read the plan of %s: %w", opening.act.Case.Key, err)
}

func unknownCase(number string) error {
	return fmt.Errorf("%w: there is no case %q here", ErrUnknown, number)
}

// replayCase returns the course of the events that the ledger has of a case, together with those in the archive.
func (e *Engine) replayCase(ctx context.Context, number string, events []*event) (*caseState, error) {
	archived, err := e.archivedEvents(ctx, number)
	if err != nil {
		return nil, err
	}
	if len(archived) > 0 {
		events = mergeEvents(events, archived)
	}
	events = voidBackdatedOpenings(number, events, e.Log.Site)
	first := findOpening(number, events)
	if first == nil {
		return nil, unknownCase(number)
	}
	edition, err := e.edition(first)
	if err != nil {
		return nil, err
	}
	return e.newCaseState(number, first.Head, edition, events), nil
}

// load returns a case. One that the caller may not see is as unknown as one that is not there.
func (e *Engine) load(ctx context.Context, who Caller, number string) (*caseState, error) {
	events, err := e.eventsOf(ctx, number)
	if err == nil && findOpening(number, events) == nil {
		err = e.Vault.Update(ctx)
	}
	if err != nil {
		return nil, err
	}
	c, err := e.replayCase(ctx, number, events)
	if err == nil && (!c.concerns(c.here) || !who.Staff && !e.canSee(who, new(c.row(nil)))) {
		return nil, unknownCase(number)
	}
	return c, err
}

// similarCasesMax is how many closed incidents are offered.
const similarCasesMax = 3

// View returns how a case stands.
func (e *Engine) View(ctx context.Context, who Caller, number string) (View, error) {
	c, err := e.load(ctx, who, number)
	if err != nil {
		return View{}, err
	}
	var tree Tree
	if who.Staff && c.Kind.isBroadcast() {
		if tree, err = e.Tree(); err != nil {
			return View{}, err
		}
	}
	if who.Staff {
		if err := c.previewReach(); err != nil { // the case must be shown all the same
			e.Log.Logger.Warn("cannot tell whom a ticket would reach", "case", number, "error", err)
		}
	}
	v := c.show(who, tree.Sites)
	if who.Staff && c.wasAbove(c.here, c.Site) {
		if err := e.Plans.Check(c.edition); err != nil {
			v.Plan.Conflict = fmt.Sprintf("%.500s", err)
		}
	}
	if who.Staff && c.Kind == KindIncident && v.Closed.IsZero() && v.Class.EN != "" {
		// Not Each: an incident must be shown while the archive is being catalogued.
		_, _, err = e.walk(ctx, who, Filter{Kind: KindIncident, State: "closed", Class: v.Class.EN}, maxArchiveRowsPerPage, func(r *Row) bool {
			if r.Outcome == "" {
				v.Like = append(v.Like, *r)
			}
			return len(v.Like) < similarCasesMax
		})
	}
	return v, err
}

// Document returns what is printed of a case: a draft by the name of its form, a report or an approval by the ID of its event.
func (e *Engine) Document(ctx context.Context, who Caller, number, which string) (Document, error) {
	c, err := e.load(ctx, who, number)
	if err != nil {
		return Document{}, err
	}
	v := c.show(who, nil)
	if i := slices.IndexFunc(v.Reports, func(r Report) bool { return r.ID == which }); i >= 0 {
		return c.document(v.Reports[i]), nil
	}
	if approval := c.byID[which]; approval != nil && who.Staff && takesSignature(approval.What) {
		p := c.documentToSign(approval)
		p.Approvals = []Step{c.stepOf(who, approval)}
		return p, nil
	}
	for _, f := range v.Forms {
		if !oneOf(which, f.Name.ZH, f.Name.EN) {
			continue
		}
		text, _ := c.finalText(f.Fields, nil)
		p := c.document(Report{Form: f.Name, At: c.now, Site: c.here, Who: who.Person, Fields: inFormOrder(c.form(which), text), Approvals: f.Approvals})
		for _, o := range f.Send {
			p.By, p.To = c.officeName(o.Entry.By), append(p.To, c.officeNames(o.Entry.To)...)
		}
		p.Draft = true
		return p, nil
	}
	return Document{}, fmt.Errorf("%w: %s has no paper %q", ErrUnknown, number, which)
}

// Vocabulary returns the words of a case's plan; without a number, of the one in force.
func (e *Engine) Vocabulary(ctx context.Context, who Caller, number string) (Vocabulary, error) {
	c, err := e.loadOrBlank(ctx, who, number)
	if err != nil {
		return Vocabulary{}, err
	}
	v := vocabulary(c.edition)
	for i, r := range v.Roles {
		v.Roles[i].Name = c.officeName(r.Name.EN)
	}
	return v, nil
}

// Advise returns the level that facts call for, together with those that a case has.
func (e *Engine) Advise(ctx context.Context, who Caller, number string, facts map[string]string) (Advice, error) {
	if !who.Staff {
		return Advice{}, staffOnly()
	}
	c, err := e.loadOrBlank(ctx, who, number)
	if err != nil {
		return Advice{}, err
	}
	given, err := normalizeAttrs(c.plan, facts)
	all := c.facts()
	maps.Copy(all, given)
	return advise(c.plan, c.tables(), all), err
}

func (e *Engine) loadOrBlank(ctx context.Context, who Caller, number string) (*caseState, error) {
	if number == "" {
		return e.newCaseState("", &head{Kind: KindIncident, Site: e.Log.Site}, e.Plans.InForce(), nil), nil
	}
	return e.load(ctx, who, number)
}

// clockWatch notices when the rows of cases were computed by a time that does not hold any more.
type clockWatch struct {
	untrusted bool
	// refreshed is when all rows were last computed because of the clock.
	refreshed time.Time
}

// needsRefresh reports whether all rows must be computed again. That is so after a jump, after its correction or confirmation, and every minute
// in between, because the deadlines that the guard holds back are on no schedule.
func (w *clockWatch) needsRefresh(guard *clockguard.Guard) bool {
	untrusted := !guard.Trusted()
	changed := untrusted != w.untrusted
	w.untrusted = untrusted
	if changed || untrusted && time.Since(w.refreshed) >= idlePoll {
		w.refreshed = time.Now()
		return true
	}
	return false
}
