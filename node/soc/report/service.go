package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/cascade/acts"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/node/auth/user/assertion"
	"fengsui/node/auth/user/signature"
	"fengsui/node/infra/clockguard"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// Service manages a site's reports. A report covers one period, such as a week. It is drafted from statistics, edited,
// submitted, reviewed and then issued to its receivers. All exported fields except Restored are required.
//
// ActLog is the log through which issued reports and their receipts travel between sites. Trust verifies the reports of
// other sites. Units lists the units, which are the organisations that the site looks after. Registers gives access to
// the records that the emergency plan requires the site to keep.
type Service struct {
	*stats.Counter
	Name        string // display name of the site
	Ledger      *ledger.Handle
	Sealer      *gmcrypto.Sealer
	WaitApplied func(context.Context) // waits until this node has applied all committed commands
	ActLog      *acts.Log
	Clock       *clockguard.Guard
	Trust       assertion.Trust
	Mask        func(string) string // masks text by the site's policy for outgoing data
	Units       func() []cases.Unit
	Sign        func(context.Context, signature.Statement) (*signature.Signature, error) // signs with the caller's key
	// OnIssued is called to record an issued report in a register, one of the records that the emergency plan requires.
	OnIssued func(context.Context, Caller, Head)

	Registers RecordStore
	Directory func() (*directory.View, error)
	// Ownership says when addresses have changed hands. It may be nil.
	Ownership func() (*directory.Ownership, error)
	// Staff lists the active accounts that may work on reports.
	Staff func() ([]Caller, error)

	Documents         *docstore.Store
	IndicatorSettings *docstore.Collection[*IndicatorSetting]

	// Correlate joins alert groups into attacks, the most urgent first.
	Correlate func([]*triage.Group) ([]triage.Attack, error)
	// ListVulnerabilities returns the most urgent open vulnerabilities: those of a unit of this site, by its name, or
	// for "" those of this site and all below it.
	ListVulnerabilities func(unit string) ([]Vulnerability, error)

	Restored func() (time.Time, error) // when the site was last restored; may be nil

	inbox        inbox
	ownList      ownList
	expiredCount atomic.Uint64
}

// Entry is a report in a list, with its receipt counts. Head holds the report's identifying fields. A receiver is a
// site or unit that must read the report, and its receipt confirms that it has. Unread is true if the caller's site or
// unit has yet to give its receipt.
type Entry struct {
	Head
	Receivers int  `json:"receivers,omitempty"`
	Receipts  int  `json:"receipts,omitempty"`
	Unread    bool `json:"unread,omitempty" doc:"the caller's site or unit owes a receipt"`
}

// listMax limits a list, because a province gets the weekly report of every county.
const listMax = 300

// List returns the newest reports that the caller may read. If onlyBelow is set, these are the reports of the sites
// below. Otherwise they are the site's own reports and those from above.
func (svc *Service) List(who Caller, onlyBelow bool) ([]Entry, error) {
	// Both lists hold workflows. A workflow is the part of a report that changes as the report is edited and approved.
	own, err := svc.listOwn()
	others, errReceived := svc.listReceived()
	if err := errors.Join(err, errReceived); err != nil {
		return nil, err
	}
	all := slices.DeleteFunc(append(own, others...), func(w workflow) bool {
		if !svc.canRead(who, &w) {
			return true
		}
		fromBelow := svc.Tree.Above(svc.Site, w.Site)
		return fromBelow != onlyBelow
	})
	slices.SortFunc(all, func(a, b workflow) int {
		return cmp.Or(b.Period.From.Compare(a.Period.From), b.Version-a.Version, cmp.Compare(a.ID, b.ID))
	})
	list := []Entry{}
	for _, w := range all[:min(len(all), listMax)] {
		receivers, err := svc.receiversWithReceipts(who, &w)
		if err != nil {
			return nil, err
		}
		e := Entry{
			Head:      w.Head,
			Receivers: len(receivers),
			Unread:    w.State == Issued && svc.owedReceipts(who, receivers) != nil,
		}
		// A receiver's Read is the time of its receipt, or zero if it has given none.
		e.Receipts = len(slices.DeleteFunc(receivers, func(r Receiver) bool { return r.Read.IsZero() }))
		list = append(list, e)
	}
	return list, nil
}

// canRead reports whether the caller may read a report. The site's own staff may read all reports. A unit's user may
// read only reports that were issued to that unit.
func (svc *Service) canRead(who Caller, w *workflow) bool {
	if who.Staff {
		return true
	}
	issuedHere := w.State == Issued && w.Site == svc.Site
	return issuedHere &&
		slices.ContainsFunc(w.Receivers, func(r Receiver) bool { return svc.mayAcknowledgeFor(who, r) })
}

func (svc *Service) find(who Caller, id string) (*report, error) {
	r, err := svc.loadOwn(id)
	if errors.Is(err, ErrUnknown) {
		r, err = svc.loadReceived(id)
	}
	if err == nil && !svc.canRead(who, &r.Workflow) {
		return nil, ErrUnknown
	}
	return r, err
}

// View returns a report.
func (svc *Service) View(who Caller, id string) (View, error) {
	r, err := svc.find(who, id)
	if err != nil {
		return View{}, err
	}
	w, summary := &r.Workflow, &r.Content.Stats
	v := View{
		Head:        w.Head,
		Stats:       *summary,
		Attachments: r.Content.Attachments,
		Sections:    r.sections(),
		Numbers:     placeholderValues(summary), // the values that a section's text can insert
		Steps:       w.Steps,
		Returned:    w.Returned, // the step that turned the report back into a draft, if any
	}
	// A request to review or issue the report carries this digest, to identify the document that the user has read.
	v.Digest = r.document(time.Now()).Digest().String()
	// Of all actions on a report, keep those that the caller may take in its current state. Send retries the delivery
	// of an issued report, Read gives a receipt, and Correct starts a new version.
	v.AllowedActions = slices.DeleteFunc(
		[]string{Recount, Discard, Submit, Return, Review, Issue, Record, Send, Read, Correct},
		func(a string) bool { return svc.checkAction(who, w, a) != nil })
	if w.State != Issued {
		v.NoApprover, err = svc.lacksApprover(who, w)
		if err != nil {
			return View{}, err
		}
	}
	v.Receivers, err = svc.receiversWithReceipts(who, w)
	return v, err
}

// Print returns a report as pdf or docx, or its tables as xlsx.
func (svc *Service) Print(who Caller, id, format string) ([]byte, error) {
	r, err := svc.find(who, id)
	if err != nil {
		return nil, err
	}
	return r.print(format, time.Now())
}

// Check reruns the queries behind one of the site's reports and compares the results.
func (svc *Service) Check(ctx context.Context, id string) (stats.Check, error) {
	r, err := svc.loadOwn(id)
	if err != nil {
		return stats.Check{}, err
	}
	unit, err := svc.FindUnit(r.Workflow.Unit.ID)
	if err != nil {
		return stats.Check{}, err
	}
	recounted, err := svc.CountTotals(ctx, unit, r.Workflow.Period, r.Content.Stats.Until)
	if err != nil {
		return stats.Check{}, err
	}
	return r.Content.Stats.Compare(recounted), nil
}

// Begin drafts the report of a period, or returns the existing one.
func (svc *Service) Begin(ctx context.Context, who Caller, period string) (View, error) {
	return svc.BeginForUnit(ctx, who, period, "")
}

// BeginForUnit is like Begin, for the unit with the given ID or name. Without one, the report is for the whole site.
func (svc *Service) BeginForUnit(ctx context.Context, who Caller, period, unitName string) (View, error) {
	p, err := stats.ParsePeriod(period, time.Now())
	if err != nil {
		return View{}, err
	}
	title, _ := titleOf(p)
	w := workflow{
		Head:  Head{Site: svc.Site, Issuer: svc.Name, Title: title, Period: p, Version: 1, State: Draft},
		Texts: map[string]Text{},
	}
	// Check the right first, so that a unit's user cannot find out which other units exist.
	if err := svc.checkAction(who, &w, Recount); err != nil {
		return View{}, err
	}
	unit, err := svc.FindUnit(unitName)
	if err != nil {
		return View{}, err
	}
	if unit != nil {
		w.Unit = unit.Unit
		w.Title = cases.Word{
			ZH: unit.Name + " " + strings.Replace(title.ZH, "总体", "", 1),
			EN: unit.Name + ": " + title.EN,
		}
	}
	return svc.createDraft(ctx, who, w)
}

// createDraft stores w as a new draft with freshly counted statistics, and returns it. If that report already exists,
// it returns the existing one instead.
func (svc *Service) createDraft(ctx context.Context, who Caller, w workflow) (View, error) {
	w.State = Draft
	w.ID = fmt.Sprintf("%s-%s", svc.Site, w.Period.Name)
	if w.isForUnit() {
		w.ID += unitSuffix(w.Unit)
	}
	if w.Version != 1 {
		w.ID += fmt.Sprint("-v", w.Version)
	}
	// Starting a draft takes the same permission as Recount, the action that recomputes a draft's statistics.
	if err := svc.checkAction(who, &w, Recount); err != nil {
		return View{}, err
	}
	// A report of this period may already exist. If it was submitted after the site was restored from a backup, its ID
	// has an extra suffix, and submittedID returns that ID.
	id, err := svc.submittedID(w.ID)
	if err != nil {
		return View{}, err
	}
	if v, err := svc.View(who, id); !errors.Is(err, ErrUnknown) {
		return v, err
	}
	if err := svc.makeSpaceFor(ctx, &w.Head, frequentReportsMax); err != nil {
		return View{}, err
	}
	r := &report{Workflow: w}
	if err := svc.recount(ctx, r); err != nil {
		return View{}, err
	}
	// The last argument of commit is the previously stored content. It is nil here, so the new content is written. A
	// conflict means that another caller has just created the draft, which is then returned instead.
	if err := svc.commit(ctx, "begin", r, nil); err != nil && !isConflict(err) {
		return View{}, err
	}
	return svc.View(who, w.ID)
}

// recount recomputes the report's statistics, and collects its attachments from the registers.
func (svc *Service) recount(ctx context.Context, r *report) error {
	unit, err := svc.FindUnit(r.Workflow.Unit.ID)
	if err != nil {
		return err
	}
	summary, err := svc.Count(ctx, unit, r.Workflow.Period, time.Now())
	if err != nil {
		return err
	}
	summary.Categories = translateCategories(summary.Categories)
	p := r.Workflow.Period
	special, err := svc.buildSpecialSections(ctx, unit, summary)
	if err != nil {
		return err
	}
	// The registers hold records about all units.
	if unit != nil {
		r.Content = &content{Stats: *summary, Special: special}
		return nil
	}
	// The attachments depend on the type of the report. That is the period's Purpose, such as "daily", if it has one,
	// and otherwise its Kind, such as "week".
	attachments, err := svc.Registers.Attachments(ctx, cmp.Or(p.Purpose, p.Kind), p.From)
	r.Content = &content{Stats: *summary, Attachments: attachments, Special: special}
	return err
}

// update applies f to a report and commits the result. After a concurrent change, it checks the action and calls f
// again.
func (svc *Service) update(ctx context.Context, who Caller, id, action string, f func(*report) error) error {
	for {
		r, err := svc.find(who, id)
		if err != nil {
			return err
		}
		loadedContent := r.Content
		if err := svc.checkAction(who, &r.Workflow, action); err != nil {
			return err
		}
		if err := f(r); err != nil {
			return err
		}
		if err := svc.commit(ctx, action, r, loadedContent); !isConflict(err) || ctx.Err() != nil {
			return err
		}
	}
}

const (
	actionWrite         = "write"  // the action of editing a section's text
	sectionTextBytesMax = 48 << 10 // large enough to merge two edits of the maximum length
)

// Write replaces the text of a section. If another user has changed it in the meantime, their paragraphs are kept and
// the new ones are appended.
func (svc *Service) Write(ctx context.Context, who Caller, id, sectionID string, e Edit) (View, error) {
	if err := svc.update(ctx, who, id, actionWrite, func(r *report) error {
		definitions := r.definitions()
		i := slices.IndexFunc(definitions, func(s sectionDefinition) bool { return s.id == sectionID })
		if i < 0 {
			return ErrUnknown
		}
		if r.leavesOut(&definitions[i]) {
			return refusal("单位报告不列这一节", "a unit's report does not have this section")
		}
		old := r.Workflow.Texts[sectionID]
		text := Text{Body: e.Body, Version: old.Version + 1, Who: who.Person, At: time.Now()}
		if e.BaseVersion != old.Version && e.Body != old.Body {
			storedParagraphs := strings.Split(old.Body, "\n")
			addedParagraphs := slices.DeleteFunc(strings.Split(e.Body, "\n"), func(p string) bool {
				return slices.Contains(storedParagraphs, p)
			})
			text.Body = strings.Join(append(storedParagraphs, addedParagraphs...), "\n")
			text.Merged = true
		}
		if len(text.Body) > sectionTextBytesMax {
			return refusal("和别人写的合起来太长，先删减", "together with what others have written it is too long: shorten it")
		}
		r.Workflow.Texts[sectionID] = text
		if !slices.Contains(r.Workflow.Authors, who.Name) {
			r.Workflow.Authors = append(r.Workflow.Authors, who.Name)
		}
		return nil
	}); err != nil {
		return View{}, err
	}
	return svc.View(who, id)
}
