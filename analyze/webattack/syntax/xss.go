package syntax

import (
	"html"
	"strings"

	libinjection "github.com/corazawaf/libinjection-go"

	"fengsui/internal/strutil"
)

var (
	// A Form names the dangerous construct that a hit has found, in English and Chinese.
	formScript     = Form{"a script element", "script 标签"}
	formHandler    = Form{"an event handler attribute", "事件处理属性"}
	formScriptURL  = Form{"a URL that runs script", "可执行脚本的 URL"}
	formElement    = Form{"an element that loads other content", "加载外部内容的标签"}
	formBareScript = Form{"script for the visitor's browser", "在访问者浏览器中运行的脚本"}
	formBreakout   = Form{"script that leaves a quoted string", "跳出字符串的脚本"}
)

var (
	// selfFiringEvents fire without a click.
	selfFiringEvents = wordSet("onerror onload onfocus onfocusin ontoggle onbeforetoggle onstart onbegin onanimationstart onanimationend ontransitionend onpageshow " +
		"onloadstart oncanplay onscroll onresize onhashchange onreadystatechange")
	urlAttributes    = wordSet("href src action formaction data xlink:href background poster to values from content code lowsrc dynsrc")
	loaderElements   = wordSet("iframe frame object embed applet base meta link form svg math style isindex frameset")
	payloadFunctions = wordSet("alert prompt confirm eval settimeout setinterval fetch import print atob " +
		"function write writeln log fromcharcode")

	// stealingMarkers occur in scripts that steal from a visitor or obfuscate themselves. probingMarkers occur in
	// scripts with which a tester checks that injected code runs.
	stealingMarkers = []string{
		".cookie", "eval(", "atob(", "fromcharcode", "localstorage", "sendbeacon", "unescape(", "constructor",
	}
	probingMarkers = []string{
		"alert", "prompt", "confirm(", "confirm`", "document.domain", "fetch(", "import(",
		"location=", "top[", "window[", "self[", `\u00`, "[][", "[]+[]", "${eval",
	}
	// loadingMarkers occur in scripts that fetch or send something, which a handler in an article has no reason to do.
	loadingMarkers = []string{
		"getscript", "createelement", "xmlhttprequest", "new image", "websocket", "$.get(", "$.post(", "$.ajax(",
		"document.write", "sessionstorage", "location.hash", "console.log(",
	}
)

// scriptThreshold is how clearly hostile a script must be to count as a hit. anyScript accepts every script.
// hostileScript requires one of probingMarkers or stealingMarkers, and stealingScript requires one of stealingMarkers.
// loadingScript accepts loadingMarkers besides. A disguised call meets every threshold.
type scriptThreshold uint8

const (
	anyScript scriptThreshold = iota
	loadingScript
	hostileScript
	stealingScript
)

func (t scriptThreshold) isMetBy(script string) bool {
	return t == anyScript || indexAny(script, stealingMarkers) >= 0 ||
		(t <= hostileScript && indexAny(script, probingMarkers) >= 0) ||
		(t == loadingScript && indexAny(script, loadingMarkers) >= 0) ||
		hasDisguisedCall(script)
}

// checkXSS detects cross-site scripting: dangerous elements, script URLs, bare scripts, and values that break out of a
// tag or a script.
//
// c.Text is the value, and c.lower is the value in lower case. c.Place is the part of the request that the value comes
// from. The place Markup is a whole XML document, in which tags are expected. c.Marks is the set of special characters
// in the value, such as angle brackets.
func (c *Checker) checkXSS() Hit {
	threshold := anyScript
	if c.Place == Markup {
		threshold = hostileScript
	}
	c.isWholeMarkup = c.Marks&Angle != 0 && c.Place == Query && beginsOutsideTags(c.lower)
	if c.Marks&Angle != 0 {
		if h := c.checkElements(c.lower, threshold); h.found() {
			return h
		}
	}
	if c.Place == Markup {
		return Hit{}
	}
	// The whole value is a script URL. In a query string, an assignment or "//" in the script is enough.
	if script, isScriptURL := parseScriptURL(c.lower); isScriptURL && c.Marks&Colon != 0 {
		if hostileScript.isMetBy(script) || (c.Place == Query && strutil.ContainsAny(script, "=", "//")) {
			return Hit{Form: formScriptURL}
		}
	}
	if c.Marks&(Paren|Quote) == 0 {
		return Hit{}
	}
	plain := c.checkPlainScript()
	if plain.found() && !plain.Doubtful {
		return plain
	}
	if parsed := c.checkScriptCalls(); parsed.found() {
		return parsed
	}
	return plain
}

// checkPlainScript finds the scripts outside tags that their words give away, even if they do not parse.
func (c *Checker) checkPlainScript() Hit {
	// Markdown and BBCode turn these into links. substring(s, i, n) returns up to n bytes of s from offset i.
	for _, link := range [...]string{"](javascript:", "=javascript:", "]javascript:", `="javascript:`} {
		i := strings.Index(c.lower, link)
		// checkElements has judged the attributes of tags.
		if i < 0 || isInTag(c.lower, i) {
			continue
		}
		if hostileScript.isMetBy(substring(c.lower, i, 200)) {
			return Hit{Form: formScriptURL, At: i}
		}
	}
	if strutil.HasAnyPrefix(c.lower, "window[", "self[", "top[", "this[", "document.location", "document.write(",
		"new image",
		"[].", "[][", "(![]") && hostileScript.isMetBy(c.lower) {
		// The value is a script without any tag. If the parameter's name (c.Name) suggests free text, the hit is
		// doubtful: it counts only if the response shows that the attack succeeded.
		return Hit{Form: formBareScript, Doubtful: isNameIn(c.Name, freeTextParams)}
	}
	if h := c.checkTagBreakout(); h.found() {
		return h
	}
	return c.checkScriptBreakout()
}

// isInTag reports whether offset i of s is the equals sign of a link's target in a tag.
func isInTag(s string, i int) bool {
	open := strings.LastIndexAny(s[:i], "<>")
	return open >= 0 && s[open] == '<' && isLetter(s[open+1]) && s[i] == '=' && strings.HasSuffix(s[:i], " href")
}

// checkXSSInProse rechecks an XSS hit in text that was written for human readers, such as a forum post. Such a text may
// only be discussing a script, so scripts inside code samples are ignored. Other scripts count as attacks only in the
// HTML of an editor, and in the two situations that are described below.
func (c *Checker) checkXSSInProse(original Hit) Hit {
	if c.Place != Markup && isEditorHTML(c.lower) {
		if h := c.checkElements(c.lower, loadingScript); h.found() {
			h.Class = XSS
			return h
		}
	}
	text := c.maskCodeSamples()
	h := c.checkElements(text, stealingScript)
	// First, look for a script that steals data. It counts if the text is long, if no prose follows the script, or if
	// "//" (as in a URL) follows nearby. proseScore is 0 for a text without natural language.
	const shortTextBytes, longTextBytes, nearbyBytes = 400, 2000, 300
	if h.found() && (len(text) > longTextBytes || proseScore(text[h.At:]) == 0 ||
		strutil.ContainsAny(substring(text, h.At, nearbyBytes), "//")) {
		h.Class = XSS
		return h
	}
	prefix := strings.TrimSpace(text[:original.At])
	// Second, the original hit counts in a short text without code samples. The hit must be the first tag, no prose may
	// follow it, and no colon may introduce it as an example.
	hasCodeSamples := text != c.lower
	if hasCodeSamples || len(text) >= shortTextBytes {
		return Hit{}
	}
	isFirstTag := byteAt(text, original.At) == '<' && !strings.Contains(prefix, "<")
	followsColon := strings.HasSuffix(prefix, ":") || strings.HasSuffix(prefix, "：")
	if isFirstTag && !followsColon && proseScore(text[original.At:]) == 0 {
		original.Doubtful = false
		return original
	}
	return Hit{}
}

// checkElements parses the tags of a value as a browser does, and returns the first dangerous one.
func (c *Checker) checkElements(s string, threshold scriptThreshold) Hit {
	const scriptBytesMax = 1000 // how much of a script is examined
	lastScriptEnd := -1
	if len(s) > scriptBytesMax {
		lastScriptEnd = strings.LastIndex(s, "</script")
	}
	for i := 0; i < len(s); i++ {
		n := strings.IndexByte(s[i:], '<')
		if n < 0 {
			break
		}
		i += n
		if !isLetter(byteAt(s, i+1)) {
			continue
		}
		nameEnd := skipWhile(s, i+1, func(c byte) bool { return !isBlank(c) && c != '/' && c != '>' && c != '<' })
		name := s[i+1 : nameEnd]
		// Drop an XML namespace prefix.
		name = name[strings.LastIndexByte(name, ':')+1:]
		form, tagEnd, attributeCount := c.checkAttributes(s, nameEnd, threshold)
		// A request body may legitimately embed content, and svg and math elements are common everywhere.
		mayBeLegitimate := c.Place == Body || name == "svg" || name == "math" ||
			(c.isWholeMarkup && staysOnSite(s[nameEnd:tagEnd]))
		hasDangerousAttribute := form.EN != ""
		switch {
		case hasDangerousAttribute:
			// Keep the form that checkAttributes returned.
		case name == "script":
			attributes := s[nameEnd:tagEnd]
			body, _, isWhole := strings.Cut(substring(s, tagEnd, scriptBytesMax), "</script")
			// Padding can push the code of a script beyond the part that is examined.
			mayRun := (!isWhole && lastScriptEnd > tagEnd) || !isEmptyScript(s[:i], attributes, body)
			involvesOtherSite := threshold == loadingScript && (!staysOnSite(attributes) || leavesPage(body))
			if mayRun && !hasDataType(attributes) && (involvesOtherSite || threshold.isMetBy(body)) {
				form = formScript
			}
		// The element is one that loads other content. If the element may be legitimate, it counts only if the value
		// first closes the tag that it is inserted into.
		case threshold == anyScript && loaderElements[name] && attributeCount > 0 &&
			(!mayBeLegitimate || closesEnclosingTag(s[:i])):
			if libinjection.IsXSS(s[i:tagEnd]) || name == "form" {
				form = formElement
			}
		// At the very start of the value, an element that redirects or imports counts in any case.
		case threshold == anyScript && i == 0 &&
			redirectsOrImports(name, s[nameEnd:tagEnd], s[tagEnd:], attributeCount):
			form = formElement
		}
		if form.EN != "" {
			// A dangerous construct was found. Expect is the text that a vulnerable server would echo in its response:
			// between 24 and 80 bytes from the start of the tag.
			echoBytes := min(max(tagEnd-i, 24), 80)
			return Hit{Form: form, At: i, Expect: strings.Clone(substring(c.Text, i, echoBytes))}
		}
		// Normally, continue after the tag. If a tag of up to 512 bytes contains "<", continue after its name instead,
		// because an unclosed quote would hide the tags that follow. The loop adds 1 to i.
		mayHideTags := strings.IndexByte(s[nameEnd:tagEnd], '<') >= 0 && tagEnd-nameEnd <= 512
		if mayHideTags {
			i = nameEnd - 1
		} else {
			i = tagEnd - 1
		}
	}
	return Hit{}
}

// hasDataType reports whether the attributes of a script element give it the type of JSON, a template or text, which
// browsers do not run.
func hasDataType(attributes string) bool {
	// Browsers disagree on whether these characters separate attributes, so the type would be uncertain.
	isAmbiguous := func(r rune) bool { return r == '`' || (r < ' ' && !oneOf(byte(r), "\t\n\f\r")) }
	if strings.ContainsFunc(attributes, isAmbiguous) {
		return false
	}
	for a, end := readAttribute(attributes, 0); a.name != ""; a, end = readAttribute(attributes, end) {
		// Only the first type counts, even if it has no value.
		if a.name == "type" {
			mediaType, _, _ := strings.Cut(a.value, ";")
			return strutil.ContainsAny(mediaType, "json", "template") || mediaType == "text/plain"
		}
	}
	return false
}

// isEmptyScript reports whether a script element has nothing that would run. before is the text before it.
func isEmptyScript(before, attributes, body string) bool {
	hasSource := strings.Contains(attributes, "src") || strings.Contains(attributes, "href")
	return !hasSource && !strutil.ContainsAny(body, "(", "=", "`") && !closesEnclosingTag(before)
}

// redirectsOrImports reports whether an element redirects the page or loads foreign content without a script.
func redirectsOrImports(name, attributes, content string, attributeCount int) bool {
	switch name {
	case "meta":
		return strings.Contains(attributes, "refresh")
	case "base", "applet":
		return attributeCount > 0
	case "style":
		return strings.HasPrefix(content, "@import")
	}
	return false
}

// closesEnclosingTag reports whether a value begins by closing the tag that it is inserted into, as in "> or </title>.
// prefix is the part of the value before the element being checked. It must be short and end with ">", and its first
// "<", if any, must begin a closing tag.
func closesEnclosingTag(prefix string) bool {
	prefix = strings.TrimRight(substring(prefix, 0, 64), " ")
	open := strings.IndexByte(prefix, '<')
	return len(prefix) < 64 && strings.HasSuffix(prefix, ">") && (open < 0 || byteAt(prefix, open+1) == '/')
}

// checkAttributes parses the attributes of a tag, starting at offset i. It returns the first dangerous construct, or
// the zero Form if there is none. It also returns the end of the tag and the number of attributes with values.
func (c *Checker) checkAttributes(s string, i int, threshold scriptThreshold) (form Form, end, count int) {
	for {
		var a attribute
		a, i = readAttribute(s, i)
		if a.name == "" {
			return form, i, count
		}
		if !a.hasValue {
			continue
		}
		count++
		if form.EN == "" {
			form = c.checkAttribute(a, threshold)
		}
	}
}

// attribute is an attribute of a tag.
type attribute struct {
	name, value        string
	hasValue, isQuoted bool
}

// readAttribute reads the next attribute from offset i on. At the end of the tag, it returns one without a name.
func readAttribute(s string, i int) (a attribute, end int) {
	i = skipWhile(s, i, func(c byte) bool { return isBlank(c) || c == '/' })
	if i >= len(s) || s[i] == '>' {
		return a, min(i+1, len(s))
	}
	nameEnd := skipWhile(s, i+1, func(c byte) bool { return !isBlank(c) && c != '=' && c != '>' && c != '/' })
	a.name = s[i:nameEnd]
	end = skipWhile(s, nameEnd, isBlank)
	a.hasValue = byteAt(s, end) == '='
	if a.hasValue {
		a.isQuoted = oneOf(byteAt(s, skipWhile(s, end+1, isBlank)), `"'`)
		a.value, end = attributeValue(s, end+1)
	}
	return a, end
}

func attributeValue(s string, i int) (value string, end int) {
	i = skipWhile(s, i, isBlank)
	if quote := byteAt(s, i); quote == '"' || quote == '\'' || quote == '`' {
		value, _, _ = strings.Cut(s[i+1:], s[i:i+1])
		return value, min(i+len(value)+2, len(s))
	}
	end = skipWhile(s, i, func(c byte) bool { return !isBlank(c) && c != '>' })
	return s[i:end], end
}

func (c *Checker) checkAttribute(a attribute, threshold scriptThreshold) Form {
	name, value := a.name, a.value
	isHandler := len(name) > 4 && strings.HasPrefix(name, "on")
	if !isHandler && !urlAttributes[name] && name != "srcdoc" && name != "style" {
		return Form{}
	}
	if strutil.ContainsAny(value, "&#", "&colon;", "&tab;", "&newline;", "&lpar;", "&lt;", "&quot;", "&apos;") {
		value = strings.ToLower(html.UnescapeString(strings.NewReplacer("&tab;", "", "&newline;", "").Replace(value)))
	}
	switch {
	case isHandler:
		if strutil.ContainsAny(value, "(", "`", "=", "alert", "eval") && c.isAttackInAttribute(a, value, threshold) {
			return formHandler
		}
	case name == "srcdoc":
		if strings.Contains(value, "<") && c.isAttackInAttribute(a, value, threshold) {
			return formScript
		}
	case name == "style":
		hasScript := strutil.ContainsAny(value, "expression(", "javascript:", "-moz-binding")
		if hasScript && c.isAttackInAttribute(a, value, threshold) {
			return formScriptURL
		}
	default:
		if _, url, refresh := strings.Cut(value, "url="); refresh && name == "content" {
			value = url
		}
		if script, runsScript := parseScriptURL(value); runsScript && c.isAttackInAttribute(a, script, threshold) {
			return formScriptURL
		}
	}
	return Form{}
}

// parseScriptURL reports whether a URL runs a script. It also returns the text that callers test against a
// scriptThreshold. That text is normally the script itself, but in two cases it is a substitute that contains a marker.
func parseScriptURL(url string) (script string, runsScript bool) {
	var scheme [10]byte
	n := 0
	for i := skipWhile(url, 0, isBlank); i < len(url); i++ {
		switch c := url[i]; {
		case c == ':':
			script = url[i+1:]
			switch string(scheme[:n]) {
			case "javascript", "vbscript", "livescript":
				if strings.Contains(script, "msgbox") {
					// VBScript's msgbox is the equivalent of alert, which is the marker that callers test for.
					return "alert(", true
				}
				// The URL must run something, and must be neither void(0) nor a sentence about JavaScript.
				isVoid := strings.HasPrefix(script, "void") && len(script) <= 10
				if isVoid || !strutil.ContainsAny(script, "(", "`", "=") {
					return script, false
				}
				isSentence := byteAt(script, 0) == ' ' && proseScore(script) > 0
				return script, !isSentence
			case "data":
				if strutil.HasAnyPrefix(script, "text/html;base64", "text/javascript", "application/javascript",
					"application/x-javascript") {
					// The content of this data URL is not inspected. Adding "eval(", one of stealingMarkers, makes it
					// meet every scriptThreshold.
					return "eval(" + substring(script, 0, 64), true
				}
				return script, strutil.HasAnyPrefix(script, "text/html", ",") && strutil.ContainsAny(script, "<", "(")
			}
			return "", false
		case c < ' ':
			// Browsers skip control characters in the scheme.
		case n == len(scheme) || !isLetter(c):
			return "", false
		default:
			scheme[n] = c
			n++
		}
	}
	return "", false
}

// checkTagBreakout finds an event handler in a value that is inserted into one of the application's tags. An example is
// the value `x" onfocus="alert(1)`.
func (c *Checker) checkTagBreakout() Hit {
	s := c.lower
	if c.Marks&Equals == 0 {
		return Hit{}
	}
	// Search only the text before the first "<". checkElements handles the value's own tags.
	s = s[:skipWhile(s, 0, func(c byte) bool { return c != '<' })]
	const wholeValuesMax, shortValueBytes, handlerNameBytesMin = 16, 256, 5
	firstQuote := strings.IndexAny(s, `"'`)
	for i, tries := 1, 0; i < len(s); i++ {
		// Look for an attribute whose name begins with "on", after white space, a quote or a slash.
		if s[i] != 'o' || byteAt(s, i+1) != 'n' {
			continue
		}
		if !isBlank(s[i-1]) && !oneOf(s[i-1], "\"'`/") {
			continue
		}
		end := skipWhile(s, i, isLetter)
		equals := skipWhile(s, end, isBlank)
		if end-i < handlerNameBytesMin || byteAt(s, equals) != '=' {
			continue
		}
		tries++
		text := c.lower
		if tries > wholeValuesMax {
			// Values may overlap, so reading all of them whole would take quadratic time.
			text = substring(text, 0, equals+shortValueBytes)
		}
		value, _ := attributeValue(text, equals+1)
		if !strutil.ContainsAny(value, "(", "`", "=") {
			continue // the handler runs nothing
		}
		followsQuote := firstQuote >= 0 && firstQuote < i
		// libinjection confirms that the name is a real event handler.
		if (followsQuote || hostileScript.isMetBy(value)) && libinjection.IsXSS("<a "+s[i:end]+"=x>") {
			return Hit{Form: formHandler, At: i, Expect: strings.Clone(substring(c.Text, max(0, i-2), 60))}
		}
	}
	return Hit{}
}

// checkScriptBreakout finds a call in a value that is inserted into the application's script, as in ';alert(1)//.
func (c *Checker) checkScriptBreakout() Hit {
	s := c.lower
	quote := strings.IndexAny(s, "'\"`")
	// Try the start of the value, the text after its first quote, and the text after its first word. The last two must
	// be joined to the call by an operator or separator.
	for _, from := range [...]int{0, quote + 1, skipWhile(s, 0, isWordByte)} {
		i := skipWhile(s, from, func(c byte) bool { return isBlank(c) || oneOf(c, `'");}]-+*/|&,^%<>=?:(\{$`) })
		isJoined := from == 0 || strings.ContainsAny(s[from:i], ";-+*/|&,^%?")
		if !isJoined || i == len(s) {
			continue
		}
		end := skipWhile(s, i, func(c byte) bool { return isWordByte(c) || c == '.' })
		path := s[i:end]
		name := path[strings.LastIndexByte(path, '.')+1:]
		breaksOutOfString := from > 0 && from == quote+1
		if byteAt(s, end) == ')' && byteAt(s, i-1) == '(' { // the function's name is in parentheses, as in (alert)(1)
			end++
		}
		if !isScriptPayload(path, name, s[end:], breaksOutOfString) {
			continue
		}
		return Hit{
			Form:     formBreakout,
			At:       max(from-1, 0),
			Doubtful: from == 0 && i == 0 && isNameIn(c.Name, freeTextParams),
			Expect:   c.expectedBreakoutEcho(breaksOutOfString, quote),
		}
	}
	return Hit{}
}

// isScriptPayload reports whether a dotted path, followed by the text rest, is a call or an assignment that attacks
// use. name is the last element of path. More forms count if the value has first broken out of a quoted string.
func isScriptPayload(path, name, rest string, breaksOutOfString bool) bool {
	next := byteAt(rest, 0)
	isCall := next == '(' || next == '`'
	switch {
	// A property of the global object is reached by a computed name, as in top['alert'].
	case next == '[':
		return breaksOutOfString && (path == "top" || path == "window" || path == "self" || path == "this")
	case next == '=':
		return breaksOutOfString && (name == "location" || path == "location.href" || name == "onerror")
	case !isCall || !payloadFunctions[name] || len(rest) < 2:
		return false
	// These names are also ordinary words, so without a breakout they need a typical argument.
	case name == "alert" || name == "prompt" || name == "confirm":
		argument := rest[1:]
		return breaksOutOfString || isDigit(argument[0]) || oneOf(argument[0], `'"/`) ||
			strings.HasPrefix(argument, "document.")
	// Without a breakout, only eval and fetch count, and only with an argument that decodes or steals something.
	case !breaksOutOfString:
		return (name == "eval" || name == "fetch") &&
			strutil.ContainsAny(rest, "atob(", ".cookie", "fromcharcode", "location.hash")
	case name == "log":
		return path == "console.log"
	}
	// After a breakout, a call of any other payload function counts, except for these two.
	return name != "function" && name != "print"
}

// expectedBreakoutEcho returns the text that a vulnerable server would echo, starting at the quote. It returns "" if
// the value does not break out of a string.
func (c *Checker) expectedBreakoutEcho(breaksOutOfString bool, quote int) string {
	if !breaksOutOfString {
		return ""
	}
	return strings.Clone(substring(c.Text, quote, 60))
}
