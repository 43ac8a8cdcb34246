package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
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
)

// Service is where a site's reports are written and read. All fields are required.
type Service struct {
	*stats.Counter
	Name   string // of the site
	Ledger *ledger.Handle
	Sealer *gmcrypto.Sealer
	Settle func(context.Context) // waits until this node holds what was committed
	Post   *acts.Log
	Clock  *clockguard.Guard
	Trust  assertion.Trust
	Mask   func(string) string // by the site's policy for what leaves it
	Units  func() []cases.Unit
	Sign   func(context.Context, signature.Statement) (*signature.Signature, error) // with the key of who calls
	Issued func(context.Context, Caller, Head)                                      // is told, to enter it in the plan's register

	Registers RecordStore
	Directory func() (*directory.View, error)

	Restored func() (time.Time, error) // when the site last began anew; may be nil

	inbox inbox
}

// Entry is a report in a list, with how it has been received.
type Entry struct {
	Head
	Receivers int  `json:"receivers,omitempty"`
	Receipts  int  `json:"receipts,omitempty"`
	Unread    bool `json:"unread,omitempty" doc:"the caller's site or unit owes a receipt"`
}

// listMax bounds a list: a province gets the weekly report of every county.
const listMax = 300

// List returns the newest reports that the caller may read: the site's own and those from above, or those from below.
func (d *Service) List(who Caller, below bool) ([]Entry, error) {
	own, err := d.courses()
	others, errPost := d.arrived()
	if err := errors.Join(err, errPost); err != nil {
		return nil, err
	}
	all := slices.DeleteFunc(append(own, others...), func(c course) bool { return !d.shows(who, &c) || d.Tree.Above(d.Site, c.Site) != below })
	slices.SortFunc(all, func(a, b course) int {
		return cmp.Or(b.Period.From.Compare(a.Period.From), b.Version-a.Version, cmp.Compare(a.ID, b.ID))
	})
	list := []Entry{}
	for _, c := range all[:min(len(all), listMax)] {
		receivers, err := d.receivers(who, &c)
		if err != nil {
			return nil, err
		}
		e := Entry{Head: c.Head, Receivers: len(receivers), Unread: c.State == Issued && d.owed(who, receivers) != nil}
		e.Receipts = len(slices.DeleteFunc(receivers, func(r Receiver) bool { return r.Read.IsZero() }))
		list = append(list, e)
	}
	return list, nil
}

// shows tells whether somebody may read a report: a unit's user only one that was issued to the unit.
func (d *Service) shows(who Caller, c *course) bool {
	return who.Staff || c.State == Issued && c.Site == d.Site && slices.ContainsFunc(c.Receivers, func(r Receiver) bool { return d.speaksFor(who, r) })
}

func (d *Service) find(who Caller, id string) (*report, error) {
	r, err := d.own(id)
	if errors.Is(err, ErrUnknown) {
		r, err = d.received(id)
	}
	if err == nil && !d.shows(who, &r.Course) {
		return nil, ErrUnknown
	}
	return r, err
}

// View returns a report.
func (d *Service) View(who Caller, id string) (View, error) {
	r, err := d.find(who, id)
	if err != nil {
		return View{}, err
	}
	c, f := &r.Course, &r.Matter.Figures
	v := View{Head: c.Head, Figures: *f, Attachments: r.Matter.Attachments, Sections: r.sections(), Numbers: numbers(f), Steps: c.Steps, Returned: c.Returned}
	v.Digest = r.document(time.Now()).Digest().String()
	v.May = slices.DeleteFunc([]string{Recount, Discard, Submit, Return, Review, Issue, Send, Read, Correct}, func(a string) bool { return d.refuse(who, c, a) != nil })
	v.Receivers, err = d.receivers(who, c)
	return v, err
}

// Print returns a report as pdf or docx, or its tables as xlsx.
func (d *Service) Print(who Caller, id, format string) ([]byte, error) {
	r, err := d.find(who, id)
	if err != nil {
		return nil, err
	}
	return r.print(format, time.Now())
}

// Check asks the questions behind one of the site's reports again.
func (d *Service) Check(ctx context.Context, id string) (stats.Check, error) {
	r, err := d.own(id)
	if err != nil {
		return stats.Check{}, err
	}
	now, err := d.Count(ctx, r.Course.Period, r.Matter.Figures.Until)
	if err != nil {
		return stats.Check{}, err
	}
	return r.Matter.Figures.Against(now), nil
}

// Begin drafts the report of a period, or returns the one there is.
func (d *Service) Begin(ctx context.Context, who Caller, period string) (View, error) {
	p, err := stats.ParsePeriod(period, time.Now())
	if err != nil {
		return View{}, err
	}
	title, _ := naming(p)
	return d.begin(ctx, who, course{Head: Head{Site: d.Site, Issuer: d.Name, Title: title, Period: p, Version: 1}, Texts: map[string]Text{}})
}

func (d *Service) begin(ctx context.Context, who Caller, c course) (View, error) {
	c.State, c.ID = Draft, fmt.Sprintf("%s-%s", d.Site, c.Period.Name)+when(int64(c.Version-1), fmt.Sprint("-v", c.Version))
	if err := d.refuse(who, &c, Recount); err != nil {
		return View{}, err
	}
	id, err := d.markedID(c.ID)
	if err != nil {
		return View{}, err
	}
	if v, err := d.View(who, id); !errors.Is(err, ErrUnknown) {
		return v, err
	}
	r := &report{Course: c}
	if err := d.recount(ctx, r); err != nil {
		return View{}, err
	}
	if err := d.keep(ctx, "begin", r, nil); err != nil && !changed(err) {
		return View{}, err
	}
	return d.View(who, c.ID)
}

func (d *Service) recount(ctx context.Context, r *report) error {
	f, err := d.Count(ctx, r.Course.Period, time.Now())
	if err != nil {
		return err
	}
	for i, k := range f.Kinds {
		f.Kinds[i].Name = cmp.Or(categoryNames()[k.Name], k.Name)
	}
	p := r.Course.Period
	attachments, err := d.Registers.Attachments(ctx, cmp.Or(p.Purpose, p.Kind), p.From)
	r.Matter = &matter{Figures: *f, Attachments: attachments}
	return err
}

// change commits what f makes of a report. When somebody else was faster, it judges and asks f again.
func (d *Service) change(ctx context.Context, who Caller, id, action string, f func(*report) error) error {
	for {
		r, err := d.find(who, id)
		if err != nil {
			return err
		}
		read := r.Matter
		if err := d.refuse(who, &r.Course, action); err != nil {
			return err
		}
		if err := f(r); err != nil {
			return err
		}
		if err := d.keep(ctx, action, r, read); !changed(err) || ctx.Err() != nil {
			return err
		}
	}
}

const (
	write        = "write"
	textBytesMax = 48 << 10 // two of the longest edits
)

// Write replaces the text of a section. If somebody else has written it meanwhile, their paragraphs stay and the new ones follow.
func (d *Service) Write(ctx context.Context, who Caller, id, name string, e Edit) (View, error) {
	if !slices.ContainsFunc(sections(), func(s section) bool { return s.id == name }) {
		return View{}, ErrUnknown
	}
	if err := d.change(ctx, who, id, write, func(r *report) error {
		old := r.Course.Texts[name]
		text := Text{Body: e.Body, Version: old.Version + 1, Who: who.Person, At: time.Now()}
		if e.Seen != old.Version && e.Body != old.Body {
			theirs := strings.Split(old.Body, "\n")
			mine := slices.DeleteFunc(strings.Split(e.Body, "\n"), func(p string) bool { return slices.Contains(theirs, p) })
			text.Body, text.Merged = strings.Join(append(theirs, mine...), "\n"), true
		}
		if len(text.Body) > textBytesMax {
			return refusal("和别人写的合起来太长，先删减", "together with what others have written it is too long: shorten it")
		}
		if r.Course.Texts[name] = text; !slices.Contains(r.Course.Authors, who.Name) {
			r.Course.Authors = append(r.Course.Authors, who.Name)
		}
		return nil
	}); err != nil {
		return View{}, err
	}
	return d.View(who, id)
}
