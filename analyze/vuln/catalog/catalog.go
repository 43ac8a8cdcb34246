package catalog

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// Entry holds the data on one vulnerability. Alias is the ID that a Chinese national database, such as CNVD or CNNVD,
// gives to the same CVE.
type Entry struct {
	ID            string        `json:"id"`
	Alias         string        `json:"alias,omitempty" doc:"the national number of a CVE"`
	Title         string        `json:"title,omitempty"`
	TitleZH       string        `json:"title_zh,omitempty"`
	Description   string        `json:"description,omitempty"`
	DescriptionZH string        `json:"description_zh,omitempty"`
	Solution      string        `json:"solution,omitempty"`
	Severity      vuln.Severity `json:"severity,omitempty"`
	Score         float64       `json:"cvss,omitempty"`
	Vector        string        `json:"cvss_vector,omitempty"`
	Exploited     bool          `json:"exploited,omitempty"`
	EPSS          float64       `json:"epss,omitempty"`
	Affects       []Range       `json:"affects,omitempty"`
	// Modified decides how entries with the same ID are combined. Among those that have a Modified time, only the
	// latest is kept. Entries without a Modified time are supplements, and their fields are merged over that latest
	// entry.
	Modified time.Time `json:"modified,omitzero" doc:"of two entries with this the later replaces the earlier; those without add to it"`
}

// Range gives the affected versions of a product. From and UpTo are inclusive bounds, and After and Before are
// exclusive. Without bounds, all versions are affected.
type Range struct {
	Product string `json:"product" doc:"a CPE, or a name"`
	From    string `json:"from,omitempty"`
	After   string `json:"after,omitempty"`
	UpTo    string `json:"up_to,omitempty"`
	Before  string `json:"before,omitempty"`
	// Conditional means that the product is affected only in combination with another product. Matching does not check
	// for that other product.
	Conditional bool `json:"conditional,omitempty" doc:"only together with another product, which is not checked"`
}

// Package is this program's own file format for vulnerabilities. If it has a Title, it is a warning package (预警包),
// which announces the vulnerabilities under the warning number in Warning. Rules and Indicators then list the detection
// rules and indicators that detect attacks on them.
type Package struct {
	Title      string   `json:"title,omitempty"`
	Warning    string   `json:"warning,omitempty" doc:"the number of the warning"`
	Rules      []string `json:"rules,omitempty" doc:"IDs of the rules that see attacks"`
	Indicators []string `json:"indicators,omitempty"`
	// Flaws lists the vulnerabilities.
	Flaws []Entry `json:"flaws"`
}

// Catalog holds the merged contents of the files read into it.
type Catalog struct {
	Packages []Package // warning packages, in the order read

	// dated and undated hold the entries with and without a Modified time, by ID.
	dated, undated  map[string]*Entry
	aliases         map[string]string
	rangesByProduct func() map[string][]rule // compiled for matching on first use
}

// New returns an empty catalog.
func New() *Catalog {
	c := &Catalog{dated: map[string]*Entry{}, undated: map[string]*Entry{}, aliases: map[string]string{}}
	c.rangesByProduct = sync.OnceValue(c.compile)
	return c
}

// Canonical returns the CVE ID for a national ID that has one, and any other ID unchanged.
func (c *Catalog) Canonical(id string) string { return cmp.Or(c.aliases[id], id) }

// Entry returns the merged data for an ID, or the zero Entry if no file named it.
func (c *Catalog) Entry(id string) (e Entry) {
	id = c.Canonical(id)
	e.merge(c.dated[id])
	e.merge(c.undated[id])
	return e
}

// Len returns the number of vulnerabilities.
func (c *Catalog) Len() int {
	n := len(c.dated)
	for id := range c.undated {
		if c.dated[id] == nil {
			n++
		}
	}
	return n
}

// merge merges other into e. The non-empty fields of other take precedence, except that the higher severity wins and
// the affected ranges are combined.
func (e *Entry) merge(other *Entry) {
	if other == nil {
		return
	}
	e.ID = other.ID
	e.Alias = cmp.Or(other.Alias, e.Alias)
	e.Title = cmp.Or(other.Title, e.Title)
	e.TitleZH = cmp.Or(other.TitleZH, e.TitleZH)
	e.Description = cmp.Or(other.Description, e.Description)
	e.DescriptionZH = cmp.Or(other.DescriptionZH, e.DescriptionZH)
	e.Solution = cmp.Or(other.Solution, e.Solution)
	e.Vector = cmp.Or(other.Vector, e.Vector)
	e.Score = cmp.Or(other.Score, e.Score)
	e.EPSS = cmp.Or(other.EPSS, e.EPSS)
	e.Severity = max(e.Severity, other.Severity, vuln.SeverityOf(other.Score))
	e.Exploited = e.Exploited || other.Exploited
	if e.Affects == nil {
		e.Affects = slices.Clip(other.Affects)
	} else {
		e.Affects = append(e.Affects, other.Affects...)
	}
}

func (c *Catalog) put(e Entry) {
	if e.Alias != "" {
		c.aliases[e.Alias] = e.ID
	}
	switch {
	case !e.Modified.IsZero():
		if old := c.dated[e.ID]; old == nil || !e.Modified.Before(old.Modified) {
			c.dated[e.ID] = &e
		}
	case c.undated[e.ID] == nil:
		c.undated[e.ID] = &e
	default:
		c.undated[e.ID].merge(&e)
	}
}

// entries yields the stored entries, without merging them, in a deterministic order.
func (c *Catalog) entries(yield func(*Entry) bool) {
	for _, part := range []map[string]*Entry{c.dated, c.undated} {
		for _, id := range slices.Sorted(maps.Keys(part)) {
			if !yield(part[id]) {
				return
			}
		}
	}
}

// Write writes the catalog as one Package, with one vulnerability per line. It writes only the fields of Entry, and so
// omits any other data that the source files had.
func (c *Catalog) Write(w io.Writer) error {
	// The opening of the JSON document precedes the first entry, and a comma precedes each later one.
	separator := "{\"flaws\":[\n"
	for e := range c.entries {
		line, err := json.Marshal(e)
		if err == nil {
			_, err = fmt.Fprintf(w, "%s%s", separator, line)
		}
		if err != nil {
			return fmt.Errorf("write %s: %w", e.ID, err)
		}
		separator = ",\n"
	}
	_, err := io.WriteString(w, "\n]}\n")
	return err
}

// maxWarningItems bounds the vulnerabilities, rules and indicators of a warning together.
const maxWarningItems = 1000

var vulnIDPattern = lazyregexp.New(`^[A-Z][A-Z0-9-]{2,39}$`)

// readPackage rejects unknown fields, because these files are written by hand, and a misspelt bound would mark every
// version as vulnerable.
func (c *Catalog) readPackage(text []byte) error {
	var p Package
	in := json.NewDecoder(bytes.NewReader(text))
	in.DisallowUnknownFields()
	switch err := in.Decode(&p); {
	case err != nil:
		return fmt.Errorf("read the package: %w", err)
	case in.More():
		return errors.New("unexpected data after the package: give each file a document of its own")
	case len(p.Flaws) == 0:
		return errors.New("the package lists no vulnerabilities")
	case p.Title != "" && len(p.Flaws)+len(p.Rules)+len(p.Indicators) > maxWarningItems:
		return fmt.Errorf("a warning lists at most %d vulnerabilities, rules and indicators", maxWarningItems)
	}
	for i := range p.Flaws {
		e := &p.Flaws[i]
		e.ID = strings.ToUpper(e.ID)
		switch {
		case !vulnIDPattern.MatchString(e.ID):
			return fmt.Errorf(
				"vulnerability %d: %.50q is not an ID such as CVE-2021-44228; assign your own if it has none", i+1,
				e.ID)
		case e.EPSS < 0 || e.EPSS > 1 || e.Score < 0 || e.Score > 10:
			return fmt.Errorf("%s: epss lies between 0 and 1, cvss between 0 and 10", e.ID)
		case slices.ContainsFunc(e.Affects, func(r Range) bool { return identify(r.Product).name == "" }):
			return fmt.Errorf("%s: each of affects wants its product, as a CPE or by name", e.ID)
		}
		c.put(*e)
	}
	if p.Title != "" {
		c.Packages = append(c.Packages, p)
	}
	return nil
}
