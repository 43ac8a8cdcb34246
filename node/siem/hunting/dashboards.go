package hunting

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/node/api"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/eventstore/logsql"
)

// Limits of dashboards.
const (
	maxPerOwner   = 50
	maxPerSite    = 2000
	maxPanels     = 24
	maxNameLength = 100 // characters
)

// Operator is the owner of dashboards that are saved on the node's own command line. It may also change those that
// users have shared.
const Operator uint32 = 0

// Panel is a chart on a dashboard.
type Panel struct {
	Title   string `json:"title" minLength:"1" maxLength:"100"`
	TitleEN string `json:"title_en,omitempty" maxLength:"100" doc:"shown instead of the title to readers of English"`
	Chart   Chart  `json:"chart"`
}

// Dashboard is a named list of charts.
type Dashboard struct {
	docstore.Head
	Name   string  `json:"name" minLength:"1" maxLength:"100"`
	NameEN string  `json:"name_en,omitempty" maxLength:"100" doc:"shown instead of the name to readers of English"`
	Shared bool    `json:"shared,omitempty" doc:"all users of the site who may search see it; its owner changes it"`
	Panels []Panel `json:"panels" maxItems:"24"`
	Mine   bool    `json:"mine,omitempty" readOnly:"true"`
	Ready  bool    `json:"ready,omitempty" readOnly:"true" doc:"it comes with the program; save a copy to change it"`
}

func isValidName(name string) bool {
	return strings.TrimSpace(name) != "" && utf8.RuneCountInString(name) <= maxNameLength
}

func (d *Dashboard) validate() error {
	if len(d.Panels) > maxPanels {
		return invalidf("a dashboard has at most %d charts", maxPanels)
	}
	if !isValidName(d.Name) || slices.ContainsFunc(d.Panels, func(p Panel) bool { return !isValidName(p.Title) }) {
		return invalidf("a dashboard and each of its charts need a name of at most %d characters", maxNameLength)
	}
	for _, p := range d.Panels {
		if err := p.Chart.Validate(); err != nil {
			return err
		}
	}
	return nil
}

// storedDashboard is a dashboard in the document store. Owner is the number of an account, or Operator.
type storedDashboard struct {
	Dashboard
	Owner  uint32 `json:"owner"`
	Syntax int    `json:"syntax,omitempty"` // logsql.Revision
}

func (s *storedDashboard) isVisibleTo(account uint32) bool { return s.Shared || s.Owner == account }

func (s *storedDashboard) viewFor(account uint32) Dashboard {
	d := s.Dashboard
	d.Mine = s.Owner == account
	if s.Syntax < logsql.Revision {
		d.Panels = slices.Clone(d.Panels)
		for i := range d.Panels {
			chart := &d.Panels[i].Chart
			chart.Expr = logsql.PreserveMeaning(chart.Store, chart.Expr, s.Syntax)
		}
	}
	return d
}

// Dashboards stores the dashboards of a site's users. Each method takes the number of the caller's account.
type Dashboards struct {
	ready  []Dashboard
	store  *docstore.Store
	stored *docstore.Collection[*storedDashboard]
}

// NewDashboards returns the dashboards in store, together with the ready ones.
func NewDashboards(store *docstore.Store, catalog *Catalog) *Dashboards {
	return &Dashboards{
		ready:  catalog.Dashboards,
		store:  store,
		stored: docstore.Open[*storedDashboard](store, "dashboards", maxPerSite),
	}
}

// List returns the ready dashboards, and then by name the account's own and the shared ones.
func (ds *Dashboards) List(account uint32) ([]Dashboard, error) {
	all, err := ds.stored.All()
	if err != nil {
		return nil, err
	}
	var visible []Dashboard
	for _, s := range all {
		if s.isVisibleTo(account) {
			visible = append(visible, s.viewFor(account))
		}
	}
	slices.SortFunc(visible, func(a, b Dashboard) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.ID, b.ID))
	})
	return slices.Concat(ds.ready, visible), nil
}

// Get returns one dashboard. Another user's private dashboard is reported as missing.
func (ds *Dashboards) Get(account uint32, id string) (Dashboard, error) {
	list, err := ds.List(account)
	if err != nil {
		return Dashboard{}, err
	}
	i := slices.IndexFunc(list, func(d Dashboard) bool { return d.ID == id })
	if i < 0 {
		return Dashboard{}, api.Problemf(api.CodeNotFound, "", "there is no dashboard %q", id)
	}
	return list[i], nil
}

// getForChange returns a stored dashboard if the account may change it.
func (ds *Dashboards) getForChange(account uint32, id string) (*storedDashboard, error) {
	d, err := ds.Get(account, id)
	switch {
	case err != nil:
		return nil, err
	case d.Ready || !d.Mine && account != Operator:
		return nil, api.Problemf(api.CodeRefused, "", "this dashboard is not yours to change: save a copy of it")
	}
	return ds.stored.Get(id)
}

// Save creates a dashboard or, if d has an ID, replaces it. A stale version fails with [docstore.ErrChanged].
func (ds *Dashboards) Save(ctx context.Context, account uint32, d Dashboard) (Dashboard, error) {
	if err := d.validate(); err != nil {
		return Dashboard{}, err
	}
	d.Name = strings.TrimSpace(d.Name)
	d.Panels = append([]Panel{}, d.Panels...)
	d.Mine, d.Ready = false, false
	doc := &storedDashboard{Dashboard: d, Owner: account, Syntax: logsql.Revision}
	if d.ID == "" {
		if err := ds.checkCapacity(account); err != nil {
			return Dashboard{}, err
		}
		doc.Head = docstore.Head{ID: docstore.NewID()}
	} else {
		old, err := ds.getForChange(account, d.ID)
		if err != nil {
			return Dashboard{}, err
		}
		doc.Owner = old.Owner
	}
	action := "saved"
	if d.Shared {
		action = "saved and shared"
	}
	if err := ds.store.Commit(ctx, auditObject(doc.ID), action, ds.stored.Put(doc)); err != nil {
		return Dashboard{}, err
	}
	saved, err := ds.stored.Get(doc.ID)
	if err != nil {
		return Dashboard{}, err
	}
	return saved.viewFor(account), nil
}

// auditObject names a dashboard by its ID, because the audit is not encrypted and a name may say what is being hunted.
func auditObject(id string) string { return fmt.Sprintf("dashboard %s", id) }

func (ds *Dashboards) checkCapacity(account uint32) error {
	all, err := ds.stored.All()
	if err != nil {
		return err
	}
	owned := 0
	for _, s := range all {
		if s.Owner == account {
			owned++
		}
	}
	if owned >= maxPerOwner {
		return api.Problemf(api.CodeRefused, "", "the limit of %d dashboards is reached: remove one", maxPerOwner)
	}
	return nil
}

// Remove deletes a dashboard. Unless version is 0, it must be the stored one.
func (ds *Dashboards) Remove(ctx context.Context, account uint32, id string, version uint32) error {
	old, err := ds.getForChange(account, id)
	if err != nil {
		return err
	}
	doc := *old
	doc.Version = cmp.Or(version, old.Version)
	return ds.store.Commit(ctx, auditObject(id), "removed", ds.stored.Remove(&doc))
}
