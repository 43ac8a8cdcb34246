// Package exception narrows a suppression to the alerts with a certain URL, parameter, program, parent or account.
//
// Detectors label an alert with these [Details], and [Conditions] are compared with the labels. A value that can be read
// in two ways, such as a path with "..", gets no label, so that no exception applies to it.
package exception

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"fengsui/analyze/alert"
)

// Conditions select alerts by their details. All that are set must hold.
type Conditions struct {
	URL       string `json:"url,omitempty" maxLength:"1024" doc:"a path without its query; with /* at the end, all below it"`
	Parameter string `json:"parameter,omitempty" maxLength:"1024" doc:"names with commas between; an attack elsewhere still alerts"`
	Program   string `json:"program,omitempty" maxLength:"1024" doc:"a full path; with * as the file's name, all below its folder"`
	Parent    string `json:"parent,omitempty" maxLength:"1024" doc:"the program of the parent process, in the same form"`
	Account   string `json:"account,omitempty" maxLength:"1024" doc:"with its domain or host and a backslash before it"`
}

// field describes one kind of condition. normalize returns "" for a value that is invalid or ambiguous.
type field struct {
	name, label string
	normalize   func(string) string
	matches     func(condition, value string) bool
	example     string
	isPath      bool
}

// fields is in the order of Conditions.listValues.
var fields = [...]field{
	{"url", alert.LabelDetailURL, normalizeURLPath, matchesPath, "/bi/query, /bi/*", true},
	{"parameter", alert.LabelDetailParameter, normalizeParameters, containsParameters, "sql, cookie:filter", false},
	{"program", alert.LabelDetailProgram, normalizeProgram, matchesPath, `C:\Program Files\Backup\job.exe, /opt/backup/*`, true},
	{"parent", alert.LabelDetailParent, normalizeProgram, matchesPath, `C:\Program Files\Backup\job.exe, /opt/backup/*`, true},
	{"account", alert.LabelDetailAccount, normalizeAccount, strings.EqualFold, `corp\backup, web1\root`, false},
}

func (c *Conditions) listValues() [len(fields)]*string {
	return [...]*string{&c.URL, &c.Parameter, &c.Program, &c.Parent, &c.Account}
}

// IsZero reports whether there is no condition.
func (c Conditions) IsZero() bool { return c == Conditions{} }

// Normalize returns the conditions in the form in which they are compared.
func (c Conditions) Normalize() (Conditions, error) {
	for i, value := range c.listValues() {
		if *value == "" {
			continue
		}
		normal := fields[i].normalizeCondition(strings.TrimSpace(*value))
		if normal == "" {
			return Conditions{}, fmt.Errorf("an exception cannot have the %s “%.100s”: write it like %s",
				fields[i].name, *value, fields[i].example)
		}
		*value = normal
	}
	return c, nil
}

func (f *field) normalizeCondition(text string) string {
	if !f.isPath {
		return f.normalize(text)
	}
	text = strings.Trim(text, `"`) // Windows copies a path with its quotes
	if !strings.HasSuffix(text, "/*") && !strings.HasSuffix(text, `\*`) {
		return f.normalize(text)
	}
	const anyName = "x"
	folder := strings.TrimSuffix(f.normalize(strings.TrimSuffix(text, "*")+anyName), anyName)
	// A whole site or drive narrows nothing.
	if strings.Trim(folder, `/\`) == "" || strings.HasSuffix(folder, `:\`) {
		return ""
	}
	return folder + "*"
}

// Matches reports whether details meet the conditions, which must be normalized.
func (c Conditions) Matches(d Details) bool {
	values := d.listValues()
	for i, condition := range c.listValues() {
		if *condition != "" && (*values[i] == "" || !fields[i].matches(*condition, *values[i])) {
			return false
		}
	}
	return true
}

// MayMatch reports whether details meet the conditions, apart from those for which they have no value.
func (c Conditions) MayMatch(d Details) bool {
	conditions := c.listValues()
	for i, value := range d.listValues() {
		if *value == "" {
			*conditions[i] = ""
		}
	}
	return c.Matches(d)
}

func matchesPath(condition, path string) bool {
	if folder, isFolder := strings.CutSuffix(condition, "*"); isFolder {
		return strings.HasPrefix(path, folder)
	}
	return path == condition
}

func containsParameters(condition, attacked string) bool {
	excepted := strings.Split(condition, ",")
	for name := range strings.SplitSeq(attacked, ",") {
		if !slices.Contains(excepted, name) {
			return false
		}
	}
	return true
}

// String returns the conditions in the form of a URL's query, such as url=/bi/query&parameter=sql.
func (c Conditions) String() string {
	var pairs []string
	for i, value := range c.listValues() {
		if *value != "" {
			escaped := strings.ReplaceAll(*value, "%", "%25")
			pairs = append(pairs, fields[i].name+"="+strings.ReplaceAll(escaped, "&", "%26"))
		}
	}
	return strings.Join(pairs, "&")
}

// JoinDetector returns the name of a detector with conditions behind it, as in web?url=/bi/query. Orders and policies hold
// conditions in this form, because releases up to 0.5.0 then store, extend and pass them on unchanged, and match no
// alert. Those releases would drop a new field of an order, and refuse a policy that has one.
func JoinDetector(detector string, c Conditions) string {
	if c.IsZero() {
		return detector
	}
	return detector + "?" + c.String()
}

// SplitDetector is the inverse of [JoinDetector]. It returns normalized conditions.
func SplitDetector(text string) (detector string, c Conditions, err error) {
	detector, query, hasConditions := strings.Cut(text, "?")
	if !hasConditions {
		return detector, c, nil
	}
	values := c.listValues()
	for pair := range strings.SplitSeq(query, "&") {
		name, escaped, _ := strings.Cut(pair, "=")
		value, err := url.PathUnescape(escaped)
		i := slices.IndexFunc(fields[:], func(f field) bool { return f.name == name })
		if err != nil || value == "" || i < 0 || *values[i] != "" {
			return "", Conditions{}, fmt.Errorf("%.100q is no condition: give url, parameter, program, parent or account one value", pair)
		}
		*values[i] = value
	}
	c, err = c.Normalize()
	return detector, c, err
}
