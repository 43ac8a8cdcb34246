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

// System describes one business system.
type System struct {
	Name, Title string
	Logs        []Selector // a line that fits one of them is the system's
	Servers     []netip.AddrPort
	Terms       // of who has no role, and of a role unless it has its own
	Roles       []*Role
	Resources   []*Resource // the first that fits counts

	fields        [slotCount]field // that the description names
	roleByAccount map[string]*Role // by account
}

// Selector chooses the lines in which every condition holds.
type Selector []Condition

// Condition holds where a field has one of the values.
type Condition struct {
	Field  string
	Values []string
}

// Terms say when, from where and how much.
type Terms struct {
	Hours       Hours
	WorkingDays bool           // and no others
	Networks    []netip.Prefix // none: anywhere
	Limits      Limits
	Off         []Check
}

// Limits are the amounts at which one account raises an alert.
type Limits struct {
	Peers     int64 // times the views of its peers, in an hour; up to twice that for who has always been busier
	Views     int64 // fewer in an hour are never too many
	Repeats   int64 // of one resource in a minute
	Calls     int64 // in a minute
	Addresses int64 // in ten minutes
	Exported  int64 // rows in an hour
	Megabytes int64 // exported in an hour
	Changed   int64 // rows in a statement, or by a person in an hour
	Read      int64 // rows in one answer
}

// Role is people who do the same work, or a program.
type Role struct {
	Name    string
	Program bool
	Terms

	patterns []string // of accounts
}

// Resource is pages, actions or tables under one name.
type Resource struct {
	Name      string
	Does      Verb // "": as the request says
	Sensitive bool
	Roles     []string // that may use it; none: all

	pages           []pagePattern
	actions, tables []string
}

// NewSystem returns a system of which nothing is described yet.
func NewSystem() *System {
	return &System{
		Terms: Terms{
			Hours:  Hours{6 * 60, 23 * 60},
			Limits: Limits{Peers: 8, Views: 30, Repeats: 120, Calls: 600, Addresses: 5, Exported: 1000, Megabytes: 20, Changed: 1000, Read: 10_000},
		},
		roleByAccount: map[string]*Role{},
	}
}

// Serves tells whether one of the system's servers has the address.
func (s *System) Serves(a netip.Addr) bool {
	return slices.ContainsFunc(s.Servers, func(server netip.AddrPort) bool { return server.Addr() == a })
}

// roleOf goes by the description first, and then by what the log says. It is nil for a role that is not described.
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

// Beijing is the zone of hours and days.
func Beijing(t time.Time) time.Time { return t.In(chinatime.Zone()) }

// Hours are a part of each day, in minutes. They may run over midnight; the zero value is always.
type Hours struct{ From, To int }

func (h Hours) contains(t time.Time) bool {
	hour, minute, _ := Beijing(t).Clock()
	if minute += hour * 60; h.From < h.To {
		return minute >= h.From && minute < h.To
	}
	return minute >= h.From || minute < h.To
}

// String writes them as a description does.
func (h Hours) String() string {
	if h.From == h.To {
		return "always"
	}
	return fmt.Sprintf("%02d:%02d-%02d:%02d", h.From/60, h.From%60, h.To/60, h.To%60)
}

// pagePattern is a pattern of requests: "POST /citizens/*/notes?op=save".
type pagePattern struct {
	method, path, parameter string
	recursive               bool // the path ended in /**
}

func (p pagePattern) matchGlob(method, target, query string) bool {
	if p.method != "" && p.method != method || p.parameter != "" && !strings.Contains("&"+query+"&", "&"+p.parameter+"&") {
		return false
	}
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
