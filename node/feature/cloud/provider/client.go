package provider

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"fengsui/internal/chinatime"
	"fengsui/node/infra/cloudsign"
	"fengsui/node/infra/egress"
)

const (
	pageSize         = 50 // the largest page size that every provider API accepts
	itemsMax         = 10_000
	responseBytesMax = 8 << 20
	textMax          = 128
)

// ErrTooMany is returned, with the first items, for a list that exceeds the limit.
var ErrTooMany = fmt.Errorf("there are more than %d, and the rest is left out", itemsMax)

// client calls the API of one cloud account in one region. pace spaces its calls out.
type client struct {
	Access
	http *http.Client
	pace *pacer
}

// tencentAPI is the range of Tencent's API hosts as seen from a machine inside that cloud.
var tencentAPI = netip.MustParsePrefix("169.254.0.0/24")

func newHTTP(provider string, roots *x509.CertPool) *http.Client {
	// guard decides which addresses the client may connect to. egress.Service refuses link-local addresses, so
	// Tencent's API range needs an exception.
	guard := func(a netip.Addr) error {
		// package egress still refuses the metadata service in this range
		if provider == "tencent" && tencentAPI.Contains(a) {
			return nil
		}
		return egress.Service(a)
	}
	return egress.NewClient(egress.Options{
		Guard:   guard,
		TLS:     &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
		Proxy:   http.ProxyFromEnvironment,
		Timeout: 30 * time.Second,
	})
}

func (c *client) key() cloudsign.Key { return cloudsign.Key{ID: c.KeyID, Secret: c.Secret} }

// withRegion returns a client for another region of the same account.
func (c *client) withRegion(region string) *client {
	other := *c
	other.Region = region
	return &other
}

// baseURL returns the URL of a service. It fills the service and the region into the configured endpoint or, if there
// is none, into the provider's public URL template.
func (c *client) baseURL(service, publicTemplate string) string {
	return strings.NewReplacer("{service}", service,
		"{region}", c.Region).Replace(strings.TrimSuffix(cmp.Or(c.Endpoint, publicTemplate), "/"))
}

// pager fetches a page by its number, counted from 0, or by the token from the previous page. An empty next ends the
// list.
type pager func(number int, token string) (items []value, next string, err error)

// nextTokenIfFull is for APIs that number their pages instead of using tokens. It returns a dummy token if the page is
// full, so that the next page is fetched, and "" otherwise.
func nextTokenIfFull(items []value) string {
	if len(items) < pageSize {
		return ""
	}
	return "more"
}

// collect fetches all pages and converts each item. On an error it also returns the items converted so far.
func collect[T any](fetchPage pager, convert func(value) T) (all []T, err error) {
	token := ""
	for number := range itemsMax / pageSize {
		var items []value
		items, token, err = fetchPage(number, token)
		if err != nil {
			return all, err
		}
		for _, item := range items {
			if len(all) == itemsMax {
				return all, ErrTooMany
			}
			all = append(all, convert(item))
		}
		if token == "" {
			return all, nil
		}
	}
	return all, ErrTooMany
}

// value is part of a JSON response. Missing members read as zero values.
type value struct{ v any }

func (v value) members() map[string]any {
	m, _ := v.v.(map[string]any)
	return m
}

// at returns the value at a dot-separated path.
func (v value) at(path string) value {
	for name := range strings.FieldsFuncSeq(path, func(r rune) bool { return r == '.' }) {
		v = value{v.members()[name]}
	}
	return v
}

// list returns the items at paths. A single value counts as a list of one. A slash descends into a list: "a/b" selects
// member b of every item of the list a.
func (v value) list(paths ...string) (items []value) {
	for _, path := range paths {
		if outer, inner, nested := strings.Cut(path, "/"); nested {
			for _, item := range v.list(outer) {
				items = append(items, item.list(inner)...)
			}
			continue
		}
		switch member := v.at(path).v.(type) {
		case nil:
			// A missing member adds no items.
		case []any:
			for _, item := range member {
				items = append(items, value{item})
			}
		default:
			items = append(items, value{member})
		}
	}
	return items
}

// raw returns the string, number or boolean at path as unmodified text. The empty path selects v itself.
func (v value) raw(path string) string {
	switch member := v.at(path).v.(type) {
	case string, json.Number, bool:
		return fmt.Sprint(member)
	}
	return ""
}

// equalsAny reports whether the value at path equals one of texts, ignoring case.
func (v value) equalsAny(path string, texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return strings.EqualFold(v.raw(path), text) })
}

// embeddedJSON parses the JSON in the string at path, such as the details of an audited call.
func (v value) embeddedJSON(path string) value {
	inner := v.at(path)
	in := json.NewDecoder(strings.NewReader(inner.raw("")))
	in.UseNumber()
	_ = in.Decode(&inner.v) // on an error, such as for a value that is not a string of JSON, inner stays unchanged
	return inner
}

// text returns the first non-empty value at paths, truncated and sanitized for display.
func (v value) text(paths ...string) string {
	for _, path := range paths {
		if s := v.raw(path); s != "" {
			truncated := strings.ToValidUTF8(s[:min(len(s), textMax)], "")
			// Replace each inner run of control characters with a space.
			return strings.Join(strings.FieldsFunc(truncated, unicode.IsControl), " ")
		}
	}
	return ""
}

// addr returns the first valid address at path, or the zero address.
func (v value) addr(path string) netip.Addr { return cmp.Or(v.addrs(path)...) }

func (v value) addrs(paths ...string) (list []netip.Addr) {
	const limit = 16
	for _, item := range v.list(paths...) {
		a, err := netip.ParseAddr(item.raw(""))
		valid := err == nil && a.Zone() == ""
		if valid && len(list) < limit && !slices.Contains(list, a.Unmap()) {
			list = append(list, a.Unmap())
		}
	}
	return list
}

func (v value) prefixes(paths ...string) (list []netip.Prefix) {
	const limit = 16
	for _, item := range v.list(paths...) {
		p, err := netip.ParsePrefix(item.raw(""))
		if err == nil && len(list) < limit && !slices.Contains(list, p.Masked()) {
			list = append(list, p.Masked())
		}
	}
	return list
}

// time parses the first non-empty value at paths. It accepts seconds or milliseconds since 1970, RFC 3339, or a date
// and time without a zone, which is taken as China Standard Time.
func (v value) time(paths ...string) time.Time {
	text := v.text(paths...)
	// A number this large is in milliseconds.
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && n > 1e11 {
		return time.UnixMilli(n).UTC()
	} else if err == nil {
		return time.Unix(n, 0).UTC()
	}
	if t, err := time.ParseInLocation(time.DateTime, text, chinatime.Zone()); err == nil {
		return t.UTC()
	}
	t, _ := time.Parse(time.RFC3339, text) // an invalid value gives the zero time
	return t.UTC()
}

func formatChinaTime(t time.Time) string { return t.In(chinatime.Zone()).Format(time.DateTime) }
