package vulnscan

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"fengsui/analyze/vuln"
	"fengsui/analyze/webpage"
	"fengsui/internal/lazyregexp"
	"fengsui/node/feature/website/fetch"
)

// Vulnerability is a finding of a scan.
type Vulnerability struct {
	ID       string `json:"id"`
	Path     string `json:"path,omitempty"`
	Severity string `json:"severity" enum:"low,medium,high,critical"`
	Title    string `json:"title"`
	TitleZH  string `json:"title_zh"`
}

// Grade returns the parsed severity, or vuln.Unrated if Severity is invalid.
func (v Vulnerability) Grade() vuln.Severity {
	return map[string]vuln.Severity{
		"low":      vuln.Low,
		"medium":   vuln.Medium,
		"high":     vuln.High,
		"critical": vuln.Critical,
	}[v.Severity]
}

// Exposure is a vulnerability that is present if a path returns matching content.
type Exposure struct {
	Vulnerability `json:",inline"`
	Pattern       string `json:"says"` // regular expression that the response body must match
}

// Check rejects an exposure that is incomplete, whose Path is not a plain path, or whose pattern matches any page.
func (e Exposure) Check() error {
	complete := e.ID != "" && e.Title != "" && e.TitleZH != "" && e.Grade() != vuln.Unrated
	plainPath := strings.HasPrefix(e.Path, "/") && !strings.Contains(e.Path, "?")
	if !complete || !plainPath {
		return fmt.Errorf("the exposure %q needs id, title, title_zh, a severity from low to critical, and a path without a query",
			e.ID)
	}
	// A pattern that matches an ordinary error page would report every website.
	matchesAnyPage, err := regexp.MatchString(e.Pattern, "<html><body>Not found</body></html>")
	if matchesAnyPage {
		return fmt.Errorf("the exposure %q: %q matches any page", e.ID, e.Pattern)
	}
	return err
}

//go:embed exposures.yaml
var builtinExposures string

// Result is the result of one scan.
type Result struct {
	At time.Time `json:"at"`
	// Permit is the reference of the authorisation under which the scan ran. The caller of Run sets it.
	Permit          string          `json:"permit" doc:"the authorisation under which it ran"`
	Requests        int             `json:"requests"`
	Vulnerabilities []Vulnerability `json:"weaknesses,omitempty"`
	Error           string          `json:"error,omitempty" doc:"why it broke off"`
}

// scan is the state of a running scan. Once abortErr is set, no further requests are sent.
type scan struct {
	Result
	client   fetch.Client
	pause    time.Duration
	abortErr error
}

// Run scans the client's website, with a pause before each request. extra lists exposures to test in addition to the
// built-in ones. Run aborts if the server fails to answer or signals overload. It returns the result, and the same
// findings in the form that vulnerability management imports.
func Run(ctx context.Context, client fetch.Client, extra []Exposure, pause time.Duration) (Result, vuln.Survey) {
	sc := scan{Result: Result{At: time.Now(), Requests: 1}, client: client, pause: pause}
	var exposures []Exposure
	// This request for the home page is the one that Requests already counts.
	home := client.Get(ctx, client.Website, nil)
	sc.abortErr = cmp.Or(home.Err, yaml.Unmarshal([]byte(builtinExposures), &exposures))
	// The authorisation covers only the website's own host, so stop if the home page redirects to another.
	if sc.abortErr == nil && home.URL.Hostname() != client.Website.Hostname() {
		sc.abortErr = fmt.Errorf("the website leads to %.100s, for which the authorisation was not asked",
			home.URL.Host)
	}
	if sc.abortErr != nil {
		return Result{At: sc.At, Requests: 1, Error: webpage.Clip(sc.abortErr.Error())}, vuln.Survey{}
	}
	sc.checkProtections(ctx, home)
	for _, e := range append(exposures, extra...) {
		response := sc.request(ctx, fetch.Request{
			URL: home.URL.ResolveReference(&url.URL{Path: e.Path}),
			// Request only the first 16 KiB of the file.
			Header: http.Header{"Range": {"bytes=0-16383"}},
		})
		// The error is ignored, because Exposure.Check has validated the pattern.
		if matched, _ := regexp.Match(e.Pattern, response.Body); matched && response.Status/100 == 2 {
			sc.Vulnerabilities = append(sc.Vulnerabilities, e.Vulnerability)
		}
	}
	sc.checkParameters(ctx, home)
	if sc.abortErr != nil {
		sc.Error = webpage.Clip(sc.abortErr.Error())
	}
	// Put the most severe findings first.
	slices.SortStableFunc(sc.Vulnerabilities, func(a, b Vulnerability) int {
		return int(b.Grade() - a.Grade())
	})
	return sc.Result, sc.survey(home)
}

// request sends one request after the pause. Once the scan has been aborted, it sends nothing and returns an empty
// answer.
func (sc *scan) request(ctx context.Context, r fetch.Request) *fetch.Answer {
	if sc.abortErr != nil {
		return &fetch.Answer{}
	}
	select {
	case <-ctx.Done():
	case <-time.After(sc.pause):
	}
	sc.Requests++
	response := sc.client.Do(ctx, r)
	// A connection that is only reset does not abort the scan, because that is how a firewall blocks a request.
	overloaded := response.Status == http.StatusTooManyRequests || response.Status == http.StatusServiceUnavailable
	connected := response.Address.IsValid()
	if overloaded || !connected || errors.Is(response.Err, fetch.ErrTimeout) {
		sc.abortErr = cmp.Or(response.Err, fmt.Errorf("the server answers with status %d", response.Status))
	}
	return response
}

func (sc *scan) addIf(found bool, v Vulnerability) {
	if found {
		sc.Vulnerabilities = append(sc.Vulnerabilities, v)
	}
}

// checkProtections checks TLS, security headers, session cookies and CORS. The Vulnerability literals list the ID, the
// path, the severity, and the English and Chinese titles.
func (sc *scan) checkProtections(ctx context.Context, home *fetch.Answer) {
	secure := home.URL.Scheme == "https"
	header := home.Header
	sc.addIf(!secure, Vulnerability{"plain-http", "", "medium", "Pages travel without encryption", "未启用 HTTPS"})
	sc.addIf(secure && header.Get("Strict-Transport-Security") == "", Vulnerability{
		"hsts", "", "low", "Browsers are not told to insist on HTTPS", "未设置 HSTS",
	})
	acceptsOldTLS := false
	if secure {
		answer := sc.request(ctx, fetch.Request{URL: home.URL, MaxTLS: tls.VersionTLS11})
		// Any HTTP status shows that the handshake with TLS 1.1 or older has succeeded.
		acceptsOldTLS = answer.Status != 0
	}
	sc.addIf(acceptsOldTLS,
		Vulnerability{"old-tls", "", "medium", "TLS 1.0 or 1.1 is accepted", "仍支持 TLS 1.0 或 1.1"})
	restrictsFraming := header.Get("X-Frame-Options") != "" ||
		strings.Contains(header.Get("Content-Security-Policy"), "frame-ancestors")
	sc.addIf(!restrictsFraming,
		Vulnerability{"framing", "", "low", "Anybody may frame the page", "未防护点击劫持"})
	isUnprotectedSessionCookie := func(line string) bool {
		cookie, err := http.ParseSetCookie(line)
		if err != nil || !strings.Contains(strings.ToLower(cookie.Name), "sess") {
			return false
		}
		lacksSecure := secure && !cookie.Secure
		return !cookie.HttpOnly || lacksSecure
	}
	sc.addIf(slices.ContainsFunc(header.Values("Set-Cookie"), isUnprotectedSessionCookie), Vulnerability{
		"cookie",
		"",
		"low",
		"The session's cookie lacks HttpOnly or Secure",
		"会话 Cookie 缺少 HttpOnly 或 Secure",
	})
	// Check whether the server grants an unrelated origin access with credentials.
	const foreignOrigin = "https://fengsui.invalid"
	header = sc.request(ctx, fetch.Request{URL: home.URL, Header: http.Header{"Origin": {foreignOrigin}}}).Header
	sc.addIf(header.Get("Access-Control-Allow-Origin") == foreignOrigin &&
		header.Get("Access-Control-Allow-Credentials") == "true",
		Vulnerability{"cors", "", "high", "Any other site may read in a visitor's name", "跨域配置允许任意来源携带凭据"})
}

var databaseError = lazyregexp.New(`error in your SQL syntax|SQLSTATE\[|ORA-\d{5}|nclosed quotation mark|` +
	`unterminated quoted string|SQLException|unrecognized token`)

// checkParameters appends a quote and a harmless tag to the query parameters in the page's own links, and looks for
// reflected HTML and database errors.
func (sc *scan) checkParameters(ctx context.Context, home *fetch.Answer) {
	const maxParameters, tag = 10, "<fengsui>"
	page, err := webpage.Parse(home.URL, webpage.Decode(home.Body, home.Header.Get("Content-Type")))
	if err != nil {
		sc.abortErr = err
		return
	}
	tried := map[string]bool{}
	for _, ref := range page.Refs {
		if ref.Use != webpage.Link || ref.URL.Host != home.URL.Host || webpage.MayHaveSideEffects(ref.URL) {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(ref.URL.Query())) {
			location := webpage.Clip(ref.URL.Path + "?" + name)
			if tried[location] || len(tried) == maxParameters {
				continue
			}
			probeURL, query := *ref.URL, ref.URL.Query()
			query.Set(name, query.Get(name)+"'"+tag)
			probeURL.RawQuery = query.Encode()
			tried[location] = true
			response := sc.request(ctx, fetch.Request{URL: &probeURL})
			sc.addIf(bytes.Contains(response.Body, []byte(tag)) &&
				strings.Contains(response.Header.Get("Content-Type"), "html"),
				Vulnerability{"xss", location, "high", "A parameter is echoed as HTML", "参数未经转义即输出（跨站脚本）"})
			sc.addIf(databaseError.Match(response.Body) && !databaseError.Match(home.Body), Vulnerability{
				"sql", location, "high", "A quote reaches the database", "参数可引发数据库报错（SQL 注入）",
			})
		}
	}
}

var (
	generatorPattern      = lazyregexp.New(`name="generator" content="[^"]{1,80}`)
	productVersionPattern = lazyregexp.New(`([A-Za-z][\w-]{1,30})[/ ](\d{1,4}(?:\.\d{1,4}){1,3}[a-z]?)`)
)

// survey converts the result for vulnerability management, with the software versions that the home page discloses.
func (sc *scan) survey(home *fetch.Answer) vuln.Survey {
	host := vuln.Host{Address: home.Address.Addr().String()}
	port := home.Address.Port()
	if home.URL.Hostname() != host.Address {
		host.Name = home.URL.Hostname()
	}
	s := vuln.Survey{Source: "websites", Scope: sc.client.Website.String(), At: sc.At}
	if sc.abortErr == nil {
		// Covered lists the hosts that were scanned completely. Their earlier findings count as fixed unless they are
		// repeated, so an aborted scan must leave it empty.
		s.Covered = []vuln.Host{host}
	}
	for _, v := range sc.Vulnerabilities {
		s.Findings = append(s.Findings, vuln.Finding{
			Tool:     s.Source,
			Check:    v.ID,
			Title:    v.Title,
			TitleZH:  v.TitleZH,
			Severity: v.Grade(),
			Status:   vuln.Open,
			Host:     host,
			Website:  strings.ToLower(host.Name),
			Port:     port,
			Protocol: "tcp",
			Service:  home.URL.Scheme,
			Path:     v.Path,
			URLs:     []string{home.URL.Scheme + "://" + home.URL.Host + v.Path},
			Seen:     sc.At,
		})
	}
	banners := fmt.Sprintf("%s;%s;%s", home.Header.Get("Server"), home.Header.Get("X-Powered-By"),
		generatorPattern.Find(home.Body))
	const maxProducts = 8
	for _, m := range productVersionPattern.FindAllStringSubmatch(banners, maxProducts) {
		s.Products = append(s.Products, vuln.Product{
			Host:     host,
			Website:  strings.ToLower(host.Name),
			Port:     port,
			Protocol: "tcp",
			Name:     m[1],
			Version:  m[2],
		})
	}
	return s
}
