package syntax

import (
	"html"
	"strings"

	libinjection "github.com/corazawaf/libinjection-go"
)

var (
	formScript     = Form{"a script element", "script 标签"}
	formHandler    = Form{"an event handler attribute", "事件处理属性"}
	formScriptURL  = Form{"a URL that runs script", "可执行脚本的 URL"}
	formElement    = Form{"an element that loads other content", "加载外部内容的标签"}
	formBareScript = Form{"script for the visitor's browser", "在访问者浏览器中运行的脚本"}
	formBreakout   = Form{"script that leaves a quoted string", "跳出字符串的脚本"}
)

var (
	// selfFiring events need no click.
	selfFiring = words("onerror onload onfocus onfocusin ontoggle onbeforetoggle onstart onbegin onanimationstart onanimationend ontransitionend onpageshow " +
		"onloadstart oncanplay onscroll onresize onhashchange onreadystatechange")
	urlAttributes = words("href src action formaction data xlink:href background poster to values from content code lowsrc dynsrc")
	loaders       = words("iframe frame object embed applet base meta link form svg math style isindex frameset")
	dialogs       = words("alert prompt confirm eval settimeout setinterval fetch import print atob function write writeln log fromcharcode")

	// stealing is what script does to a visitor, or to hide itself; probing is how a tester sees that it runs.
	stealing = []string{".cookie", "eval(", "atob(", "fromcharcode", "localstorage", "sendbeacon", "unescape(", "constructor"}
	probing  = []string{"alert", "prompt", "confirm(", "confirm`", "document.domain", "fetch(", "import(", "location=", "top[", "window[", "self[", `\u00`, "[][", "[]+[]", "${eval"}
)

// interest is how plainly script must be hostile to count.
type interest uint8

const (
	anyScript interest = iota
	hostileScript
	stealingScript
)

func (n interest) met(script string) bool {
	return n == anyScript || indexAny(script, stealing) >= 0 || n == hostileScript && indexAny(script, probing) >= 0
}

func (c *Checker) xss() Hit {
	need := anyScript
	if c.Place == Markup {
		need = hostileScript
	}
	if c.Marks&Angle != 0 {
		if h := c.elements(c.low, need); h.found() {
			return h
		}
	}
	if c.Place == Markup {
		return Hit{}
	}
	if script, is := scriptURL(c.low); is && c.Marks&Colon != 0 && (hostileScript.met(script) || c.Place == Query && hasAny(script, "=", "//")) {
		return Hit{Form: formScriptURL}
	}
	if c.Marks&(Paren|Quote) == 0 {
		return Hit{}
	}
	// Markdown and BBCode make links of these.
	for _, link := range [...]string{"](javascript:", "=javascript:", "]javascript:", `="javascript:`} {
		if i := strings.Index(c.low, link); i >= 0 && hostileScript.met(window(c.low, i, 200)) {
			return Hit{Form: formScriptURL, At: i}
		}
	}
	if startsAny(c.low, "window[", "self[", "top[", "this[", "document.location", "document.write(", "new image", "[].", "[][", "(![]") && hostileScript.met(c.low) {
		return Hit{Form: formBareScript, Doubtful: named(c.Name, freeText)}
	}
	if h := c.looseHandler(); h.found() {
		return h
	}
	return c.looseScript()
}

// xssInText looks again at a text for people. Outside its code samples, script counts if it steals, or if it ends a short comment.
func (c *Checker) xssInText(first Hit) Hit {
	text := c.withoutSamples()
	h := c.elements(text, stealingScript)
	if h.found() && (len(text) > 2000 || prose(text[h.At:]) == 0 || hasAny(window(text, h.At, 300), "//")) {
		h.Class = XSS
		return h
	}
	lead := strings.TrimSpace(text[:first.At])
	if text == c.low && len(text) < 400 && at(text, first.At) == '<' && prose(text[first.At:]) == 0 && !strings.Contains(lead, "<") &&
		!strings.HasSuffix(lead, ":") && !strings.HasSuffix(lead, "：") {
		first.Doubtful = false
		return first
	}
	return Hit{}
}

// elements reads the tags of a value as a browser does.
func (c *Checker) elements(s string, need interest) Hit {
	for i := 0; i < len(s); i++ {
		n := strings.IndexByte(s[i:], '<')
		if n < 0 {
			break
		}
		if i += n; !letter(at(s, i+1)) {
			continue
		}
		end := skip(s, i+1, func(c byte) bool { return !blank(c) && c != '/' && c != '>' && c != '<' })
		name := s[i+1 : end]
		name = name[strings.LastIndexByte(name, ':')+1:]
		form, next, attributes := c.attributes(s, end, need)
		switch {
		case form.EN != "":
		case name == "script":
			body, _, _ := strings.Cut(window(s, next, 1000), "</script")
			if !isInertScript(s[:i], s[end:next], body) && need.met(body) {
				form = formScript
			}
		case need == anyScript && loaders[name] && attributes > 0 && (c.Place != Body && name != "svg" && name != "math" || leaves(s[:i])):
			if is := libinjection.IsXSS(s[i:next]); is || name == "form" {
				form = formElement
			}
		case need == anyScript && i == 0 && redirectsOrImports(name, s[end:next], s[next:], attributes):
			form = formElement
		}
		if form.EN != "" {
			return Hit{Form: form, At: i, Expect: strings.Clone(window(c.Text, i, min(max(next-i, 24), 80)))}
		}
		// A quote that is never closed would hide what follows.
		if i = end - 1; strings.IndexByte(s[end:next], '<') < 0 || next-end > 512 {
			i = next - 1
		}
	}
	return Hit{}
}

// isInertScript reports whether a script element holds data, or nothing that would run. before is the text before it.
func isInertScript(before, attributes, body string) bool {
	if hasAny(attributes, "json", "template") {
		return true
	}
	hasSource := strings.Contains(attributes, "src") || strings.Contains(attributes, "href")
	return !hasSource && !hasAny(body, "(", "=", "`") && !leaves(before)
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

// leaves tells whether a value begins by closing the tag that it is put into.
func leaves(lead string) bool {
	lead = strings.TrimRight(window(lead, 0, 64), " ")
	open := strings.IndexByte(lead, '<')
	return len(lead) < 64 && strings.HasSuffix(lead, ">") && (open < 0 || at(lead, open+1) == '/')
}

// attributes reads the rest of a tag. It returns what is dangerous in it, where it ends, and how many attributes have values.
func (c *Checker) attributes(s string, i int, need interest) (form Form, end, count int) {
	for {
		if i = skip(s, i, func(c byte) bool { return blank(c) || c == '/' }); i >= len(s) || s[i] == '>' {
			return form, min(i+1, len(s)), count
		}
		nameEnd := skip(s, i+1, func(c byte) bool { return !blank(c) && c != '=' && c != '>' && c != '/' })
		name := s[i:nameEnd]
		if i = skip(s, nameEnd, blank); at(s, i) != '=' {
			continue
		}
		var value string
		value, i = attributeValue(s, i+1)
		if count++; form.EN == "" {
			form = c.attribute(name, value, need)
		}
	}
}

func attributeValue(s string, i int) (value string, end int) {
	i = skip(s, i, blank)
	if quote := at(s, i); quote == '"' || quote == '\'' || quote == '`' {
		value, _, _ = strings.Cut(s[i+1:], s[i:i+1])
		return value, min(i+len(value)+2, len(s))
	}
	end = skip(s, i, func(c byte) bool { return !blank(c) && c != '>' })
	return s[i:end], end
}

func (c *Checker) attribute(name, value string, need interest) Form {
	handler := len(name) > 4 && strings.HasPrefix(name, "on")
	if !handler && !urlAttributes[name] && name != "srcdoc" && name != "style" {
		return Form{}
	}
	if hasAny(value, "&#", "&colon;", "&tab;", "&newline;", "&lpar;", "&lt;") {
		value = strings.ToLower(html.UnescapeString(strings.NewReplacer("&tab;", "", "&newline;", "").Replace(value)))
	}
	if need == anyScript && c.Place == Body && (!selfFiring[name] || strings.HasPrefix(value, "this.") || strings.Contains(value, "(this")) {
		need = hostileScript // editors write onclick="window.print()" and onload="resize(this)"
	}
	switch {
	case handler:
		if hasAny(value, "(", "`", "=", "alert", "eval") && need.met(value) {
			return formHandler
		}
	case name == "srcdoc":
		if strings.Contains(value, "<") && need.met(value) {
			return formScript
		}
	case name == "style":
		if hasAny(value, "expression(", "javascript:", "-moz-binding") && need.met(value) {
			return formScriptURL
		}
	default:
		if _, url, refresh := strings.Cut(value, "url="); refresh && name == "content" {
			value = url
		}
		if script, is := scriptURL(value); is && need.met(script) {
			return formScriptURL
		}
	}
	return Form{}
}

// scriptURL returns the script that a URL runs. Browsers pass over control characters in the scheme.
func scriptURL(url string) (script string, is bool) {
	var scheme [10]byte
	n := 0
	for i := skip(url, 0, blank); i < len(url); i++ {
		switch c := url[i]; {
		case c == ':':
			script = url[i+1:]
			switch string(scheme[:n]) {
			case "javascript", "vbscript", "livescript":
				if strings.Contains(script, "msgbox") {
					return "alert(", true
				}
				return script, hasAny(script, "(", "`", "=") && (!strings.HasPrefix(script, "void") || len(script) > 10) && (at(script, 0) != ' ' || prose(script) == 0)
			case "data":
				if startsAny(script, "text/html;base64", "text/javascript", "application/javascript", "application/x-javascript") {
					return "eval(" + window(script, 0, 64), true
				}
				return script, startsAny(script, "text/html", ",") && hasAny(script, "<", "(")
			}
			return "", false
		case c < ' ':
		case n == len(scheme) || !letter(c):
			return "", false
		default:
			scheme[n] = c
			n++
		}
	}
	return "", false
}

// looseHandler finds a handler in a value that lands inside the application's own tag: x" onfocus="…
func (c *Checker) looseHandler() Hit {
	s := c.low
	if c.Marks&Equals == 0 {
		return Hit{}
	}
	s = s[:skip(s, 0, func(c byte) bool { return c != '<' })]
	for i, tries := 1, 0; i < len(s) && tries < 16; i++ {
		if s[i] != 'o' || at(s, i+1) != 'n' || !blank(s[i-1]) && !oneOf(s[i-1], "\"'`/") {
			continue
		}
		end := skip(s, i, letter)
		equals := skip(s, end, blank)
		if end-i < 5 || at(s, equals) != '=' {
			continue
		}
		tries++
		value, _ := attributeValue(c.low, equals+1)
		if hasAny(value, "(", "`", "=") && (strings.ContainsAny(s[:i], `"'`) || hostileScript.met(value)) && libinjection.IsXSS("<a "+s[i:end]+"=x>") {
			return Hit{Form: formHandler, At: i, Expect: strings.Clone(window(c.Text, max(0, i-2), 60))}
		}
	}
	return Hit{}
}

// looseScript finds a call in a value that lands inside the application's own script: ';alert(1)//
func (c *Checker) looseScript() Hit {
	s := c.low
	quote := strings.IndexAny(s, "'\"`")
	for _, from := range [...]int{0, quote + 1, skip(s, 0, wordByte)} {
		i := skip(s, from, func(c byte) bool { return blank(c) || oneOf(c, `'");}]-+*/|&,^%<>=?:(\{$`) })
		if from > 0 && !strings.ContainsAny(s[from:i], ";-+*/|&,^%?") || i == len(s) {
			continue
		}
		end := skip(s, i, func(c byte) bool { return wordByte(c) || c == '.' })
		path := s[i:end]
		name := path[strings.LastIndexByte(path, '.')+1:]
		left := from > 0 && from == quote+1
		if at(s, end) == ')' && at(s, i-1) == '(' { // (alert)(1)
			end++
		}
		switch next := at(s, end); {
		case next == '[' && left && (path == "top" || path == "window" || path == "self" || path == "this"):
		case next == '=' && left && (name == "location" || path == "location.href" || name == "onerror"):
		case next != '(' && next != '`' || !dialogs[name] || len(s) < end+2:
			continue
		case name == "alert" || name == "prompt" || name == "confirm":
			if !left && !digit(s[end+1]) && !oneOf(s[end+1], `'"/`) && !strings.HasPrefix(s[end+1:], "document.") {
				continue
			}
		case !left && (name != "eval" && name != "fetch" || !hasAny(s[end:], "atob(", ".cookie", "fromcharcode", "location.hash")):
			continue
		case name == "function" || name == "print" || name == "log" && path != "console.log":
			continue
		}
		return Hit{Form: formBreakout, At: max(from-1, 0), Doubtful: from == 0 && i == 0 && named(c.Name, freeText), Expect: c.breakout(left, quote)}
	}
	return Hit{}
}

func (c *Checker) breakout(left bool, quote int) string {
	if !left {
		return ""
	}
	return strings.Clone(window(c.Text, quote, 60))
}
