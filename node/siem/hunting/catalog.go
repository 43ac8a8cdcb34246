package hunting

import (
	"cmp"
	_ "embed" // for the ready hunts and dashboards
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/goccy/go-yaml"

	"fengsui/node/api"
)

var (
	//go:embed hunts.yaml
	huntsYAML []byte
	//go:embed dashboards.yaml
	dashboardsYAML []byte
)

// Data is a kind of data that hunts need.
type Data struct {
	ID     string      `json:"id"`
	Title  api.Wording `json:"title"`
	Source api.Wording `json:"source" doc:"how a site gets it"`
	Store  string      `json:"store"`
	Expr   string      `json:"expr" doc:"the query that finds it"`
}

// Hunt is a ready search for activity that deserves a look, although it proves no attack.
type Hunt struct {
	ID        string        `json:"id"`
	Title     api.Wording   `json:"title"`
	Purpose   api.Wording   `json:"purpose" doc:"what it looks for, and why"`
	Reading   api.Wording   `json:"reading" doc:"how to read the result"`
	Harmless  api.Wording   `json:"harmless" doc:"what it commonly finds that is harmless"`
	Technique string        `json:"technique,omitempty" doc:"in MITRE ATT&CK, such as T1059.001"`
	Data      Data          `json:"data"`
	Expr      string        `json:"expr" doc:"LogsQL, for the store of the data"`
	Period    time.Duration `json:"period_ns" doc:"how far back it looks by default"`

	derivedFrom map[string]string
	folded      []string
}

// Catalog holds the ready hunts and dashboards. It is read-only.
type Catalog struct {
	Hunts      []Hunt
	Dashboards []Dashboard

	labels map[string]api.Wording // of result columns
}

// huntsFile is the form of hunts.yaml, whose first lines explain it.
type huntsFile struct {
	Filters map[string]string      `yaml:"filters"`
	Labels  map[string]api.Wording `yaml:"labels"`
	Data    []Data                 `yaml:"data"`
	Hunts   []struct {
		ID          string            `yaml:"id"`
		Title       api.Wording       `yaml:"title"`
		Purpose     api.Wording       `yaml:"purpose"`
		Reading     api.Wording       `yaml:"reading"`
		Harmless    api.Wording       `yaml:"harmless"`
		Technique   string            `yaml:"technique"`
		Data        string            `yaml:"data"`
		Days        int               `yaml:"days"`
		Query       string            `yaml:"query"`
		DerivedFrom map[string]string `yaml:"derived_from"`
		Fold        []string          `yaml:"fold"`
	} `yaml:"hunts"`
}

// LoadCatalog returns the ready hunts and dashboards. All callers share one Catalog.
func LoadCatalog() (*Catalog, error) { return sharedCatalog() }

var sharedCatalog = sync.OnceValues(readCatalog)

func readCatalog() (*Catalog, error) {
	var file huntsFile
	if err := yaml.UnmarshalWithOptions(huntsYAML, &file, yaml.Strict()); err != nil {
		return nil, fmt.Errorf("read the ready hunts: %w", err)
	}
	var pairs []string
	for name, filter := range file.Filters {
		pairs = append(pairs, "{"+name+"}", filter)
	}
	for _, data := range file.Data {
		pairs = append(pairs, "{"+data.ID+"}", data.Expr)
	}
	filters := strings.NewReplacer(pairs...)

	c := &Catalog{labels: file.Labels}
	for _, h := range file.Hunts {
		i := slices.IndexFunc(file.Data, func(data Data) bool { return data.ID == h.Data })
		if i < 0 {
			return nil, fmt.Errorf("the hunt %s needs the unknown data %q", h.ID, h.Data)
		}
		c.Hunts = append(c.Hunts, Hunt{
			ID:          h.ID,
			Title:       h.Title,
			Purpose:     h.Purpose,
			Reading:     h.Reading,
			Harmless:    h.Harmless,
			Technique:   h.Technique,
			Data:        file.Data[i],
			Expr:        file.Data[i].Expr + " " + addFolding(filters.Replace(h.Query), h.Fold),
			Period:      time.Duration(cmp.Or(h.Days, 1)) * day,
			derivedFrom: h.DerivedFrom,
			folded:      h.Fold,
		})
	}
	return c, c.loadDashboards(filters)
}

func (c *Catalog) loadDashboards(filters *strings.Replacer) error {
	var file []struct {
		ID     string      `yaml:"id"`
		Name   api.Wording `yaml:"name"`
		Store  string      `yaml:"store"`
		Panels []struct {
			Title api.Wording `yaml:"title"`
			Chart Chart       `yaml:"chart"`
		} `yaml:"panels"`
	}
	if err := yaml.UnmarshalWithOptions(dashboardsYAML, &file, yaml.Strict()); err != nil {
		return fmt.Errorf("read the ready dashboards: %w", err)
	}
	for _, entry := range file {
		d := Dashboard{Name: entry.Name.ZH, NameEN: entry.Name.EN, Ready: true}
		d.ID = entry.ID
		for _, p := range entry.Panels {
			p.Chart.Store = entry.Store
			p.Chart.Expr = filters.Replace(p.Chart.Expr)
			d.Panels = append(d.Panels, Panel{Title: p.Title.ZH, TitleEN: p.Title.EN, Chart: p.Chart})
		}
		c.Dashboards = append(c.Dashboards, d)
	}
	return nil
}

func (c *Catalog) findHunt(id string) (Hunt, error) {
	i := slices.IndexFunc(c.Hunts, func(h Hunt) bool { return h.ID == id })
	if i < 0 {
		return Hunt{}, api.Problemf(api.CodeNotFound, "`fengsui hunt list` shows them", "there is no hunt %q", id)
	}
	return c.Hunts[i], nil
}
