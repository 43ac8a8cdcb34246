package datasec

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/dataclass"
	"fengsui/gmcrypto"
	"fengsui/node/infra/paging"
	"fengsui/node/storage/docstore"
)

// Kinds of assets.
const (
	Table    = "table"
	File     = "file"
	Endpoint = "endpoint"
)

// Asset is a table, a file or an endpoint of an API. Source is the ID of the database, share, folder or API that holds
// the asset. Fields is left out when assets are listed.
type Asset struct {
	ID     string `json:"id"`
	Source string `json:"source"`
	Kind   string `json:"kind" enum:"table,file,endpoint"`
	Name   string `json:"name"`
	Server string `json:"server,omitempty" doc:"address and port of an endpoint"`
	// Rows is the row count of a table (an estimate above 500), or the number of people in a file.
	Rows int64 `json:"rows,omitempty" doc:"of a table, estimated beyond 500; of a file, the people in it"`
	// UnreadableReason is the reason why the asset could not be read completely. "unlike" means that a table differs
	// from the database's own description of it.
	UnreadableReason string          `json:"unread,omitempty" enum:"locked,denied,unlike,encrypted,too-large,format,no-tool,damaged,illegible" doc:"why it was not read, or only in part"`
	Seen             time.Time       `json:"seen"`
	Fields           []Element       `json:"fields,omitempty" doc:"not in lists"`
	Vulnerabilities  []Vulnerability `json:"flaws,omitempty"`

	// The fields below are computed, not stored. Grade is the asset's sensitivity, and Classes names the classes of
	// data that were found in it. Correction is a user's override of the grade.
	Grade int `json:"grade" doc:"1 public, 2 internal, 3 sensitive, 4 highly sensitive; 0: nothing was recognised"`
	// Bulk is set if Grade was raised by one because the asset holds data about many people.
	Bulk       bool        `json:"bulk,omitempty" doc:"it is a grade higher for the number of people in it"`
	Classes    []string    `json:"classes,omitempty" doc:"the highest grade first"`
	Correction *Correction `json:"correction,omitempty"`
}

// Element is a table column, a member of an endpoint's responses, or a class of data in a file.
type Element struct {
	dataclass.Label
	Grade      int         `json:"grade,omitempty"`
	Correction *Correction `json:"correction,omitempty"`
}

// Vulnerability is a vulnerability of an endpoint.
type Vulnerability struct {
	Type      string    `json:"type" enum:"enumerable,no-login,weak-password,plain-password,unmasked"`
	Parameter string    `json:"parameter,omitempty"`
	Level     int       `json:"level" doc:"1 critical to 4 low"`
	Since     time.Time `json:"since"`
	Seen      time.Time `json:"seen"`
}

// Title returns the asset's name as used in alerts.
func (a *Asset) Title() string { return a.Source + "/" + a.Name }

// path returns the URL path of an endpoint, whose name consists of the HTTP method followed by the path.
func (a *Asset) path() string { return a.Name[max(0, strings.IndexByte(a.Name, '/')):] }

// hashID derives an ID from names by hashing, because store keys are not encrypted.
func hashID(names ...string) string {
	sum := gmcrypto.SM3(fmt.Appendf(nil, "%q", names))
	return fmt.Sprintf("%x", sum[:8])
}

// gradedView is an immutable snapshot of the assets in a Catalog, with their grades applied.
type gradedView struct {
	inputs  viewInputs
	grader  grader
	assets  []*Asset            // without their fields; vulnerable ones first, then by grade
	tables  map[string][]*Asset // by lower-case name, with and without schema
	sources map[string]*Source
}

// viewInputs identifies the data from which a view was built: the change counters of three collections, and the
// classification scheme.
type viewInputs struct {
	sources, corrections, assets uint64
	scheme                       *dataclass.Scheme
}

// currentView returns the current view, rebuilding it if its inputs have changed.
func (c *Catalog) currentView() (*gradedView, error) {
	sources, sourcesChange, err := c.sources.Read()
	if err != nil {
		return nil, err
	}
	corrections, correctionsChange, err := c.corrections.Read()
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	inputs := viewInputs{
		sources:     sourcesChange,
		corrections: correctionsChange,
		assets:      c.assetChanges,
		scheme:      c.Scheme(),
	}
	c.mu.Unlock()
	if v := c.latestView.Load(); v != nil && v.inputs == inputs {
		return v, nil
	}
	v := &gradedView{
		inputs:  inputs,
		grader:  newGrader(inputs.scheme, corrections),
		tables:  map[string][]*Asset{},
		sources: sources,
	}
	for _, found := range c.storedWhere(func(a *Asset) bool { return sources[a.Source] != nil }) {
		a := v.grader.grade(*found)
		a.Fields = nil
		v.assets = append(v.assets, &a)
	}
	slices.SortFunc(v.assets, func(a, b *Asset) int {
		return cmp.Or(len(b.Vulnerabilities)-len(a.Vulnerabilities), b.Grade-a.Grade, cmp.Compare(b.Rows, a.Rows),
			cmp.Compare(a.Source, b.Source), cmp.Compare(a.Name, b.Name))
	})
	for _, a := range v.assets {
		if a.Kind == Table {
			name := strings.ToLower(a.Name)
			_, nameWithoutSchema, _ := strings.Cut(name, ".")
			// Index the table under its name with the schema and under its name alone.
			v.tables[name], v.tables[nameWithoutSchema] = append(v.tables[name], a),
				append(v.tables[nameWithoutSchema], a)
		}
	}
	c.latestView.Store(v)
	return v, nil
}

// Table looks up a table that an SQL statement names, using only the cached view. If several tables match, it returns
// the one with the highest grade. database may be "".
func (c *Catalog) Table(database, table string) (asset string, grade int, classes []string) {
	if v := c.latestView.Load(); v != nil {
		for _, a := range v.tables[strings.ToLower(table)] {
			// database may name the source's database or the table's schema. The tables are sorted as in v.assets.
			if database == "" || strings.EqualFold(database, v.sources[a.Source].Database) ||
				strings.HasPrefix(a.Name, database+".") {
				return a.Title(), a.Grade, a.Classes
			}
		}
	}
	return "", 0, nil
}

// Filter selects assets. Empty fields do not filter.
type Filter struct {
	Text   string `query:"q" maxLength:"512" doc:"a part of source/name"`
	Source string `query:"source" maxLength:"64"`
	Class  string `query:"class" maxLength:"40"`
	Grade  int    `query:"grade" minimum:"0" maximum:"4"`
	// Only selects one kind of asset, or the assets that are vulnerable ("weak"), not completely read, or without a
	// grade.
	Only   string `query:"only" enum:"table,file,endpoint,weak,unread,ungraded"`
	Offset int    `query:"offset" minimum:"0"`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"50000"`
}

// matches reports whether the asset passes every filter that is set: Only, source, grade, class and text.
func (f *Filter) matches(a *Asset) bool {
	switch {
	case !f.matchesOnly(a),
		f.Source != "" && f.Source != a.Source,
		f.Grade != 0 && f.Grade != a.Grade,
		f.Class != "" && !slices.Contains(a.Classes, f.Class):
		return false
	}
	return f.Text == "" || strings.Contains(strings.ToLower(a.Title()), strings.ToLower(f.Text))
}

// matchesOnly reports whether the asset is among those that f.Only selects.
func (f *Filter) matchesOnly(a *Asset) bool {
	switch f.Only {
	case "", a.Kind:
		return true
	case "weak":
		return len(a.Vulnerabilities) > 0
	case "unread":
		return a.UnreadableReason != ""
	case "ungraded":
		return a.Grade == 0
	}
	return false
}

// Listing is a page of assets. Vulnerable ones come first; the rest of the order is by grade and size.
type Listing struct {
	Total  int     `json:"total"`
	Assets []Asset `json:"assets" doc:"the weak first, then by grade and size"`
}

// Assets lists this site's assets.
func (c *Catalog) Assets(f Filter) (Listing, error) {
	out := Listing{Assets: []Asset{}}
	v, err := c.currentView()
	if err != nil {
		return out, err
	}
	for _, a := range v.assets {
		if !f.matches(a) {
			continue
		}
		// At this point out.Total is the asset's index among the matches.
		if paging.Contains(out.Total, f.Offset, f.Limit) {
			out.Assets = append(out.Assets, *a)
		}
		out.Total++
	}
	return out, nil
}

// VisitEndpointsAt calls visit for each endpoint of an API at one of the addresses, the vulnerable ones first.
func (c *Catalog) VisitEndpointsAt(addresses []netip.Addr, visit func(a *Asset, port uint16)) error {
	v, err := c.currentView()
	if err != nil {
		return err
	}
	for _, a := range v.assets {
		if a.Kind != Endpoint {
			continue
		}
		if server, err := netip.ParseAddrPort(a.Server); err == nil && slices.Contains(addresses, server.Addr().Unmap()) {
			visit(a, server.Port())
		}
	}
	return nil
}

// Asset returns one asset with its fields.
func (c *Catalog) Asset(id string) (Asset, error) {
	v, err := c.currentView()
	if err != nil {
		return Asset{}, err
	}
	a := c.storedAsset(id)
	if a == nil {
		return Asset{}, fmt.Errorf("%w: %.80q among the data assets", docstore.ErrUnknown, id)
	}
	return v.grader.grade(*a), nil
}
