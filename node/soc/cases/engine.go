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
	"fengsui/internal/ctxsync"
	"fengsui/node/auth/approval"
	"fengsui/node/infra/background"
	"fengsui/node/infra/clockguard"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/cases/archive"
)

// Directory provides units (the organisations that a site looks after), assets, and the holders of the emergency plan's
// roles. It may be empty.
type Directory interface {
	// Units returns the units of this site or one below that have one of the roles, or all units if no role is given.
	Units(site identity.Site, roles ...string) []Unit
	Asset(site identity.Site, address string) Asset
	// HasHolder reports whether a person at this site holds a role.
	HasHolder(role string) bool
}

// Tree lists the sites around this one.
type Tree struct {
	Sites      []identity.Site // this site and all below it
	Neighbours []identity.Site // the parent and the children
	Platforms  []identity.Site // this site's third-party platforms, which keep no cases but fetch its warnings
}

// Notice is a notification for people of this site.
type Notice struct {
	Key string // idempotency key
	// Case is the case's row, its summary as shown in lists.
	Case          Row
	IsDeadline    bool // the notice is about a deadline
	Title         Word
	Roles         []string
	Units         []string
	ToDutyOfficer bool // for the officer on duty
	Leader        bool // for the leader on duty
	Urgent        bool

	ToDutyAnalyst bool        // for the analyst on duty
	ToWholeUnits  bool        // for all people of the Units, not only their contacts
	People        []Addressee // individual recipients
	Text          string      // replaces the case's number, title and link
	TimeLeft      string      // time left until the deadline: plan.HalfLeft or plan.NoneLeft
}

// Config configures an Engine. All fields except Clock, Lineage, Restored, Messenger, NoticeRecipients, Groups,
// SiteName, Installed, Sign, Verify, SignReceipt and AuditApproval are required.
//
// Log stores its entries in the ledger, the site's replicated database. Clock detects a wrong system clock. Plans
// provides the emergency plans under which cases are handled. Vault is the archive of closed cases. Lineage knows the
// parent of each site. Messenger reports the delivery status of notices. Groups lists alert groups, each as a Hop,
// which is one step of an attack from a source to a target.
type Config struct {
	Log         *acts.Log // the replicated log of case events; must keep its entries (acts) permanently
	Clock       *clockguard.Guard
	Plans       *activeplan.Service
	Vault       *archive.Vault
	Directory   Directory
	Lineage     *topology.Lineage
	Tree        func() (Tree, error)
	Jobs        *background.Runner
	Restored    func() (time.Time, error) // when the site was last restored; zero if never
	WaitApplied func(context.Context)     // blocks until this node has applied all of its site's commits
	ClockOffset func() time.Duration      // offset of this site's clock from its parent's
	// Mask hides personal data in text that leaves the site.
	Mask func(text string) string
	// Alerts returns an alert group as one step of an attack, and the site that the group came from.
	Alerts           func(ctx context.Context, group string) (Hop, identity.Site, error)
	Notify           func(context.Context, []Notice) error
	Messenger        Messenger
	NoticeRecipients func(key string) ([]Addressee, error) // returns the recipients of a notice
	Groups           func(context.Context, GroupQuery) ([]Hop, error)
	SiteName         func(identity.Site) string // returns "" if the name is unknown
	// Installed is when this site was installed. The records that the plan requires a site to keep are never due before
	// that.
	Installed   time.Time
	Sign        func(ctx context.Context, who Caller, document Document) (Signature, error)
	Verify      func(Document, *Signature) error
	SignReceipt func(receipt []byte) ([]byte, error) // signs on behalf of the site
	// AuditApproval writes an approval that was given on paper or by telephone to the audit trail.
	AuditApproval func(ctx context.Context, number string, given approval.OfflineApproval)
	// ObserveUnits returns what the node knows about the items of the onboarding checklist, by unit ID. It may be nil.
	ObserveUnits func() (map[string][]Observation, error)
}

// Engine manages the cases of a site on one of its nodes. A case is an incident, a ticket, a warning or a similar
// matter. It is stored as a sequence of events, from which its state is computed.
type Engine struct {
	Config
	// index tracks the cases that are still in the ledger, and when each next needs attention.
	index index
	// writeMu serializes the changes that would otherwise conflict and have to be retried.
	writeMu       ctxsync.Mutex
	editions      editions
	limiter       jobLimiter // rate-limits the background jobs for each county below this site
	ignoredEvents atomic.Uint64
}

// New returns an Engine. No reminders are sent until Run is called.
func New(cfg Config) *Engine {
	return &Engine{Config: cfg, index: newIndex(), limiter: jobLimiter{}}
}

// IgnoredEvents returns the number of events that were unreadable or that their origin was not entitled to enter.
func (e *Engine) IgnoredEvents() uint64 { return e.ignoredEvents.Load() }

// editionsMax bounds the cache of parsed plans.
const editionsMax = 256

// editions caches parsed plans by digest. An edition is one version of an emergency plan.
type editions struct {
	sync.Mutex
	byDigest map[string]*activeplan.Edition
}

// planKey returns the log key under which the plan of a case is replicated. opening is the event that opened the case.
// It carries the attributes that the case was opened with, including the plan's digest.
func planKey(opening *event) acts.Case {
	// An acts.Case is a key of the log. Topic selects the kind of subject, and Home is the site that it belongs to.
	return acts.Case{Topic: opening.act.Case.Topic + planSuffix, Home: opening.Header.Site, Key: opening.Header.Plan}
}

// edition returns the version of the plan that a case was opened under. The exception is a register, a case that holds
// records which the plan requires a site to keep. This site's own registers always use the plan in force.
func (e *Engine) edition(opening *event) (*activeplan.Edition, error) {
	h := opening.Header
	inForce := e.Plans.InForce()
	isOwnRegister := h.Kind == KindRegister && h.Site == e.Log.Site
	if inForce.Digest == h.Plan || isOwnRegister {
		return inForce, nil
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
	// Read returns a list of acts for each key, so copies[0] holds the stored copies of the plan. Use the first one
	// that unpacks. The initial error applies if there is no copy at all.
	err = errors.New("it did not come with the case")
	for _, a := range copies[0] {
		var found *activeplan.Edition
		found, err = activeplan.Unpack(a.Body, h.Plan)
		if err == nil {
			// Create the cache on first use, and clear it when it is full.
			if cached := len(e.editions.byDigest); cached == 0 || cached == editionsMax {
				e.editions.byDigest = map[string]*activeplan.Edition{}
			}
			e.editions.byDigest[h.Plan] = found
			// If the case is from a site below, warn if its plan breaks this site's rules for plans. The plan is used
			// anyway.
			if e.Lineage.Above(e.Log.Site, h.Site) {
				if err := e.Plans.Check(found); err != nil {
					e.Log.Logger.Warn("a case from below is evaluated by a plan that is not allowed here",
						"case", opening.act.Case.Key, "error", fmt.Sprintf("%.500s", err))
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

// replayCase returns the state of a case from its events in the ledger and those in the archive.
func (e *Engine) replayCase(ctx context.Context, number string, events []*event) (*caseState, error) {
	archived, err := e.archivedEvents(ctx, number)
	if err != nil {
		return nil, err
	}
	if len(archived) > 0 {
		events = mergeEvents(events, archived)
	}
	// Ignore an opening event that another site sent later but dated earlier, because it could select a more lenient
	// plan.
	events = voidBackdatedOpenings(number, events, e.Log.Site)
	opening := findOpening(number, events)
	if opening == nil {
		return nil, unknownCase(number)
	}
	edition, err := e.edition(opening)
	if err != nil {
		return nil, err
	}
	return e.newCaseState(number, opening.Header, edition, events), nil
}

// load returns the state of a case. A case that the caller may not see is reported as unknown.
func (e *Engine) load(ctx context.Context, who Caller, number string) (*caseState, error) {
	number, events, err := e.eventsOf(ctx, number)
	// The case is not in the ledger, so bring the archive's index up to date before looking there.
	if err == nil && findOpening(number, events) == nil {
		err = e.Vault.Update(ctx)
	}
	if err != nil {
		return nil, err
	}
	c, err := e.replayCase(ctx, number, events)
	if err != nil {
		return c, err
	}
	// A stored case is shown only if it is addressed to this site, or if this site carries, or once carried, the data
	// of the site that opened it.
	if !c.isShownAt(c.localSite) {
		return nil, unknownCase(number)
	}
	// The site's own staff see all cases. Other callers see only those of their units, which is decided by the case's
	// row without its deadlines.
	if !who.Staff && !e.canSee(who, new(c.row(nil /* clocks */))) {
		return nil, unknownCase(number)
	}
	return c, nil
}

// similarCasesMax is how many similar closed incidents a view lists.
const similarCasesMax = 3

// View returns the current state of a case as the caller may see it.
func (e *Engine) View(ctx context.Context, who Caller, number string) (View, error) {
	c, err := e.load(ctx, who, number)
	if err != nil {
		return View{}, err
	}
	var tree Tree
	// A broadcast case, such as a warning, is addressed to the sites below, so its view needs the list of sites.
	if who.Staff && c.Kind.isBroadcast() {
		tree, err = e.Tree()
		if err != nil {
			return View{}, err
		}
	}
	if who.Staff {
		// Compute whom a ticket would reach if it were sent now.
		if err := c.previewDelivery(); err != nil { // the case must be shown anyway
			e.Log.Logger.Warn("cannot tell whom a ticket would reach", "case", number, "error", err)
		}
	}
	v := c.show(who, tree.Sites)
	if who.Staff {
		if err := e.adviseFromMeasurements(ctx, c, &v); err != nil { // the case must be shown anyway
			e.Log.Logger.Warn("cannot read the measurements for an incident", "case", number, "error", err)
		}
	}
	// For a case from a site below, show whether its plan conflicts with this site's rules for plans.
	if who.Staff && c.wasAbove(c.localSite, c.Site) {
		if err := e.Plans.Check(c.edition); err != nil {
			v.Plan.Conflict = fmt.Sprintf("%.500s", err)
		}
	}
	if who.Staff && c.Kind == KindIncident && v.Closed.IsZero() && v.Class.EN != "" {
		// List the closed incidents of the same class, leaving out dismissed ones, which have an Outcome. Both walk and
		// Engine.Each iterate over the matching rows, but Each would first update the archive's index. An incident must
		// be shown even while the archive is being indexed.
		_, _, err = e.walk(ctx, who, Filter{Kind: KindIncident, State: "closed", Class: v.Class.EN},
			maxArchiveRowsPerPage, func(r *Row) bool {
				if r.Outcome == "" {
					v.SimilarCases = append(v.SimilarCases, *r)
				}
				return len(v.SimilarCases) < similarCasesMax
			})
	}
	return v, err
}

// Document returns a printable document of a case. formOrEventID is the name of a form for a draft, or the ID of an
// event for a report or an approval.
func (e *Engine) Document(ctx context.Context, who Caller, number, formOrEventID string) (Document, error) {
	c, err := e.load(ctx, who, number)
	if err != nil {
		return Document{}, err
	}
	v := c.show(who, nil)
	if i := slices.IndexFunc(v.Reports, func(r Report) bool { return r.ID == formOrEventID }); i >= 0 {
		return c.document(v.Reports[i]), nil
	}
	if approval := c.byID[formOrEventID]; approval != nil && who.Staff && takesSignature(approval.What) {
		doc := c.documentToSign(approval)
		doc.Approvals = []Step{c.stepOf(who, approval)}
		return doc, nil
	}
	// Otherwise the argument may name a form, whose current draft is printed.
	for _, form := range v.Forms {
		if !oneOf(formOrEventID, form.Name.ZH, form.Name.EN) {
			continue
		}
		// finalText returns the fields as they would leave the site, with sensitive data masked.
		text, _ := c.finalText(form.Fields, nil)
		doc := c.document(Report{
			Form:      form.Name,
			At:        c.now,
			Site:      c.localSite,
			Who:       who.Person,
			Fields:    inFormOrder(c.form(formOrEventID), text),
			Approvals: form.Approvals,
		})
		// Send holds the prefilled requests with which a user could send the form. They give the draft its sender and
		// receivers. These are roles, whose names are adapted to the site's tier of government.
		for _, option := range form.Send {
			doc.By = c.officeName(option.Entry.By)
			doc.To = append(doc.To, c.officeNames(option.Entry.To)...)
		}
		doc.Draft = true
		return doc, nil
	}
	return Document{}, fmt.Errorf("%w: %s has no official document %q", ErrUnknown, number, formOrEventID)
}

// Vocabulary returns the terms of a case's plan, or of the plan in force if number is empty.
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

// Advise returns the level that the plan recommends for the given facts combined with those of the case.
func (e *Engine) Advise(ctx context.Context, who Caller, number string, facts map[string]string) (Advice, error) {
	if !who.Staff {
		return Advice{}, staffOnly()
	}
	c, err := e.loadOrBlank(ctx, who, number)
	if err != nil {
		return Advice{}, err
	}
	given, err := normalizeAttrs(c.plan, facts, c.now)
	all := c.facts()
	maps.Copy(all, given)
	return advise(c.plan, c.levelTables(), all), err
}

// loadOrBlank is like load, but for an empty number it returns a blank incident under the plan in force.
func (e *Engine) loadOrBlank(ctx context.Context, who Caller, number string) (*caseState, error) {
	if number == "" {
		return e.newCaseState("", &caseHeader{Kind: KindIncident, Site: e.Log.Site}, e.Plans.InForce(), nil), nil
	}
	return e.load(ctx, who, number)
}

// clockWatch detects when the rows of cases were computed with a system time that is no longer valid.
type clockWatch struct {
	untrusted bool
	// refreshed is when all rows were last computed because of the clock.
	refreshed time.Time
}

// needsRefresh reports whether all rows must be recomputed. That is so when the clock guard starts or stops trusting
// the system clock. While the clock is untrusted, the guard holds deadlines back, and no timer is set for them. The
// rows are then recomputed every idlePoll.
func (w *clockWatch) needsRefresh(guard *clockguard.Guard) bool {
	untrusted := !guard.Trusted()
	changed := untrusted != w.untrusted
	w.untrusted = untrusted
	periodicRefreshDue := untrusted && time.Since(w.refreshed) >= idlePoll
	if changed || periodicRefreshDue {
		w.refreshed = time.Now()
		return true
	}
	return false
}
