package cloudsign

import (
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Key is an access key. Token is set only for temporary keys.
type Key struct{ ID, Secret, Token string }

// Alibaba signs a request for Alibaba Cloud. The request must have X-Acs-Action and X-Acs-Version. A nonce is generated
// unless the request has one.
func Alibaba(r *http.Request, body []byte, key Key, now time.Time) {
	const scheme = "ACS3-HMAC-SHA256"
	r.Header.Set("X-Acs-Date", now.UTC().Format(time.RFC3339))
	r.Header.Set("X-Acs-Content-Sha256", digest(body))
	r.Header.Set("X-Acs-Signature-Nonce", cmp.Or(r.Header.Get("X-Acs-Signature-Nonce"), rand.Text()))
	if key.Token != "" {
		r.Header.Set("X-Acs-Security-Token", key.Token)
	}
	names, sum := canonical(r, escapedPath(r.URL), sortedQuery(r.URL), body, "x-acs-")
	r.Header.Set("Authorization", fmt.Sprintf("%s Credential=%s,SignedHeaders=%s,Signature=%x", scheme, key.ID, names,
		mac([]byte(key.Secret), scheme, sum)))
}

// Huawei signs a request for Huawei Cloud.
func Huawei(r *http.Request, body []byte, key Key, now time.Time) {
	const scheme = "SDK-HMAC-SHA256"
	date := now.UTC().Format("20060102T150405Z")
	r.Header.Set("X-Sdk-Date", date)
	if key.Token != "" {
		r.Header.Set("X-Security-Token", key.Token)
	}
	names, sum := canonical(r, strings.TrimSuffix(escapedPath(r.URL), "/")+"/", sortedQuery(r.URL), body, "x-")
	r.Header.Set("Authorization", fmt.Sprintf("%s Access=%s, SignedHeaders=%s, Signature=%x", scheme, key.ID, names,
		mac([]byte(key.Secret), scheme, date, sum)))
}

// Tencent signs a request for a Tencent Cloud service such as "cvm". The request must have Content-Type, X-TC-Action,
// X-TC-Version and X-TC-Region.
func Tencent(r *http.Request, body []byte, key Key, service string, now time.Time) {
	const scheme = "TC3-HMAC-SHA256"
	seconds := strconv.FormatInt(now.Unix(), 10)
	r.Header.Set("X-TC-Timestamp", seconds)
	if key.Token != "" {
		r.Header.Set("X-TC-Token", key.Token)
	}
	parts := []string{now.UTC().Format(time.DateOnly), service, "tc3_request"}
	derived := []byte("TC3" + key.Secret)
	for _, part := range parts {
		derived = mac(derived, part)
	}
	scope := strings.Join(parts, "/")
	names, sum := canonical(r, "/", r.URL.RawQuery, body, "")
	r.Header.Set("Authorization", fmt.Sprintf("%s Credential=%s/%s, SignedHeaders=%s, Signature=%x", scheme, key.ID,
		scope, names, mac(derived, scheme, seconds, scope, sum)))
}

// canonical returns the names of the signed headers, and the digest of the canonical request. The signed headers are
// Host, Content-Type and, if prefix is not empty, those that begin with it.
func canonical(r *http.Request, path, query string, body []byte, prefix string) (names, sum string) {
	covered := map[string]string{"host": cmp.Or(r.Host, r.URL.Host)}
	for name, values := range r.Header {
		name = strings.ToLower(name)
		if name == "content-type" || prefix != "" && strings.HasPrefix(name, prefix) {
			covered[name] = strings.TrimSpace(strings.Join(values, ","))
		}
	}
	sorted := slices.Sorted(maps.Keys(covered))
	text := fmt.Appendf(nil, "%s\n%s\n%s\n", r.Method, path, query)
	for _, name := range sorted {
		text = fmt.Appendf(text, "%s:%s\n", name, covered[name])
	}
	names = strings.Join(sorted, ";")
	return names, digest(fmt.Appendf(text, "\n%s\n%s", names, digest(body)))
}

func escapedPath(u *url.URL) string {
	return strings.NewReplacer("%2F", "/", "+", "%20").Replace(url.QueryEscape(cmp.Or(u.Path, "/")))
}

func sortedQuery(u *url.URL) string {
	query := u.Query()
	for _, values := range query {
		slices.Sort(values)
	}
	return strings.ReplaceAll(query.Encode(), "+", "%20")
}

func digest(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

func mac(key []byte, lines ...string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(strings.Join(lines, "\n")))
	return h.Sum(nil)
}
