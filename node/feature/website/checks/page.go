package checks

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"

	"fengsui/analyze/personal"
	"fengsui/analyze/webpage"
	"fengsui/node/feature/website/browser"
	"fengsui/node/feature/website/fetch"
	"fengsui/node/infra/textextract"
)

// Checker runs checks on the website of its Client.
type Checker struct {
	Client  fetch.Client
	Lexicon webpage.Lexicon       // the phrases and script patterns that indicate a compromise
	Listed  func(url string) bool // whether threat intelligence lists the URL
	Browser string                // path of the browser; "" if there is none
	Parsers *Parsers              // limits how many pages are parsed at once
}

// View is the result of one check. Its Signs are the indications of a problem that were found. Each sign has a kind and
// a weight: Sure is conclusive, and Odd is only suspicious.
type View struct {
	Signs      []webpage.Sign
	Page       *webpage.Page    // never nil
	Outline    *webpage.Outline // features for comparing versions; nil unless a complete page was received
	Source     string           // the page's HTML
	Screenshot []byte           // set only by Render
	Trace      []browser.Step   // the requests that the page made; set only by Render
}

// Leaks reports whether the page leaks personal data, and so must not be copied.
func (v View) Leaks() bool {
	return slices.ContainsFunc(v.Signs, func(s webpage.Sign) bool { return s.Kind == webpage.Leak })
}

// Get requests the website's front page as an ordinary browser would.
func (c Checker) Get(ctx context.Context) *fetch.Answer {
	return c.Client.Get(ctx, c.Client.Website, nil)
}

// Read evaluates a response, even a failed one: an error page can be defaced, and a redirect can lead nowhere. The view
// is empty if ctx ends while it waits for a parser.
func (c Checker) Read(ctx context.Context, a *fetch.Answer) View {
	v := View{Page: &webpage.Page{URL: a.URL}}
	if !c.Parsers.acquire(ctx) {
		return v
	}
	defer c.Parsers.release()
	if browser.IsProgram(a) { // the response is an executable instead of a page
		v.Signs = append(v.Signs, webpage.DownloadSign(a.URL))
	} else if !errors.Is(a.Err, fetch.ErrTooLarge) {
		v.parseHTML(webpage.Decode(a.Body, a.Header.Get("Content-Type")), webpage.Parse)
	}
	// Add the final URL to the page's references as a redirect, so that findSigns checks it too.
	v.Page.Refs = append(v.Page.Refs, webpage.Ref{Use: webpage.Redirect, URL: a.URL})
	v.Signs = append(v.Signs, c.findSigns(v.Page)...)
	if a.OK() {
		v.Outline = v.Page.Outline()
	}
	return v
}

// findSigns returns the signs that the lexicon finds in a page. It adds a sign for each redirect, and each reference to
// another host, whose URL is listed by threat intelligence.
func (c Checker) findSigns(p *webpage.Page) []webpage.Sign {
	signs := c.Lexicon.Signs(c.Client.Website, p)
	for _, r := range p.Refs {
		isRedirectOrExternal := r.Use == webpage.Redirect || r.URL.Host != p.URL.Host
		if isRedirectOrExternal && c.Listed(r.URL.String()) {
			signs = append(signs, webpage.NewSign(webpage.Trojan, webpage.Sure,
				"threat intelligence lists the address", "地址命中威胁情报", r.URL.Scheme+"://"+r.URL.Host))
		}
	}
	return signs
}

// parseHTML checks source for personal data, and parses it into v.Page. A page that cannot be parsed counts as defaced.
func (v *View) parseHTML(source string, parseHTML func(*url.URL, string) (*webpage.Page, error)) {
	v.Source = source
	v.Signs = append(v.Signs, findLeak(v.Page.URL, textextract.Plain([]byte(source)))...)
	page, err := parseHTML(v.Page.URL, source)
	if err != nil {
		v.Signs = append(v.Signs, webpage.NewSign(webpage.Defaced, webpage.Sure,
			"the page is built so that it cannot be read", "页面结构异常，无法解析", err.Error()))
		return
	}
	v.Page = page
}

// findLeak returns a sign if text holds serious personal data, such as an identity number or many phone numbers.
func findLeak(u *url.URL, text []byte) []webpage.Sign {
	found := personal.Count(personal.Find(text))
	if !found.Serious() {
		return nil
	}
	return []webpage.Sign{leakSign(u, found.String())}
}

// leakSign reports that the page at u shows personal data without masking. counts summarizes the data that was found.
func leakSign(u *url.URL, counts string) webpage.Sign {
	return webpage.NewSign(webpage.Leak, webpage.Sure, "numbers of people lie open",
		"个人信息未脱敏", u.RequestURI()+" ("+counts+")")
}

// Render opens the page in the browser. On error, the view covers the page's behaviour up to the error.
func (c Checker) Render(ctx context.Context) (View, error) {
	v := View{Page: &webpage.Page{URL: c.Client.Website}}
	if c.Browser == "" {
		return v, errors.New("this node has no browser: install chromium")
	}
	rendered, err := browser.Open(ctx, c.Browser, c.Client)
	v.parseHTML(rendered.HTML, webpage.ParseRendered)
	v.Screenshot = rendered.Screenshot
	v.Trace = rendered.Trace
	// Include the scripts that the page loaded, and the texts of the dialogs that it opened.
	v.Page.Code = append(v.Page.Code, rendered.Code...)
	v.Page.Lines = append(v.Page.Lines, rendered.Dialogs...)
	lastStatus := 0 // HTTP status of the last navigation that received a response
	// Turn the requests that the page made into signs, or into references that are checked below.
	for _, step := range rendered.Trace {
		target, resolveErr := webpage.Resolve(c.Client.Website, step.URL)
		if resolveErr != nil {
			continue
		}
		switch {
		case step.Executable:
			v.Signs = append(v.Signs, webpage.DownloadSign(target))
		case step.Type == browser.Navigation:
			v.Page.Refs = append(v.Page.Refs, webpage.Ref{Use: webpage.Redirect, URL: target})
			lastStatus = cmp.Or(step.Status, lastStatus)
		case step.RefusedNonPublic && (step.Type != "image" || target.RawQuery != ""):
			// The browser blocked a request to an internal address. An image without a query string is not reported,
			// because editors often paste images from their internal network.
			v.Signs = append(v.Signs, webpage.NewSign(webpage.Trojan, webpage.Odd,
				"the page reaches for the visitor's inner network", "页面试图访问内网", target.Host))
		case !step.FromFrame && slices.Contains([]string{"script", "xhr", "fetch", "ping", browser.Socket}, step.Type):
			// The page itself, not an embedded frame, loaded a script or made the kind of request that scripts make.
			v.Page.Refs = append(v.Page.Refs, webpage.Ref{Use: webpage.Script, URL: target})
		}
	}
	v.Signs = append(v.Signs, c.findSigns(v.Page)...)
	if err == nil && lastStatus/100 == 2 {
		v.Outline = v.Page.Outline()
		// GridOf reduces the screenshot to a coarse grid of brightness values.
		v.Outline.Picture = webpage.GridOf(v.Screenshot)
	}
	return v, err
}
