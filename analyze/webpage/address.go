package webpage

import (
	"net/url"
	"strings"
)

// Resolve resolves address against base as browsers do. Browsers accept many URLs that package url rejects, and an
// attacker could use those to hide a link. User information and the fragment are removed.
func Resolve(base *url.URL, address string) (*url.URL, error) {
	address = removeRunes(strings.TrimFunc(address, func(r rune) bool { return r <= ' ' }), func(r rune) bool {
		return r < ' ' || r == 0x7f
	})
	address, _, _ = strings.Cut(address, "#")
	path, _, _ := strings.Cut(address, "?")
	query := address[len(path):]
	scheme := base.Scheme
	origin := ""
	path = strings.ReplaceAll(path, `\`, "/")
	if name, rest, ok := strings.Cut(path, ":"); ok &&
		(strings.EqualFold(name, "http") || strings.EqualFold(name, "https")) {
		scheme = strings.ToLower(name)
		path = rest
	}
	// In these cases the address names a host, after any number of slashes.
	if scheme != base.Scheme || strings.HasPrefix(path, "//") {
		path = strings.TrimLeft(path, "/")
		host, _, _ := strings.Cut(path, "/")
		path = path[len(host):]
		host = host[strings.LastIndex(host, "@")+1:]
		if plain, err := url.PathUnescape(host); err == nil {
			host = plain
		}
		origin = scheme + "://" + host
	}
	// A path with an invalid escape is taken literally.
	if _, err := url.PathUnescape(path); err != nil {
		path = strings.ReplaceAll(path, "%", "%25")
	}
	return base.Parse(origin + path + query)
}
