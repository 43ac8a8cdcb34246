package business

import (
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"fengsui/internal/chinatime"
)

// System describes one business system, an application whose use is audited. It is read from a description, a YAML file
// that an operator writes. An actor is a person or a program that uses the system.
type System struct {
	Name, Title string
	Logs        []Selector // a log line that matches any of these selectors belongs to the system
	Servers     []netip.AddrPort
	Terms       // defaults, for actors without a role and for roles that do not override them
	Roles       []*Role
	Resources   []*Resource // the first match wins

	// for each attribute of an operation (account, path, ...): the log field that the description names
	fields        [slotCount]field
	roleByAccount map[string]*Role
}

// Selector matches the log lines for which every condition holds.
type Selector []Condition

// Condition holds where a field has one of the values.
type Condition struct {
	Field  string
	Values []string
}

// Terms define permitted use: the hours, the networks and the volume limits.
type Terms struct {
	Hours       Hours
	WorkingDays bool           // use is permitted on working days only
	Networks    []netip.Prefix // empty: any address
	Limits      Limits
	// Off lists the checks that are disabled.
	Off []Check
}

// Limits are the amounts at which one account raises an alert.
//
// Peers and Views belong to the peer comparison. A view is an operation that reads data. The comparison sets a person's
// views in an hour against the usual number among that person's peers. The threshold is raised by a factor of up to 2
// for a person who is usually busier than the peers.
type Limits struct {
	Peers     int64 // alert at this multiple of the peers' usual hourly views
	Views     int64 // fewer views than this in an hour never raise the peer alert
	Repeats   int64 // uses of one resource in a minute
	Calls     int64 // calls in a minute
	Addresses int64 // distinct client addresses in ten minutes
	Exported  int64 // rows exported in an hour
	Megabytes int64 // megabytes exported in an hour
	Changed   int64 // rows changed by one statement, or by a person in an hour
	Read      int64 // rows in one response
}

// Role is a group of people who do the same work, or a program.
type Role struct {
	Name    string
	Program bool
	Terms

	patterns []string // glob patterns of account names
}

// Resource is a named set of pages, actions or tables.
type Resource struct {
	Name      string
	Does      Verb // the kind of operation; "": inferred from the request
	Sensitive bool
	Roles     []string // roles that may use it; empty: all

	pages           []pagePattern
	actions, tables []string
}

// NewSystem returns an empty description with the default terms.
func NewSystem() *System {
	return &System{
		Terms: Terms{
			Hours: Hours{From: 6 * 60, To: 23 * 60},
			Limits: Limits{
				Peers:     8,
				Views:     30,
				Repeats:   120,
				Calls:     600,
				Addresses: 5,
				Exported:  1000,
				Megabytes: 20,
				Changed:   1000,
				Read:      10_000,
			},
		},
		roleByAccount: map[string]*Role{},
	}
}

// Serves reports whether one of the system's servers has the address.
func (s *System) Serves(a netip.Addr) bool {
	return slices.ContainsFunc(s.Servers, func(server netip.AddrPort) bool { return server.Addr() == a })
}

// roleOf returns the role that the description assigns to account, or else the role named in the log. It returns nil
// for a role that is not described.
func (s *System) roleOf(account, loggedRole string) *Role {
	if r := s.roleByAccount[account]; r != nil {
		return r
	}
	var named *Role
	for _, r := range s.Roles {
		if matchAnyGlob(r.patterns, account) {
			return r
		}
		if r.Name == loggedRole {
			named = r
		}
	}
	return named
}

// Beijing returns t in Beijing time, in which all hours and days are counted.
func Beijing(t time.Time) time.Time { return t.In(chinatime.Zone()) }

// Hours is a daily time range, in minutes after midnight. It may span midnight; the zero value means always.
type Hours struct{ From, To int }

func (h Hours) contains(t time.Time) bool {
	hour, minute, _ := Beijing(t).Clock()
	minute += hour * 60
	if h.From < h.To {
		return minute >= h.From && minute < h.To
	}
	return minute >= h.From || minute < h.To
}

// String formats the range in the syntax of a description.
func (h Hours) String() string {
	if h.From == h.To {
		return "always"
	}
	return fmt.Sprintf("%02d:%02d-%02d:%02d", h.From/60, h.From%60, h.To/60, h.To%60)
}

// pagePattern matches requests, as in "POST /citizens/*/notes?op=save". path is a glob, and parameter is a name=value
// pair that the query must contain. An empty method or parameter matches any request.
type pagePattern struct {
	method, path, parameter string
	recursive               bool // the path ended in /**
}

func (p pagePattern) matches(method, target, query string) bool {
	if p.method != "" && p.method != method {
		return false
	}
	if p.parameter != "" && !strings.Contains("&"+query+"&", "&"+p.parameter+"&") {
		return false
	}
	// For /**, cut the target to the depth of the pattern.
	if p.recursive {
		for range strings.Count(target, "/") - strings.Count(p.path, "/") {
			target = target[:strings.LastIndexByte(target, '/')]
		}
	}
	return matchGlob(p.path, target)
}

func matchGlob(pattern, text string) bool {
	ok, _ := path.Match(pattern, text) // patterns were checked when they were read
	return ok
}

func matchAnyGlob(patterns []string, text string) bool {
	return text != "" && slices.ContainsFunc(patterns, func(p string) bool { return matchGlob(p, text) })
}
