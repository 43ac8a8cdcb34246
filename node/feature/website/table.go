package website

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/document/uservalue"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/node/feature/website/fetch"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/listfile"
)

var (
	// yamlKey recognizes a policy in YAML or JSON by a top-level key, or by a list item that begins with id or url.
	yamlKey = lazyregexp.New(
		`(?m)^[\s"{]*(?:websites|lexicon|exposures)"? *[:：]|^ *- +\{? *"?(?:id|url)"? *:`)
	hostPattern    = lazyregexp.New(`^(?:[\pL\d-]+\.)+\pL[\pL\d-]+$`)
	invalidIDChars = lazyregexp.New(`[^\w.-]+`)
)

// Format returns the import format that reads websites from tables and from lists of URLs.
//
// Among the columns, "unit" is the responsible organisation, and "from" lists the sites that probe the website. "every"
// is the interval between checks, and "expect" is a text that the page must show. "addresses" lists the networks that
// the name may resolve to, and "trusted" the other domains that belong with the website. "inside" marks a website in an
// internal network.
func Format() listfile.Format {
	return listfile.Format{
		RowsMax: entriesMax, Template: []string{"id", "url", "name", "unit", "from", "every", "expect"},
		Fields: []table.Field{
			{Name: "id", ZH: "网站标识码", Example: "4401060001", Aliases: []string{"标识码", "政府网站标识码", "网站标识", "site id"}},
			{
				Name:     "url",
				ZH:       "网址",
				Required: true,
				Example:  "https://www.example.gov.cn/",
				Aliases: []string{
					"网站地址", "网站网址", "首页网址", "首页地址", "网站首页", "网站URL", "URL地址",
					"访问地址", "监测地址", "系统地址", "链接", "网站链接", "website", "homepage",
				},
			},
			{Name: "domain", ZH: "域名", Aliases: []string{"网站域名", "主域名", "host"}},
			{Name: "name", ZH: "网站名称", Example: "区政府门户", Aliases: []string{"名称", "网站名", "站点名称", "系统名称"}},
			{Name: "unit", ZH: "主办单位", Aliases: []string{"单位", "单位名称", "责任单位", "所属单位", "网站主办单位"}},
			{Name: "from", ZH: "探测站点", Aliases: []string{"probe sites"}},
			{Name: "every", ZH: "监测间隔", Example: "5m", Aliases: []string{"间隔", "监测频率", "interval"}},
			{Name: "expect", ZH: "应有文字", Aliases: []string{"页面应含文字"}},
			{Name: "addresses", ZH: "解析地址", Aliases: []string{"解析IP"}},
			{Name: "resolvers", ZH: "DNS服务器"},
			{Name: "trusted", ZH: "可信域名"},
			{Name: "inside", ZH: "内网", Aliases: []string{"是否内网"}},
			{Name: "paused", ZH: "暂停", Aliases: []string{"是否暂停", "暂停监测"}},
		},
		// Canonical reports whether an input needs no conversion. A YAML document is passed on unchanged, and
		// Watcher.Build reports its errors.
		Canonical: func(body []byte) bool { return yamlKey.Match(body) || policy.Empty(body) },
		Convert:   convert,
	}
}

// importer gathers the websites of several files into one document, the body of a policy. The embedded Reading collects
// the counts, notes and errors of the import.
type importer struct {
	*listfile.Reading
	document
	locationByID map[string]string // where each website was found in the input, for messages
}

// convert reads the input files, each a YAML policy, a table or a list of URLs, and returns the body of one policy.
func convert(r *listfile.Reading) []byte {
	im := &importer{Reading: r, locationByID: map[string]string{}}
	// For a file without a known heading, Table returns no table, but the file's text as lines.
	for s := range r.Files {
		if yamlKey.Match(s.Text) {
			im.importYAML(s.Text)
		} else if t, lines := r.Table(s); t != nil {
			im.importTable(t)
		} else {
			im.importLines(lines)
		}
	}
	// Return nil if nothing was imported, because an empty policy must be requested explicitly.
	if bytes.Equal(im.marshal(), document{}.marshal()) {
		return nil
	}
	return im.marshal()
}

func (im *importer) importYAML(body []byte) {
	d, err := readDocument(body)
	if err != nil {
		im.AddError("", "%v", err)
		return
	}
	// Besides websites, a policy may hold words for the analysis of pages (Lexicon), and paths to probe for
	// vulnerabilities (Exposures).
	im.Lexicon = im.Lexicon.With(d.Lexicon)
	im.Exposures = append(im.Exposures, d.Exposures...)
	for _, e := range d.Websites {
		im.CountRow()
		im.add("website "+e.ID, e)
	}
}

func (im *importer) importTable(t *table.Table) {
	for row := range im.ValidRows(t) {
		e, err := entryOf(row)
		switch {
		case err != nil:
			im.AddError(row.Place(), "%v", err)
		case e.URL == "":
			im.AddError(row.Place(),
				"it has no URL; if the URLs are in a column that was not recognised, name it with --column HEADING=url")
		default:
			im.addWithDefaults(row.Place(), e)
		}
	}
}

// importLines reads one URL per line, and takes any other words on the line as the name.
func (im *importer) importLines(body []byte) {
	for number, line := range listfile.Lines(body) {
		// Normalize the text, which may come from an office document.
		line = usertext.Fold(line)
		if strings.HasPrefix(line, "#") {
			continue
		}
		im.CountRow()
		// Give up after too many errors.
		if im.Stopped() {
			return
		}
		var urls, words []string
		for _, word := range splitItems(line) {
			// Split "name:http://…" into the name and the URL.
			if before, after, found := strings.Cut(word, ":http"); found {
				words = append(words, before)
				word = "http" + after
			}
			if _, err := pageURL(word); err == nil || strings.Contains(word, "://") {
				urls = append(urls, word)
			} else if isListNumber := strings.Trim(word, "0123456789.)#") == ""; !isListNumber { // "3." or "#12"
				words = append(words, word)
			}
		}
		// A line without a URL is taken as a title, and skipped, if it precedes the first website. A dot or a slash
		// suggests a mistyped URL instead, which is an error.
		switch location := listfile.Line(number); {
		case len(urls) == 1:
			im.addWithDefaults(location, Entry{URL: urls[0], Name: strings.Join(words, " ")})
		case len(urls) == 0 && len(im.Websites) == 0 && !strings.ContainsAny(line, "./"):
			im.Skip(location, "%.40q has no URL", line)
		default:
			im.AddError(location, "%.60q does not have one URL: write one a line, or a table with the heading url",
				line)
		}
	}
}

func splitItems(cell string) []string {
	return strings.FieldsFunc(cell, func(r rune) bool { return strings.ContainsRune(" \t\n,;、\"", r) })
}

func entryOf(row table.Row) (e Entry, err error) {
	cellText := func(field string) string {
		if s := listfile.Cell(row, field); !listfile.Blank(s) {
			return s
		}
		return ""
	}
	// A name is read from the raw cell, because names have a normalization of their own.
	nameCell := func(field string) string {
		s, _ := row.Cell(field)
		if cellText(field) == "" {
			return ""
		}
		return usertext.FoldName(strings.Join(strings.Fields(s), " "))
	}
	e = Entry{
		ID:   cellText("id"),
		URL:  cmp.Or(cellText("url"), cellText("domain")),
		Name: nameCell("name"),
		Unit: nameCell("unit"),
	}
	e.Expect, _ = row.Cell("expect") // not normalized, because it must match the page exactly
	e.Expect = strings.TrimSpace(e.Expect)
	if cellText("expect") == "" {
		e.Expect = ""
	}
	var errAddresses error
	e.Addresses, errAddresses = uservalue.Networks.NormalizeList(splitItems(cellText("addresses")), time.Now())
	e.Resolvers = splitItems(cellText("resolvers"))
	e.Trusted = splitItems(cellText("trusted"))
	for _, site := range splitItems(cellText("from")) {
		e.ProbeFrom = append(e.ProbeFrom, identity.Site(site))
	}
	var errEvery, errInside, errPaused error
	e.IntervalSeconds, errEvery = parseSeconds(cellText("every"))
	e.Internal, errInside = parseYesNo(cellText("inside"))
	e.Paused, errPaused = parseYesNo(cellText("paused"))
	return e, cmp.Or(errAddresses, errEvery, errInside, errPaused)
}

// parseSeconds parses an interval such as 300, 5m or 5分钟.
func parseSeconds(cell string) (int, error) {
	if n, err := strconv.Atoi(cmp.Or(cell, "0")); err == nil {
		return n, nil
	}
	d, err := uservalue.ParseDuration(strings.NewReplacer("每", "", " ", "").Replace(cell)) // 每 means "every"
	if err != nil || d < time.Second {
		return 0, fmt.Errorf("%.20q is not an interval: write seconds, or 5m", cell)
	}
	return int(d.Seconds()), nil
}

func parseYesNo(cell string) (bool, error) {
	switch strings.ToLower(cell) {
	case "是", "yes", "y", "true", "1", "√":
		return true, nil
	case "", "否", "no", "n", "false", "0", "×":
		return false, nil
	}
	return false, fmt.Errorf("%.20q is neither yes (是) nor no (否)", cell)
}

// pageURL adds "http://" to a URL without a scheme, as a browser does. It refuses a URL that is followed by a remark or
// by a second URL.
func pageURL(s string) (string, error) {
	s = strings.TrimRight(s, "。;, ")
	if !strings.Contains(s, "://") {
		s = "http://" + s
	}
	u, err := fetch.ParseURL(s)
	if err != nil {
		return "", err
	}
	_, addrErr := netip.ParseAddr(u.Hostname())
	validHost := addrErr == nil || hostPattern.MatchString(u.Hostname())
	hasRemark := strings.ContainsAny(s, " \n、(")
	beforeQuery, _, _ := strings.Cut(s, "?")
	hasSecondURL := strings.Count(beforeQuery, "://") > 1
	if hasRemark || hasSecondURL || !validHost {
		return "", fmt.Errorf("%.80q is not one URL: write it as https://www.example.gov.cn/, without a remark", s)
	}
	return s, nil
}

// addWithDefaults adds an entry, filling in the URL scheme and the ID if they are missing.
func (im *importer) addWithDefaults(location string, e Entry) {
	full, err := pageURL(e.URL)
	if err != nil {
		im.AddError(location, "%v", err)
		return
	}
	if !strings.Contains(e.URL, "://") {
		im.Note(location, "%.60q is taken as %.70s", e.URL, full)
	}
	e.URL = full
	if e.ID == "" { // derived from the URL, so that it stays the same when rows are added
		u, _ := fetch.ParseURL(full) // checked above
		slug := invalidIDChars.ReplaceAllString(strings.ToLower(u.Host)+u.Path, "-")
		e.ID = fmt.Sprintf("%.64s", strings.Trim(slug, "-")) // an ID has at most 64 characters
	}
	im.add(location, e)
}

// add validates an entry and adds it to the policy. An entry with the ID and URL of an earlier one is skipped.
func (im *importer) add(location string, e Entry) {
	err := e.check()
	if other, duplicate := im.locationByID[e.ID]; duplicate && err == nil {
		if slices.ContainsFunc(im.Websites, func(known Entry) bool { return known.ID == e.ID && known.URL == e.URL }) {
			im.Skip(location, "%s stands in %s already", e.ID, other)
			return
		}
		err = errors.New("the ID " + e.ID + " is that of another URL, in " + other)
	}
	if err == nil && im.CountEntry() > entriesMax {
		err = fmt.Errorf("a policy has at most %d websites", entriesMax)
	}
	if err != nil {
		im.AddError(location, "%v", err)
		return
	}
	im.Websites = append(im.Websites, e)
	im.locationByID[e.ID] = location
}
