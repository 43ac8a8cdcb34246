package vulnmgmt

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
)

// A vulnerability without a public ID is identified by its title and page. The formats and releases of one tool write
// these differently, which must not make a retest close a finding and open it again as a new one.

// wording says whether a report gives a title for a check, or only its ID.
type wording struct {
	sighting
	hasTitle bool
}

func (f *storedFinding) hasTitle() bool { return f.Title != f.Check }

// pageSighting is a sighting on one page or file.
type pageSighting struct {
	sighting
	page, path string
}

// pageSighting ignores the spelling of the URL's host and port, which the sighting has, and a final slash.
func (f *storedFinding) pageSighting() pageSighting {
	s := pageSighting{sighting: sightingOf(&f.Finding), path: f.Path}
	if len(f.URLs) == 0 {
		return s
	}
	s.page = f.URLs[0]
	if u, err := url.Parse(s.page); err == nil && u.Host != "" {
		s.page = u.Scheme + ":" + strings.TrimSuffix(u.RequestURI(), "/")
	}
	return s
}

// adoptStoredWording rewrites each finding that repeats a stored one in other words, so that it keeps its identity.
func (st *sourceReport) adoptStoredWording(findings []storedFinding) {
	stored := map[pageSighting][]*storedFinding{}
	for i := range st.Findings {
		f := &st.Findings[i]
		key := f.pageSighting()
		stored[key] = append(stored[key], f)
	}
	for i := range findings {
		f := &findings[i]
		candidates := stored[f.pageSighting()]
		if len(candidates) != 1 || !f.repeats(candidates[0]) {
			continue
		}
		earlier := candidates[0]
		f.Check = earlier.Check
		f.Title = earlier.Title
		f.IDs = earlier.IDs
		f.Component = earlier.Component
		f.Severity = cmp.Or(f.Severity, earlier.Severity)
		if len(f.URLs) > 0 && len(earlier.URLs) > 0 {
			f.URLs = slices.Concat(earlier.URLs[:1], f.URLs[1:])
		}
	}
}

// repeats reports whether f is the same as an earlier finding of its check on its page.
func (f *storedFinding) repeats(earlier *storedFinding) bool {
	sameIDs := slices.Equal(f.IDs, earlier.IDs)
	sameComponent := f.Component == earlier.Component
	if f.hasTitle() == earlier.hasTitle() {
		return f.Title == earlier.Title && sameIDs && sameComponent
	}
	return (sameIDs || len(f.IDs) == 0) && (sameComponent || f.Component == "")
}
