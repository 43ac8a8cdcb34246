package business

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/analyze/document/usertext"
	"fengsui/capture/yamltext"
	"fengsui/capture/yamltext/form"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
)

const (
	// SystemsMax is the maximum number of systems that a node watches.
	SystemsMax = 200
	// FileMax is the maximum size of a description file, in bytes.
	FileMax = 1 << 20
	// ListMax is the maximum length of each list in a description.
	ListMax = 5000
	// patternsMax limits the total number of patterns, roles, logs and servers of a system, because each observed user
	// operation is compared with them one by one.
	patternsMax = 500
)

var systemName = lazyregexp.New(`^[a-z0-9][a-z0-9_-]{0,47}$`)

// Read parses descriptions of business systems, one per YAML document. A description says which logs and servers belong
// to an application, and who may use its resources. An error names file, line and column.
func Read(file string, text []byte) (list []*System, err error) {
	if len(text) > FileMax || !utf8.Valid(text) {
		return nil, fmt.Errorf("%s:1:1: descriptions are UTF-8, at most 1 MiB a file", file)
	}
	parsed, parseErr := yamltext.Parse(usertext.PlainText(text))
	for i := 0; parseErr == nil && i < len(parsed.Docs); i++ {
		if body := parsed.Docs[i].Body; body != nil {
			r := reader{Reader: &form.Reader{ListMax: ListMax}, s: NewSystem()}
			r.system(body)
			r.Need(Named(list, r.s.Name) == nil, body, "%q is there twice", r.s.Name)
			r.Need(len(list) < SystemsMax, body, "there are more than %d systems", SystemsMax)
			list = append(list, r.s)
			parseErr = r.Err
		}
	}
	if parseErr != nil {
		return nil, fmt.Errorf("%s:%d:%d: %s", file, parseErr.Line, parseErr.Column, parseErr.Reason)
	}
	return list, nil
}

// Named returns the system with the given name, or nil.
func Named(list []*System, name string) *System {
	if i := slices.IndexFunc(list, func(s *System) bool { return s.Name == name }); i >= 0 {
		return list[i]
	}
	return nil
}

// reader builds one System from a YAML document. The embedded form.Reader keeps the first error in Err. Its method Need
// records an error at a node unless a condition holds. Members calls the function for each known key of a mapping, and
// its trailing arguments are the required keys. Pairs iterates over a mapping with arbitrary keys.
type reader struct {
	*form.Reader
	s            *System
	patternCount int
}

func (r *reader) system(doc form.Node) {
	s := r.s
	// These are read last, because roles inherit the system's terms of use, and resources refer to roles.
	var roles, resources form.Node
	r.Members(doc, r.withTerms(&s.Terms, form.Keys{
		"system": func(n form.Node) {
			s.Name = r.Text(n)
			r.Need(systemName.MatchString(s.Name), n,
				"a system's name is up to 48 of a-z, 0-9, - and _; what people call it is its title")
		},
		"title":     func(n form.Node) { s.Title = r.Text(n) },
		"logs":      func(n form.Node) { s.Logs = form.List(r.Reader, n, r.selector) },
		"servers":   func(n form.Node) { s.Servers = form.List(r.Reader, n, r.server) },
		"fields":    r.fields,
		"roles":     func(n form.Node) { roles = n },
		"resources": func(n form.Node) { resources = n },
	}), "system")
	if roles != nil {
		r.Pairs(roles, r.role)
	}
	if resources != nil {
		r.Pairs(resources, r.resource)
	}
	s.Title = cmp.Or(s.Title, s.Name)
	r.Need(len(s.Logs)+len(s.Servers) > 0, doc,
		"without logs or servers this would match everything: say which are the system's")
	r.Need(r.patternCount+len(s.Logs)+len(s.Servers)+len(s.Roles) <= patternsMax, doc,
		"more than %d patterns, roles, logs and servers: join some with *", patternsMax)
}

func (r *reader) parseCheckName(n form.Node) Check { return form.OneOf(r.Reader, n, Checks()...) }

// broadFields describe the kind of a log line, and do not identify its system.
var broadFields = []string{
	"event.kind", "event.category", "event.outcome", "event.type",
	"http.request.method", "http.version", "log.level", "fengsui.site", "fengsui.node",
}

// selector reads the field values that identify the system's log lines. At least one field must not be in broadFields.
func (r *reader) selector(n form.Node) (s Selector) {
	hasSpecificField := false
	r.Pairs(n, func(field string, values form.Node) {
		c := Condition{field, form.List(r.Reader, values, r.Text)}
		r.Need(!strings.Contains(field+strings.Join(c.Values, ""), "*"), values,
			"* would match the lines of other systems: write whole values")
		s = append(s, c)
		if !slices.Contains(broadFields, field) {
			hasSpecificField = true
		}
	})
	r.Need(hasSpecificField, n,
		"this matches the lines of every system: add a field that tells whose they are, such as fengsui.collector or host.name")
	return s
}

func (r *reader) server(n form.Node) netip.AddrPort {
	a, err := netip.ParseAddrPort(r.Text(n))
	r.Need(err == nil && a.Port() != 0 && !a.Addr().IsUnspecified(), n,
		"one address with its port is wanted, such as 10.0.0.5:443")
	return netip.AddrPortFrom(a.Addr().Unmap(), a.Port())
}

// fields reads the mapping that names the log field for each attribute of a user operation.
func (r *reader) fields(n form.Node) {
	keys := form.Keys{}
	for i, key := range FieldKeys() {
		keys[key] = func(n form.Node) { r.s.fields[i] = fieldOf(r.Text(n)) }
	}
	r.Members(n, keys)
}

// withTerms adds to keys the YAML keys that fill t, the terms of use of a system or a role. The terms are the permitted
// hours, days and networks, the volume limits, and the checks that are turned off.
func (r *reader) withTerms(t *Terms, keys form.Keys) form.Keys {
	l := &t.Limits
	readLimit := func(field *int64, upperBound int) func(form.Node) {
		// A limit must be between 2 and upperBound.
		return func(n form.Node) { *field = int64(r.Number(n, 2, upperBound)) }
	}
	maps.Copy(keys, form.Keys{
		"hours":    func(n form.Node) { t.Hours = r.hours(n) },
		"days":     func(n form.Node) { t.WorkingDays = form.OneOf(r.Reader, n, "working", "all") == "working" },
		"networks": func(n form.Node) { t.Networks = form.List(r.Reader, n, r.network) },
		"off":      func(n form.Node) { t.Off = slices.Concat(t.Off, form.List(r.Reader, n, r.parseCheckName)) },
		"limits": func(n form.Node) {
			r.Members(n, form.Keys{
				// A view is an operation that reads data. An account raises an alert when its hourly views reach
				// "peers" times the usual number among its peers, and also reach "views".
				"peers": readLimit(&l.Peers, 1000),
				"views": readLimit(&l.Views, AmountMax),
				// "repeats" counts the uses of one resource in a minute, and "calls" all calls in a minute.
				"repeats": readLimit(&l.Repeats, AmountMax),
				"calls":   readLimit(&l.Calls, AmountMax),
				// "addresses" counts distinct client addresses in ten minutes. Only lruCapacity are remembered.
				"addresses": readLimit(&l.Addresses, lruCapacity),
				// "exported" (rows) and "megabytes" count exports in an hour.
				"exported":  readLimit(&l.Exported, AmountMax),
				"megabytes": readLimit(&l.Megabytes, AmountMax),
				// "changed" counts the rows changed by one statement, or by a person in an hour. "read" counts the rows
				// in one response.
				"changed": readLimit(&l.Changed, AmountMax),
				"read":    readLimit(&l.Read, AmountMax),
			})
		},
	})
	return keys
}

// hours reads a daily time range, which may span midnight. The zero Hours means always.
func (r *reader) hours(n form.Node) Hours {
	text := r.Text(n)
	if text == "always" {
		return Hours{}
	}
	minuteOfDay := func(clock string) int {
		// time.Parse rejects 24:00, so write midnight as 00:00.
		t, err := time.Parse("15:04", strings.Replace(strings.TrimSpace(clock), "24:00", "00:00", 1))
		r.Need(err == nil, n, "hours are written 07:30-19:00, or always")
		return t.Hour()*60 + t.Minute()
	}
	from, to, _ := strings.Cut(text, "-")
	return Hours{minuteOfDay(from), minuteOfDay(to)}
}

func (r *reader) network(n form.Node) netip.Prefix {
	p := netrange.Parse(r.Text(n))
	r.Need(p.IsValid(), n, "an address or a network is wanted, such as 10.1.0.0/16")
	r.Need(p.Bits() != 0, n, "%s matches every address: for a public system leave networks out", p)
	return p.Masked()
}

// role reads one role and adds it to the system. A role is a group of accounts with its own terms of use.
func (r *reader) role(name string, definition form.Node) {
	role := &Role{Name: strings.ToLower(name), Terms: r.s.Terms}
	// addAccount assigns an account, or a pattern of accounts, to the role. It returns the text only because form.List
	// requires a result.
	addAccount := func(n form.Node) string {
		text := strings.ToLower(r.Text(n))
		if strings.Contains(text, "*") {
			role.patterns = append(role.patterns, r.pattern(n))
			return text
		}
		earlier := r.s.roleByAccount[text]
		if r.Need(earlier == nil || earlier == role, n, "this account has another role already") {
			r.s.roleByAccount[text] = role
		}
		return text
	}
	r.Members(definition, r.withTerms(&role.Terms, form.Keys{
		"accounts": func(n form.Node) { form.List(r.Reader, n, addAccount) },
		// "program" says that the role's accounts are used by software, not by people.
		"program": func(n form.Node) { role.Program = r.Bool(n) },
	}))
	r.s.Roles = append(r.s.Roles, role)
}

// resource reads one resource, a named set of pages, actions or tables, and adds it to the system.
func (r *reader) resource(name string, definition form.Node) {
	res := &Resource{Name: name}
	readRoleName := func(n form.Node) string {
		text := strings.ToLower(r.Text(n))
		// The account is empty, so roleOf looks the role up by its name.
		r.Need(r.s.roleOf("", text) != nil, n, "%q is not among the roles", text)
		return text
	}
	r.Members(definition, form.Keys{
		"path":   func(n form.Node) { res.pages = form.List(r.Reader, n, r.page) },
		"action": func(n form.Node) { res.actions = form.List(r.Reader, n, r.pattern) },
		"table":  func(n form.Node) { res.tables = form.List(r.Reader, n, r.pattern) },
		// "does" is the kind of operation that using the resource performs. Nothing is for requests that are not worth
		// counting, such as images and polling.
		"does": func(n form.Node) {
			res.Does = form.OneOf(r.Reader, n, View, Change, Export, Login, Logout, Nothing)
		},
		"sensitive": func(n form.Node) { res.Sensitive = r.Bool(n) },
		"roles":     func(n form.Node) { res.Roles = form.List(r.Reader, n, readRoleName) },
	})
	r.Need(len(res.pages)+len(res.actions)+len(res.tables) > 0, definition,
		"a resource has a path, an action or a table")
	// A resource that is restricted to certain roles is always sensitive.
	res.Sensitive = res.Sensitive || len(res.Roles) > 0
	r.s.Resources = append(r.s.Resources, res)
}

// pattern reads a glob pattern, and counts it towards patternsMax.
func (r *reader) pattern(n form.Node) string {
	text := strings.ToLower(r.Text(n))
	// Match is called only to check the pattern's syntax.
	_, err := path.Match(text, "")
	r.Need(err == nil, n, "%q is no pattern: write \\[ for a bracket", text)
	r.Need(text == "/" || strings.Trim(text, "*?/") != "", n, "%q matches everything: name what is meant", text)
	r.patternCount++
	return text
}

// page reads a URL pattern of the form [METHOD ]/path[?parameter]. A path that ends in /** also covers all paths below
// it.
func (r *reader) page(n form.Node) (p pagePattern) {
	p.path = r.pattern(n)
	if method, rest, ok := strings.Cut(p.path, " /"); ok {
		p.method = strings.ToUpper(method)
		p.path = "/" + rest
	}
	r.Need(strings.HasPrefix(p.path, "/"), n, "a path is written /citizens/*, /admin/** or POST /do?op=export")
	p.path, p.parameter, _ = strings.Cut(p.path, "?")
	p.path, p.recursive = strings.CutSuffix(path.Clean(p.path), "/**")
	return p
}
