package webpage

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"fengsui/internal/strutil"
)

// Attribute is the name of an HTML attribute that the rendering browser adds to suspicious elements. Its value is one
// of the constants below. coversWindow means that the element covers the browser window. The others name the method by
// which the element is hidden.
const Attribute = "data-fengsui"

const (
	notDisplayed = "display"
	transparent  = "opacity"
	offScreen    = "position"
	tinySize     = "size"
	tinyText     = "font-size"
	sameColour   = "color"
	coversWindow = "cover"
)

// style maps CSS properties to their values, in lower case and without spaces.
type style map[string]string

func (s style) parseDeclarations(declarations string) {
	const maxProperties = 64
	normalized := removeRunes(strings.ToLower(stripCSSComments(declarations)), unicode.IsSpace)
	for d := range strings.SplitSeq(normalized, ";") {
		if name, value, ok := strings.Cut(d, ":"); ok && len(s) < maxProperties {
			s[name] = Clip(strings.TrimSuffix(value, "!important")) // Clip limits the length of untrusted text
		}
	}
}

func stripCSSComments(css string) string {
	var out strings.Builder
	for css != "" {
		before, rest, _ := strings.Cut(css, "/*")
		out.WriteString(before)
		_, css, _ = strings.Cut(rest, "*/")
	}
	return out.String()
}

// pixels returns a property's value in pixels. It returns NaN if the property is not set, so that every comparison is
// false.
func (s style) pixels(name string) float64 {
	// Strip the letters of the units px, pt, em, rem, vw, vh and %.
	v, err := strconv.ParseFloat(strings.TrimRight(s[name], "pxtremvwh%"), 64)
	switch {
	case err != nil:
		return math.NaN()
	case strutil.ContainsAny(s[name], "em", "vw", "vh"):
		// Relative units are approximated as 16 pixels each.
		return 16 * v
	}
	return v
}

// styleSheet holds the rules of a page's own style elements, by selector. Only selectors of a single class or id are
// looked up; the full CSS cascade is left to the browser.
type styleSheet map[string]style

func parseStyleSheet(root *html.Node) styleSheet {
	sheet := styleSheet{}
	for n := range root.Descendants() {
		if n.DataAtom != atom.Style || n.FirstChild == nil || attr(n, "media") == "print" {
			continue
		}
		// Split the CSS at closing braces. depth counts the blocks, such as @media, that are open before each piece.
		depth := 0
		for rule := range strings.SplitSeq(stripCSSComments(n.FirstChild.Data), "}") {
			openingBraces := strings.Count(rule, "{")
			// Only a plain top-level rule counts. A piece with more braces begins a block such as @media.
			if depth == 0 && openingBraces == 1 {
				sheet.add(rule)
			}
			depth = max(0, depth+openingBraces-1)
		}
	}
	return sheet
}

// add stores a rule of the form "selectors { declarations". It skips selectors that have a descendant or child
// combinator, a pseudo-class or an attribute test.
func (ss styleSheet) add(rule string) {
	const maxSelectors, maxSelectorsPerRule = 5000, 8
	selectors, declarations, _ := strings.Cut(rule, "{")
	for _, selector := range strings.SplitN(selectors, ",", maxSelectorsPerRule) {
		selector = strings.TrimSpace(selector)
		if len(ss) < maxSelectors && !strings.ContainsAny(selector, " :>[") {
			if ss[selector] == nil {
				ss[selector] = style{}
			}
			ss[selector].parseDeclarations(declarations)
		}
	}
}

// appearance returns one of the values of Attribute if n is hidden or covers the window. It returns "" for an ordinary
// element.
func (ss styleSheet) appearance(n *html.Node) string {
	if n.DataAtom == atom.Noscript ||
		slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "hidden" }) {
		return notDisplayed
	}
	s := style{}
	// These elements show nothing outside their own box, and take their size from the width and height attributes.
	clipsContent := slices.Contains([]atom.Atom{atom.Iframe, atom.Marquee, atom.Embed, atom.Object, atom.Img},
		n.DataAtom)
	if clipsContent {
		s["width"], s["height"] = attr(n, "width"), attr(n, "height")
	}
	for class := range strings.FieldsSeq(Clip(attr(n, "class"))) {
		maps.Copy(s, ss["."+class])
		maps.Copy(s, ss[n.Data+"."+class])
	}
	maps.Copy(s, ss["#"+attr(n, "id")])
	s.parseDeclarations(attr(n, "style"))
	if len(s) == 0 {
		return ""
	}
	anyBelow := func(limit float64, names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return s.pixels(name) < limit })
	}
	background := cmp.Or(s["background-color"], s["background"])
	fullSize := strutil.ContainsAny(s["width"], "100%", "100vw") && strutil.ContainsAny(s["height"], "100%", "100vh")
	fullWindow := s["inset"] == "0" || fullSize
	clipped := clipsContent || s["overflow"] == "hidden"
	// An element with vertical padding is visible even if its height is zero.
	hasVerticalPadding := s["padding-bottom"] != "" || s["padding-top"] != ""
	zeroFontShorthand := strings.HasPrefix(s["font"], "0/") || strings.HasPrefix(s["font"], "0px")
	// The limits below are in pixels, except for opacity and z-index.
	switch {
	case s["display"] == "none" || s["visibility"] == "hidden":
		return notDisplayed
	case anyBelow(0.1, "opacity") || s["color"] == "transparent":
		return transparent
	case anyBelow(-500, "left", "top", "right", "text-indent", "margin-left", "margin-top"),
		s.pixels("left") > 5000 && s["position"] == "fixed":
		return offScreen
	case clipped && anyBelow(6, "width", "height", "max-height") && !hasVerticalPadding,
		s["transform"] == "scale(0)":
		return tinySize
	case (anyBelow(3, "font-size") || zeroFontShorthand) && attr(n, "class") == "":
		// Elements with a class are exempt, because layouts set size 0 on a container and reset it on the children.
		return tinyText
	case background != "" && background != "inherit" && s["color"] == background:
		return sameColour
	case fullWindow && s["position"] == "fixed" && !anyBelow(0, "z-index"):
		return coversWindow
	}
	return ""
}
