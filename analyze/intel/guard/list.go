package guard

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/pattern"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
)

// list is one warning list: values that are known to be harmless, and so must not be used as indicators.
type list struct {
	name            string
	matchSubdomains bool // a name also matches its subdomains
	values          map[string]bool
	networks        networks
	substrings      []string
	expressions     []*regexp.Regexp
}

// Limits of one list. They are needed because substrings and expressions are tried one by one on every value.
// instructionsMax bounds the size of one compiled expression.
const (
	substringsMax      = 10_000
	expressionsMax     = 1000
	expressionBytesMax = 256
	instructionsMax    = 1000
)

// Read adds a warning list: MISP's JSON, or a text with one value per line. A list that is only partly usable is
// rejected, because it would protect less than its user expects.
func (g *Guard) Read(name string, r io.Reader) error {
	file, err := document.Read(r, document.UntrustedLimits())
	if err != nil {
		return err
	}
	kind := cmp.Or(file.Root.Text("type"), "string")
	entries := file.Root.Texts("list")
	// A plain text file has no root fields, so its entries come from its lines, without # comments.
	if file.Syntax == document.Lines {
		kind = "hostname"
		for line := range strings.Lines(string(file.Text)) {
			line, _, _ = strings.Cut(line, "#")
			entries = append(entries, strings.Fields(line)...)
		}
	} else if !file.Root.Has("list") {
		return errors.New(`not a warning list: it has no "list"`)
	}
	l := &list{
		name:            cmp.Or(file.Root.Text("name"), name),
		matchSubdomains: kind == "hostname",
		values:          map[string]bool{},
	}
	for _, entry := range entries {
		switch kind {
		case "string", "hostname", "cidr":
			l.add(entry)
		case "substring":
			l.substrings = append(l.substrings, strings.ToLower(entry))
		case "regex":
			if err := l.addExpression(entry); err != nil {
				return err
			}
		default:
			return fmt.Errorf("the type %q is not string, hostname, cidr, substring or regex", kind)
		}
		if len(l.substrings) > substringsMax || len(l.expressions) > expressionsMax {
			return fmt.Errorf("%w: more than %d substrings or %d expressions", document.ErrTooLarge, substringsMax,
				expressionsMax)
		}
	}
	l.networks = l.networks.sorted()
	g.lists = append(g.lists, l)
	return nil
}

// Join adds the warning lists of another guard.
func (g *Guard) Join(other *Guard) { g.lists = append(g.lists, other.lists...) }

func (l *list) add(entry string) {
	if p, ok := parseNetwork(entry); ok {
		l.networks = append(l.networks, p)
		return
	}
	value, _ := threat.NormalDomain(strings.TrimSuffix(entry, "/")) // a value that is not a domain is still lower-cased
	l.values[value] = true
	// An entry with a leading dot, such as ".example.com", turns on subdomain matching for the whole list.
	l.matchSubdomains = l.matchSubdomains || strings.HasPrefix(entry, ".")
}

// phpDelimitedPattern matches a regular expression with PHP-style delimiters, such as /abc/i, and captures the
// expression itself.
var phpDelimitedPattern = lazyregexp.New(`^/(.*)/[a-z]*$`)

func (l *list) addExpression(entry string) error {
	if len(entry) > expressionBytesMax {
		return fmt.Errorf("%w: an expression has more than %d bytes", document.ErrTooLarge, expressionBytesMax)
	}
	e, err := pattern.Regexp("(?i)"+phpDelimitedPattern.ReplaceAllString(entry, "$1"), instructionsMax)
	if err != nil {
		return fmt.Errorf("the entry %q: %w", entry, err)
	}
	l.expressions = append(l.expressions, e)
	return nil
}

// hasName reports whether the list has name or one of its parent domains, up to but excluding stop.
func (l *list) hasName(name, stop string) bool {
	for ; name != "" && name != stop; name = parentDomain(name) {
		if l.values[name] {
			return true
		}
	}
	return false
}

func (l *list) has(observable threat.Observable) bool {
	value := strings.ToLower(strings.TrimSuffix(observable.Value, "/"))
	if l.values[value] ||
		slices.ContainsFunc(l.substrings, func(part string) bool { return strings.Contains(value, part) }) ||
		slices.ContainsFunc(l.expressions, func(e *regexp.Regexp) bool { return e.MatchString(observable.Value) }) {
		return true
	}
	// A listed host does not cover a URL with a path, because one file on a popular host may be malware.
	if observable.Kind == threat.URL {
		if u, err := url.Parse(observable.Value); err == nil && u.RequestURI() != "/" {
			return false
		}
	}
	host := observable.Host()
	if p, ok := parseNetwork(host); ok {
		return l.networks.overlaps(p)
	}
	if host == "" {
		return false
	}
	if l.values[host] {
		return true
	}
	// Try the parent domains, but stop at the public suffix: listing duckdns.org does not cover its customers.
	return l.matchSubdomains && l.hasName(host, publicSuffix(host))
}
