package syntax

import (
	"strings"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// Editors post HTML, and statistics report the HTML of the element that a visitor has clicked. Such HTML has small
// scripts in its attributes, which this file tells apart from attacks.

var (
	// clickAttributes run their script only when the visitor uses the element.
	clickAttributes = wordSet("href onclick ondblclick onsubmit onchange")
	// pageAttributes are the other attributes in which ordinary pages have scripts.
	pageAttributes = wordSet("onmouseover onmouseout onmouseenter onmouseleave onmousedown onmouseup onkeydown " +
		"onkeyup onkeypress oninput onblur onfocus onload onerror")
	// articleElements are the elements with which the HTML of editors begins.
	articleElements = wordSet("p div section article h1 h2 h3 h4 h5 h6 ul ol table blockquote figure span strong font")

	// longerNames matches the names that merely contain the word for a dialog, such as showAlert.
	longerNames = lazyregexp.New(`\b[a-z_]{2,}(alert|prompt|confirm)|(alert|prompt)[a-z_]`)
	// clickIdioms matches what ordinary pages do on a click with the words of an attack. No match can contain a
	// further call, so removing it hides none.
	clickIdioms = lazyregexp.New(strings.Join([]string{
		// A dialog has a message that is not ASCII, or has three words.
		`(alert|confirm|prompt)\(\s*['"]` + messageText + `([^\x00-\x7f]| \w+ \w)` + messageText + `['"]\s*[,)]`,
		// A popup window has no address bar.
		`[,'"] ?location=(no|yes|0|1)\b`,
		// A button acts as a link.
		`location=['"](https?:)?[\w./?&=%#-]*['"]\s*(;|$)`,
		// CKEditor hides a mail address from robots.
		`location\.href='mailto:'\+string\.fromcharcode\([\d, ]+\)`,
	}, "|"))
)

const messageText = "[^'\"`(=\\[*\\\\]*"

// isAttackInAttribute reports whether the script in an attribute counts as an attack.
func (c *Checker) isAttackInAttribute(a attribute, script string, threshold scriptThreshold) bool {
	isPageAttribute := a.isQuoted && (clickAttributes[a.name] || pageAttributes[a.name])
	mayComeFromPage := c.Place == Body || (c.isWholeMarkup && isPageAttribute)
	if threshold == anyScript && !mayComeFromPage {
		return true
	}
	if selfFiringEvents[a.name] && threshold <= loadingScript {
		// Editors put every value in quotes, so one without them is an attack even in an article.
		if (threshold == anyScript || !a.isQuoted) && !adjustsOwnElement(script, a.isQuoted) {
			return true
		}
		if leavesPage(script) {
			return true
		}
	}
	threshold = max(threshold, loadingScript)
	if !threshold.isMetBy(script) {
		return false
	}
	if hasDisguisedCall(script) {
		return true
	}
	if clickAttributes[a.name] {
		script = clickIdioms.ReplaceAllLiteralString(script, " ")
	}
	return threshold.isMetBy(longerNames.ReplaceAllLiteralString(script, " "))
}

// leavesPage reports whether a script may take the visitor elsewhere, which is an attack if it runs without a click.
func leavesPage(script string) bool {
	return strutil.ContainsAny(script, "location", "open(", "submit(")
}

// adjustsOwnElement reports whether a handler looks like those that resize a picture or clear a field. They
// refer to their element, or call one of the page's functions without arguments.
func adjustsOwnElement(script string, isQuoted bool) bool {
	script = strings.TrimSpace(strings.TrimPrefix(script, "javascript:"))
	if strings.HasPrefix(script, "this.") ||
		strutil.ContainsAny(script, "(this", ",this)", ", this)", ";this.", "(value==") {
		return true
	}
	call := strings.TrimSuffix(script, ";")
	name, isCall := strings.CutSuffix(call, "()")
	if !isCall {
		name, isCall = strings.CutSuffix(call, "(event)")
	}
	return isQuoted && isCall && allOf(name, isWordByte) && !payloadFunctions[name]
}

// beginsOutsideTags reports whether a value makes no attempt to leave a tag or element of the application before its
// own first tag.
func beginsOutsideTags(s string) bool {
	before, after, _ := strings.Cut(s, "<")
	return !strings.ContainsAny(before, "'\"`>") && !strings.HasPrefix(after, "/")
}

// staysOnSite reports whether the attributes of an element are written as pages write them, and name no other site.
func staysOnSite(attributes string) bool {
	for a, end := readAttribute(attributes, 0); a.name != ""; a, end = readAttribute(attributes, end) {
		// Browsers drop tabs and line breaks from a URL, and read a backslash as a slash.
		mayNameSite := strutil.ContainsAny(a.value, "//", ":", `\`, "&#", "&sol", "&bsol", "&colon", "\t", "\n", "\r")
		if (a.hasValue && !a.isQuoted) || (mayNameSite && urlAttributes[a.name]) {
			return false
		}
	}
	return true
}

// isEditorHTML reports whether a text in lower case is HTML as an editor writes it. An editor escapes the code that an
// author quotes, so every tag in it is one that browsers obey. Markdown and wiki text do not escape their samples.
func isEditorHTML(s string) bool {
	rest, hasTag := strings.CutPrefix(strings.TrimSpace(s), "<")
	beginsAsArticle := hasTag && articleElements[rest[:skipWhile(rest, 0, isWordByte)]]
	// Some editors write no paragraphs, but only line breaks. A whole page is a template, which has scripts by design.
	return (beginsAsArticle || strutil.ContainsAny(s, "<br />", "<br/>")) &&
		!strutil.ContainsAny(s, "</html>", "```", "</syntaxhighlight>", "</nowiki>", "[/code]")
}
