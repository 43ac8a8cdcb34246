package scenario

import (
	"cmp"
	"math"
	"net/netip"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/analyze/dnswatch"
	"fengsui/analyze/ml/baseline"
	"fengsui/analyze/scenario/internal/beacon"
	"fengsui/analyze/webattack"
	"fengsui/capture/event"
	"fengsui/capture/mailsign"
)

// Directions of an event, relative to the site's own networks.
const (
	inbound  = "inbound"
	outbound = "outbound"
	internal = "internal"
)

// eventView is an event with the context that the steps of a scenario need to evaluate it.
type eventView struct {
	*event.Event
	at      time.Time
	arrived time.Time // when a log arrived; zero for other events
	newest  time.Time // time of the newest event with the same key, such as the same address or account
	redated bool      // the event is stored under its arrival time, but at is the earlier time written in the log
	site    *Site
	model   *dnswatch.Model // recognizes generated domain names
	census  *beacon.Census  // records which hosts use each server and client fingerprint
	answers *beacon.Answers // records which addresses DNS has given
	call    beacon.Call     // the event as a contact with a server; set while a step that detects beaconing observes it

	// Many steps need the direction, so it is worked out once for each event.
	cachedDirection string
	hasDirection    bool
	// The same holds for the signs of a mail, the domain and the addresses in a DNS answer.
	cachedSigns      mailsign.Signs
	hasSigns         bool
	cachedDomainText string
	hasDomainText    bool
	cachedResolved   []netip.Addr
	hasResolved      bool
	// The last name is kept, because a DNS answer usually follows its query and splitting a name is slow.
	lastNameText string
	lastName     dnswatch.Name

	checker *webattack.EventChecker // made when a step first needs it

	keyBuffer, valueBuffer []byte // reused for each event, to avoid allocations
}

// field is a named attribute of events. read returns "" if an event lacks it.
type field struct {
	name string
	read func(*eventView) string

	stored   event.Name // the event's field, if isStored is set
	isStored bool       // the field is not derived
}

func (f field) String() string { return f.name }

// value returns the field's value in lower case, since most login systems treat Admin and admin as one account. A value
// longer than textMax is shortened for storage by cutting out its middle.
func (f field) value(s *eventView) string {
	text := f.read(s)
	if len(text) > textMax {
		text = text[:textMax/2] + text[len(text)-textMax/2:]
	}
	return strings.ToLower(text)
}

// appendValue appends the same text as value returns. It allocates nothing for an address, a number or short ASCII text.
func (f field) appendValue(dst []byte, view *eventView) []byte {
	if !f.isStored {
		return append(dst, f.value(view)...)
	}
	start := len(dst)
	dst = view.AppendText(dst, f.stored)
	if len(dst)-start > textMax {
		return append(dst[:start], f.value(view)...)
	}
	for i := start; i < len(dst); i++ {
		switch c := dst[i]; {
		case c >= utf8.RuneSelf:
			return append(dst[:start], f.value(view)...)
		case c >= 'A' && c <= 'Z':
			dst[i] = c - 'A' + 'a'
		}
	}
	return dst
}

// derivedFields are the fields that are computed from an event instead of being stored in it:
//
// "hour" is the hour of the day in Beijing. "place" is the source's location. "target" is the destination address, or
// else the host or the sender of the log. "domain" is the registered domain. "file" is the last element of a file or
// URL path. "resolved" is the network of the first address in a DNS answer. "server" is the registered domain that
// the client contacted, or else the destination address. "route" is the URL's path without the numbers of items.
// "client" is the source's address, or else its workstation. "mail" is a digest that identifies a mail.
var derivedFields = map[string]func(*eventView) string{
	"hour":   func(s *eventView) string { return strconv.Itoa(baseline.Hour(s.at)) },
	"place":  (*eventView).place,
	"client": func(s *eventView) string { return cmp.Or(s.firstText(event.SourceIP, event.SourceDomain), "-") },
	"target": func(s *eventView) string {
		return cmp.Or(s.Text(event.DestinationIP), s.host(), s.Text(event.Sender), "-")
	},
	"domain": func(s *eventView) string { return s.domainName().Domain() },
	"server": (*eventView).calledServer,
	"route":  (*eventView).route,
	"mail":   (*eventView).mailDigest,
	"file": func(s *eventView) string {
		path := s.firstText(event.FileName, event.FilePath, event.URLPath)
		// Copy the name, so that it does not keep the whole path in memory.
		return strings.Clone(path[strings.LastIndexAny(path, `/\`)+1:])
	},
	"resolved": func(s *eventView) string {
		if all := s.resolved(); len(all) > 0 {
			return dnswatch.Network(all[0]).String()
		}
		return ""
	},
}

// fieldOf returns the event field or derived field with the given name. Its read is nil if the name is unknown.
func fieldOf(text string) field {
	if name, ok := event.Lookup(text); ok {
		read := func(s *eventView) string { return s.Text(name) }
		return field{name: text, read: read, stored: name, isStored: true}
	}
	return field{name: text, read: derivedFields[text]}
}

func (v *eventView) firstText(names ...event.Name) string {
	for _, name := range names {
		if v.Find(name) != nil {
			return v.Text(name)
		}
	}
	return ""
}

func (v *eventView) host() string {
	return v.firstText(event.WinlogComputerName, event.HostName, event.HostHostname)
}

func (v *eventView) domainText() string {
	if !v.hasDomainText {
		v.cachedDomainText = v.firstText(event.DNSQuestionName, event.URLDomain, event.TLSClientServerName, event.DestinationDomain)
		v.hasDomainText = true
	}
	return v.cachedDomainText
}

func (v *eventView) domainName() dnswatch.Name {
	text := v.domainText()
	if text != v.lastNameText {
		v.lastNameText = text
		v.lastName = dnswatch.Split(text)
	}
	return v.lastName
}

func (v *eventView) address(name event.Name) netip.Addr {
	if f := v.Find(name); f != nil {
		return v.Address(f).Unmap()
	}
	return netip.Addr{}
}

func (v *eventView) endpoint(address, port event.Name) netip.AddrPort {
	return netip.AddrPortFrom(v.address(address), uint16(min(v.number(port), math.MaxUint16)))
}

// number returns the value of a numeric field, or 0.
func (v *eventView) number(name event.Name) uint64 {
	if f := v.Find(name); f != nil && (f.Type() == event.TypeUint || f.Type() == event.TypeInt) {
		return f.Number()
	}
	return 0
}

// raw returns a field's text without copying it, or nil.
func (v *eventView) raw(name event.Name) []byte {
	if f := v.Find(name); f != nil {
		return v.Raw(f)
	}
	return nil
}

// resolved lists the addresses in a DNS answer. The list is read-only.
func (v *eventView) resolved() []netip.Addr {
	if !v.hasResolved {
		v.cachedResolved = v.parseResolved()
		v.hasResolved = true
	}
	return v.cachedResolved
}

func (v *eventView) parseResolved() (all []netip.Addr) {
	for text := range strings.SplitSeq(v.firstText(event.DNSResolvedIP, event.DNSAnswersData), ",") {
		if a, err := netip.ParseAddr(text); err == nil {
			all = append(all, a.Unmap())
		}
	}
	return all
}

// place returns the source's location: "inside", a region, or its network if no geolocation is known.
func (v *eventView) place() string {
	a := v.address(event.SourceIP)
	if !a.IsValid() {
		return ""
	}
	if !v.outside(a) {
		return "inside"
	}
	country := v.Text(event.SourceGeoCountryName)
	region := v.Text(event.SourceGeoRegionName)
	if v.site.Places != nil {
		if p, ok := v.site.Places.Find(a); ok {
			country = p.Country
			region = p.Region
		}
	}
	return cmp.Or(strings.TrimSpace(country+" "+region), dnswatch.Network(a).String())
}

func (v *eventView) outside(a netip.Addr) bool { return a.IsGlobalUnicast() && !v.site.Inside(a) }

// direction returns inbound, outbound or internal, or "" if both endpoints are outside the site. A missing endpoint
// counts as inside, because a server's log omits the server.
func (v *eventView) direction() string {
	if !v.hasDirection {
		v.cachedDirection = v.findDirection()
		v.hasDirection = true
	}
	return v.cachedDirection
}

func (v *eventView) findDirection() string {
	sourceOutside := v.outside(v.address(event.SourceIP))
	destinationOutside := v.outside(v.address(event.DestinationIP))
	switch {
	case sourceOutside && destinationOutside:
		return ""
	case sourceOutside:
		return inbound
	case destinationOutside:
		return outbound
	}
	return internal
}
