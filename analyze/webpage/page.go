package webpage

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
	htmlcharset "golang.org/x/net/html/charset"

	"fengsui/internal/charset"
	"fengsui/internal/strutil"
)

// These limits bound the memory used by a parsed page, which can be far larger than its source. A three-byte tag takes
// about a hundred bytes once parsed. Attributes and the base URL can be copied any number of times.
const (
	tagsMax           = 100_000
	attributeBytesMax = 8 << 20
)

var errTooComplex = errors.New("the page has too many elements")

// Use is the way in which a page uses a URL.
type Use string

// Values of Use.
const (
	Link     Use = "link"
	Script   Use = "script"
	Style    Use = "style"
	Image    Use = "image"
	Frame    Use = "frame"
	Form     Use = "form"
	Redirect Use = "redirect"
)

// Ref is a URL that a page refers to.
type Ref struct {
	Use       Use
	URL       *url.URL
	Text      string
	Hidden    string // the hiding method; "" if visible
	collapsed bool   // hidden in an element that the user can expand
}

// Page is the content extracted from an HTML document for analysis.
type Page struct {
	URL    *url.URL
	Title  string
	Meta   []string // keywords and description
	Lines  []string // visible text, one line per block; table cells are separated by tabs
	Unseen []string // hidden text
	// Shape describes the page's structure as a sorted set of hashes. Each element contributes one hash, which covers
	// the tag and class of the element and of its parent.
	Shape  []uint32
	Refs   []Ref
	Code   []string // scripts and handlers
	Styles []string
	Covers []string // elements that cover the whole window
}

// Decode converts a body to UTF-8, by the character set that its header or its markup declares.
func Decode(body []byte, contentType string) string {
	_, declared, isCertain := htmlcharset.DetermineEncoding(body, contentType)
	if !isCertain && declared == "windows-1252" { // That is the library's answer for a page that declares nothing.
		declared = ""
	}
	text, _, _ := charset.Decode(body, declared)
	return string(text)
}

// Parse parses a page as its server sent it. Hidden elements are inferred from the styles within the page.
func Parse(pageURL *url.URL, source string) (*Page, error) {
	return parse(pageURL, source, false /* rendered */, pageBudget())
}

// ParseRendered parses a page that a browser has rendered. The browser has marked hidden and covering elements with the
// HTML attribute named by Attribute.
func ParseRendered(pageURL *url.URL, source string) (*Page, error) {
	return parse(pageURL, source, true /* rendered */, pageBudget())
}

// parse builds the DOM tree and extracts a Page from it. limits bounds the CPU time and memory that it may use.
func parse(pageURL *url.URL, source string, rendered bool, limits budget) (*Page, error) {
	if !isWithinTreeLimits(source) {
		return nil, errTooComplex
	}
	// The metered reader measures the CPU time of the current thread, so the goroutine must stay on that thread.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	meter := newMeteredReader(strings.NewReader(source), limits)
	// With scripting disabled, the content of <noscript> is parsed as elements instead of raw text.
	root, err := html.ParseWithOptions(meter, html.ParseOptionEnableScripting(false))
	if err != nil {
		return nil, fmt.Errorf("read the page: %w", err)
	}
	e := extractor{
		Page:       &Page{URL: pageURL},
		base:       pageURL,
		meter:      meter,
		appearance: func(n *html.Node) string { return attr(n, Attribute) },
	}
	if !rendered {
		e.appearance = parseStyleSheet(root).appearance
	}
	e.walkChildren(root, parentContext{})
	if e.attributeBytes > attributeBytesMax || meter.exceeded {
		return nil, errTooComplex
	}
	e.endLine()
	e.markCollapsed(e.hiddenBlocks)
	slices.Sort(e.Shape)
	e.Shape = slices.Compact(e.Shape)
	return e.Page, nil
}

// isWithinTreeLimits estimates the size of the DOM tree before it is built, and reports whether it is acceptable. An
// HTML parser reopens unclosed formatting elements in each block, so a few hundred tags can create millions of
// elements.
func isWithinTreeLimits(source string) bool {
	const formattingTags, elementsMax = " b big code em font i nobr s small strike strong tt u ", 10 * tagsMax
	tokens := html.NewTokenizer(strings.NewReader(source))
	openByName := map[string]int{}
	distinctStartTags := map[string]bool{}
	tags, unclosed, reopenedElements := 0, 0, 0
	for tags <= tagsMax && reopenedElements <= elementsMax {
		kind := tokens.Next()
		tokens.NextIsNotRawText() // never skip content as raw text, because inside SVG even <script> may hold tags
		switch raw := tokens.Raw(); kind {
		case html.ErrorToken:
			return true // the end of the source
		case html.TextToken:
			// Text does not count as a tag.
		default:
			tags++
			// Each tag may make the parser reopen all unclosed formatting elements. HTML limits this to three copies of
			// each distinct start tag.
			reopenedElements += min(unclosed, 3*len(distinctStartTags))
			name, _ := tokens.TagName()
			if !strings.Contains(formattingTags, " "+string(name)+" ") {
				continue
			}
			if kind != html.EndTagToken {
				openByName[string(name)]++
				unclosed++
				distinctStartTags[string(raw)] = true
			} else if openByName[string(name)] > 0 {
				openByName[string(name)]--
				unclosed--
			}
		}
	}
	return false
}

// extractor walks the DOM tree and fills in a Page.
type extractor struct {
	*Page
	base  *url.URL
	meter *meteredReader
	// appearance returns the method by which an element is hidden, such as the constant tinyText. It returns the
	// constant coversWindow if the element covers the window, and "" for an ordinary element.
	appearance     func(*html.Node) string
	line           strings.Builder
	hiddenBlocks   []hiddenBlock
	attributeBytes int // counted against attributeBytesMax
}

// parentContext is the state that an element inherits from its ancestors.
type parentContext struct {
	parent         string // the parent's tag and class
	hidden         string // the method by which an ancestor is hidden; "" if none is
	menuLevelsLeft int    // remaining levels in which hiding is normal for a menu, tab or slider
	inCell         bool
}

func (e *extractor) walkChildren(n *html.Node, inherited parentContext) {
	for c := range n.ChildNodes() {
		switch {
		case c.Type == html.ElementNode:
			e.walkElement(c, inherited)
		case c.Type != html.TextNode:
			// Ignore comments and the doctype.
		case inherited.hidden == "":
			e.line.WriteString(strings.ReplaceAll(c.Data, "\t", " "))
		case strings.TrimSpace(c.Data) != "":
			e.Unseen = append(e.Unseen, collapseSpaces(c.Data))
		}
	}
}

func (e *extractor) walkElement(n *html.Node, inherited parentContext) {
	const menuLevels = 4
	for _, a := range n.Attr {
		e.attributeBytes += len(a.Key) + len(a.Val)
	}
	if e.attributeBytes > attributeBytesMax || e.meter.exhausted() {
		return
	}
	class, _, _ := strings.Cut(attr(n, "class"), " ")
	tagAndClass := n.Data + "." + withoutDigits(Clip(class))
	e.Shape = append(e.Shape, crc32.ChecksumIEEE([]byte(inherited.parent+">"+tagAndClass)))
	inherited.parent = tagAndClass
	inherited.menuLevelsLeft--
	if isMenu(n) {
		inherited.menuLevelsLeft = menuLevels
	}
	// An element inherits its ancestor's hiding method. Menus hide their items for legitimate reasons, so inside a menu
	// an element counts as hidden only if it is tiny text, a link with an inline style, or an iframe.
	hiding := e.appearance(n)
	inMenu := inherited.menuLevelsLeft > 0
	isStyledLink := n.DataAtom == atom.A && attr(n, "style") != ""
	switch {
	case inherited.hidden != "":
	// Keep the ancestor's hiding method.
	case hiding == coversWindow:
		e.Covers = append(e.Covers, "<"+n.Data+"> "+cmp.Or(textOf(n), attr(n, "src")))
	case !inMenu || hiding == tinyText || isStyledLink || n.DataAtom == atom.Iframe:
		inherited.hidden = hiding
		if hiding != "" {
			defer e.recordHiddenBlock(n, len(e.Refs))
		}
	}
	e.collectReferences(n, inherited.hidden)
	switch n.DataAtom {
	// The content of these elements is not shown.
	case atom.Template, atom.Iframe:
	case atom.Style:
		if n.FirstChild != nil {
			e.Styles = append(e.Styles, n.FirstChild.Data)
		}
	case atom.Title:
		e.Title = cmp.Or(e.Title, textOf(n))
	case atom.Script:
		if n.FirstChild != nil && !strutil.ContainsAny(attr(n, "type"), "json", "template", "html") {
			e.Code = append(e.Code, n.FirstChild.Data)
		}
	case atom.Td, atom.Th:
		inherited.inCell = true
		e.walkChildren(n, inherited)
		e.line.WriteByte('\t')
	// Inline elements continue the current line. The elements of the default case are blocks, which start a new line.
	case atom.A, atom.Span, atom.B, atom.I, atom.U, atom.Em, atom.Strong, atom.Font, atom.Small, atom.Code, atom.Time,
		atom.Sup, atom.Sub, atom.Abbr, atom.Bdi:
		e.walkChildren(n, inherited)
	default:
		if inherited.inCell && n.DataAtom == atom.P { // word processors put a <p> into every table cell
			e.walkChildren(n, inherited)
			return
		}
		e.endLine()
		inherited.inCell = false
		e.walkChildren(n, inherited)
		e.endLine()
	}
}

// recordHiddenBlock records a hidden element after its children were walked, so that markCollapsed can later decide
// whether a user can expand it. The element's references are Refs[firstRef:]. A widget is an element that is shown on
// demand, such as a dialog.
func (e *extractor) recordHiddenBlock(n *html.Node, firstRef int) {
	if firstRef < len(e.Refs) {
		e.hiddenBlocks = append(e.hiddenBlocks, hiddenBlock{
			id:     attr(n, "id"),
			widget: isWidget(n) || isDropdown(n),
			first:  firstRef,
			end:    len(e.Refs),
		})
	}
}

func (e *extractor) endLine() {
	if text := strings.TrimSpace(e.line.String()); text != "" {
		cells := strings.Split(text, "\t")
		for i := range cells {
			cells[i] = collapseSpaces(cells[i])
		}
		e.Lines = append(e.Lines, strings.Join(cells, "\t"))
	}
	e.line.Reset()
}

func (e *extractor) collectReferences(n *html.Node, hidden string) {
	add := func(use Use, address, text string) {
		switch to, err := Resolve(e.base, address); {
		case address == "" || err != nil:
			return
		case to.Scheme == "javascript", to.Scheme == "data" && (use == Script || use == Frame):
			// The address itself holds code. The analysis of scripts takes "src=" to mean that the URL is loaded.
			e.Code = append(e.Code, "src="+address)
		case to.Host != "":
			// The resolved URL may hold a copy of the base URL.
			e.attributeBytes += len(e.base.Path) + len(e.base.RawQuery)
			e.Refs = append(e.Refs, Ref{Use: use, URL: to, Text: text, Hidden: hidden})
		}
	}
	for _, a := range n.Attr {
		if strings.HasPrefix(a.Key, "on") || a.Key == "srcdoc" {
			e.Code = append(e.Code, a.Val)
		}
	}
	switch n.DataAtom {
	case atom.A, atom.Area:
		// A link can also be hidden by hiding its content. This is recognized only in the simple case of a link with at
		// most two attributes, whose only child is an element without a class.
		child := n.FirstChild
		wrapsOneElement := child != nil && child == n.LastChild && child.Type == html.ElementNode
		isPlainLink := len(n.Attr) <= 2
		if wrapsOneElement && isPlainLink && attr(child, "class") == "" {
			hidden = cmp.Or(hidden, e.appearance(child))
		}
		add(Link, attr(n, "href"), cmp.Or(textOf(n), attr(n, "title")))
	case atom.Script:
		add(Script, attr(n, "src"), "")
	case atom.Img:
		add(Image, attr(n, "src"), attr(n, "alt"))
	case atom.Iframe, atom.Frame, atom.Embed, atom.Object:
		add(Frame, cmp.Or(attr(n, "src"), attr(n, "data")), "")
	case atom.Form:
		add(Form, attr(n, "action"), "")
	case atom.Link:
		if strings.EqualFold(attr(n, "rel"), "stylesheet") {
			add(Style, attr(n, "href"), "")
		}
	case atom.Base:
		// A <base> sends all relative URLs to its own address, so it is recorded as a redirect.
		add(Redirect, attr(n, "href"), "")
		if to, err := Resolve(e.URL, Clip(attr(n, "href"))); err == nil {
			e.base = to
		}
	case atom.Meta:
		content := attr(n, "content")
		// The content of a refresh has the form "5; url=address".
		if _, to, ok := strings.Cut(content, "="); ok && strings.EqualFold(attr(n, "http-equiv"), "refresh") {
			add(Redirect, strings.Trim(to, `'" `), "")
		} else if strutil.ContainsAny(strings.ToLower(attr(n, "name")), "keywords", "description") {
			e.Meta = append(e.Meta, content)
		}
	}
}

// isMenu reports whether n looks like a menu, tab, slider or similar element that normally hides some of its content.
func isMenu(n *html.Node) bool {
	if n.DataAtom == atom.Body || n.DataAtom == atom.Html {
		return false
	}
	// "table" is removed so that it does not match "tab".
	names := strings.ReplaceAll(strings.ToLower(attr(n, "class")+" "+attr(n, "id")+" "+attr(n, "role")), "table", "")
	return n.DataAtom == atom.Nav || n.DataAtom == atom.Details ||
		strutil.ContainsAny(names, "menu", "nav", "drop", "tab", "slide", "swiper", "carousel", "collaps", "select")
}

func attr(n *html.Node, key string) string {
	for _, a := range n.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}

// textOf returns the beginning of an element's text.
func textOf(n *html.Node) string {
	var text strings.Builder
	nodesLeft := 50
	for d := range n.Descendants() {
		nodesLeft--
		if nodesLeft < 0 {
			break
		}
		if d.Type == html.TextNode {
			text.WriteString(Clip(d.Data))
		}
	}
	return Clip(collapseSpaces(text.String()))
}

// Clip truncates untrusted text to a length that fits in a message.
func Clip(s string) string {
	const maxBytes = 300
	return strutil.Shorten(s, maxBytes)
}

func collapseSpaces(s string) string { return strings.Join(strings.Fields(s), " ") }

// withoutDigits removes digits, so that clocks, counters and serial numbers do not count as changes.
func withoutDigits(s string) string { return removeRunes(s, unicode.IsDigit) }

func removeRunes(s string, drop func(rune) bool) string {
	return strings.Map(func(r rune) rune {
		if drop(r) {
			return -1
		}
		return r
	}, s)
}
