package threat

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/pattern"
)

const (
	destinationPath     = "network-traffic:dst_ref.value"
	destinationTypePath = "network-traffic:dst_ref.type"
	destinationPortPath = "network-traffic:dst_port"
)

// Comparison returns the observable as a comparison, for use between the brackets of a STIX pattern. A comparison tests
// a path, which names a property of an object, such as "ipv4-addr:value".
func (o Observable) Comparison() string {
	i := slices.IndexFunc(kinds, func(k kind) bool { return k.name == o.Kind })
	path := kinds[i].path
	// Only the kinds with a host and a port have no single path.
	if path == "" {
		host, port, _ := net.SplitHostPort(o.Value)
		return fmt.Sprintf("%s = %s AND %s = %s", destinationPath, pattern.Quote(host), destinationPortPath, port)
	}
	// The kinds table has only the IPv4 path for addresses. An address with a colon needs the IPv6 path.
	if strings.Contains(o.Value, ":") {
		path = strings.Replace(path, "ipv4", "ipv6", 1)
	}
	return path + " = " + pattern.Quote(o.Value)
}

// AnyOf returns a pattern that matches any of the observables.
func AnyOf(all ...Observable) string {
	terms := make([]string, len(all))
	for i, x := range all {
		terms[i] = "[" + x.Comparison() + "]"
	}
	return strings.Join(terms, " OR ")
}

// Observables returns the values, such as addresses or digests, of which any one is enough to match the indicator's
// STIX pattern. exact reports whether these values express the whole pattern.
//
// A value is left out if the pattern requires it together with another value, in a certain order, or a certain number
// of times. On its own, such a value would raise alerts that the author did not intend.
func (o Object) Observables() (all []Observable, exact bool) {
	if o.Type() != "indicator" || o.Text("pattern_type") != "stix" {
		return nil, false
	}
	e, err := pattern.Parse(o.Text("pattern"))
	if err != nil {
		return nil, false
	}
	return Alternatives(e)
}

// Alternatives is like Object.Observables, for a pattern or a part of one.
func Alternatives(e pattern.Expr) (all []Observable, exact bool) {
	switch e := e.(type) {
	case pattern.Observation:
		return Alternatives(e.Of)
	case pattern.Comparison:
		return observablesOfComparison(e)
	case pattern.Join:
		if e.Op != "OR" {
			return observablesOfConjunction(e.Terms)
		}
		exact = true
		for _, term := range e.Terms {
			some, termExact := Alternatives(term)
			all = append(all, some...)
			exact = exact && termExact
		}
	}
	return all, exact
}

// endpointPaths maps the paths that name one side of a connection or of an email to the kinds of observable that they
// can hold. An observable matches on either side, so it matches more than a comparison on such a path does.
var endpointPaths = map[string][]string{
	destinationPath: {IP, Domain}, "network-traffic:src_ref.value": {IP}, "email-message:from_ref.value": {"email"},
	"hostname:value": {Domain}, "x-opencti-hostname:value": {Domain}, // OpenCTI's type for the name of a machine
}

// observablesOfComparison returns the values that a comparison tests for. The result is not exact if the path is one of
// endpointPaths, or if a value does not parse.
func observablesOfComparison(c pattern.Comparison) (all []Observable, exact bool) {
	listsValues := c.Op == "=" || c.Op == "IN" || c.Op == "ISSUBSET"
	if c.Negated || !listsValues {
		return nil, false
	}
	kindNames := endpointPaths[c.Path]
	// The kinds table lists addresses of both families under the IPv4 path.
	path := strings.Replace(c.Path, "ipv6", "ipv4", 1)
	i := slices.IndexFunc(kinds, func(k kind) bool { return k.path != "" && document.NameMatches(path, k.path) })
	if i >= 0 {
		kindNames = []string{kinds[i].name}
		exact = true
	}
	for _, v := range c.Values {
		for _, name := range kindNames {
			if x, ok := ParseObservable(name, v.Text); ok {
				all = append(all, x)
				break
			}
		}
	}
	allValuesParsed := len(all) == len(c.Values) && len(all) > 0
	return all, exact && allValuesParsed
}

// observablesOfConjunction returns the observables of terms that must all hold. Only two forms of conjunction yield
// any. The first describes a file, whose digest identifies it regardless of the other terms. The second describes one
// endpoint of a connection by its host, and optionally its type and port.
func observablesOfConjunction(terms []pattern.Expr) (all []Observable, exact bool) {
	var digests, hosts []Observable
	var ports []string
	extraConditions := 0 // terms other than the endpoint's host, type and port
	isDestination := false
	for _, term := range flatten(terms) {
		c, _ := term.(pattern.Comparison) // c is the zero value if the term is not a comparison
		isEquality := c.Op == "=" && !c.Negated
		isEndpointType := c.Path == destinationTypePath || c.Path == "network-traffic:src_ref.type"
		switch {
		case isAboutFile(term):
			some, _ := Alternatives(term)
			digests = append(digests, some...)
			extraConditions++
		case isEquality && endpointPaths[c.Path] != nil && hosts == nil: // a second host counts as an extra condition
			hosts, _ = observablesOfComparison(c)
			if hosts == nil {
				extraConditions++
			}
			isDestination = c.Path == destinationPath
		case isEquality && c.Path == destinationPortPath:
			ports = append(ports, c.Values[0].Text)
		case isEquality && isEndpointType:
			continue // the type is ignored, and does not count as an extra condition
		default:
			extraConditions++
		}
	}
	switch {
	// The host cannot be used if the pattern has extra conditions, because it would match without them. A file's
	// digests can still be used.
	case extraConditions > 0 || hosts == nil:
		return digests, false
	// A host alone is not exact, because the observable matches on either side of a connection.
	case ports == nil:
		return hosts, false
	}
	// A destination with one port is exactly an observable of the kind IPPort or DomainPort. The name of that kind is
	// the host's kind followed by ":port", and ParseObservable accepts its value as "host|port".
	x, ok := ParseObservable(hosts[0].Kind+":port", hosts[0].Value+"|"+ports[0])
	if ok && isDestination && len(ports) == 1 {
		return []Observable{x}, true
	}
	return nil, false
}

// flatten replaces nested ANDs by their terms.
func flatten(terms []pattern.Expr) (all []pattern.Expr) {
	for _, term := range terms {
		if j, ok := term.(pattern.Join); ok && j.Op == "AND" {
			all = append(all, flatten(j.Terms)...)
		} else {
			all = append(all, term)
		}
	}
	return all
}

// isAboutFile reports whether every comparison in e tests a property of a file.
func isAboutFile(e pattern.Expr) bool {
	if j, ok := e.(pattern.Join); ok {
		return !slices.ContainsFunc(j.Terms, func(term pattern.Expr) bool { return !isAboutFile(term) })
	}
	c, _ := e.(pattern.Comparison)
	return strings.HasPrefix(c.Path, "file:")
}
