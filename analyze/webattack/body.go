package webattack

import (
	"strings"

	"fengsui/analyze/webattack/syntax"
	"fengsui/internal/strutil"
)

// scanBody scans a request body for attacks. It goes by both the content and the declared type, because not all
// applications check the type.
//
// Throughout this file, s.part is the part of the request being scanned, and s.name is the name of the parameter that
// holds the current value. s.name is empty while the text belongs to no parameter, as when a name itself is scanned.
func (s *scanner) scanBody(body, contentType string) {
	s.part = partBody
	s.name = ""
	if strutil.HasPrefixFold(contentType, "multipart/") && s.scanMultipart(body) {
		return
	}
	isForm := strutil.HasPrefixFold(contentType, "application/x-www-form-urlencoded")
	switch {
	// These encodings would look binary, but scanValue decodes them and scans the result.
	case isUTF16(body) || strings.HasPrefix(body, gzipMagic):
		s.scanValue(body)
	case isBinary(body, binarySniffBytes):
		s.scanBinary(body)
		if isForm {
			s.scanPairs(body)
		}
	// These calls scan the body if it is XML or JSON, and report whether it was.
	case s.scanXMLBody(body) || s.scanDocument(body):
		// A one-line document that is declared as a form may be parsed as a form too.
		if isForm && strings.Contains(body, "&") && !strings.Contains(body, "\n") {
			s.scanPairs(body)
		}
	case isForm || looksLikeForm(body):
		s.scanPairs(body)
	default:
		s.scanValue(body)
	}
}

// binarySniffBytes is how many leading bytes decide whether content is binary.
const binarySniffBytes = 256

// looksLikeForm reports whether body begins with "name=" and has no white space inside.
func looksLikeForm(body string) bool {
	name, _, hasEquals := strings.Cut(body[:min(len(body), 64)], "=")
	return hasEquals && name != "" && isPlainName(name) && !strings.ContainsAny(strings.TrimSpace(body), " \n")
}

func trimBOMAndSpace(text string) string {
	return strings.TrimLeft(strings.TrimPrefix(text, "\xef\xbb\xbf"), " \t\r\n")
}

// scanDocument scans the values of a JSON or XML document, and reports whether text is such a document.
func (s *scanner) scanDocument(text string) bool {
	text = trimBOMAndSpace(text)
	if len(text) < 4 {
		return false
	}
	switch text[0] {
	case '/':
		start := skipJSONFiller(text)
		return (strings.HasPrefix(start, "{") || strings.HasPrefix(start, "[")) &&
			s.scanContainer(layerJSON, text, (*scanner).scanJSON)
	case '{', '[':
		return s.scanContainer(layerJSON, text, (*scanner).scanJSON)
	case '<':
		return (strings.HasPrefix(text, "<?xml") || strutil.HasPrefixFold(text, "<soap")) &&
			s.scanContainer(layerXML, text, (*scanner).scanXML)
	}
	return false
}

// scanXMLBody is like scanDocument for a whole body, which counts as XML even without an XML declaration.
func (s *scanner) scanXMLBody(body string) bool {
	body = trimBOMAndSpace(body)
	// XML begins with a tag, but not with a server-side script tag such as "<%" or "<?php".
	if len(body) <= 4 || body[0] != '<' {
		return false
	}
	isScriptTag := body[1] == '%' || (body[1] == '?' && !strings.HasPrefix(body, "<?xml"))
	if isScriptTag {
		return false
	}
	return s.scanContainer(layerXML, body, (*scanner).scanXML)
}

// scanContainer calls walk on a JSON or XML document, and then restores the scanner's state. During the walk,
// containerLayer is added to s.layers, the stack of encodings and containers that enclose the current value. If the
// document is the value of a secret parameter, such as a password, all values inside it are secret too.
func (s *scanner) scanContainer(containerLayer layer, text string, walk func(*scanner, string) bool) bool {
	if len(s.layers) >= decodingDepthMax {
		s.isTooDeep = true
		return false
	}
	name, secret := s.name, s.inSecret
	s.layers = append(s.layers, containerLayer)
	if !secret && s.part != partFile {
		s.inSecret = isSecretName(name)
	}
	outerKeys := s.keys
	s.keys.enterDocument(name)
	ok := walk(s, text)
	s.keys = outerKeys
	s.layers = s.layers[:len(s.layers)-1]
	s.name = name
	s.inSecret = secret
	return ok
}

// scanJSON scans the strings of a JSON document. It accepts Fastjson's extensions (single quotes, comments, bare keys)
// and truncated input, and reports whether text contained only such syntax.
func (s *scanner) scanJSON(text string) bool {
	// Decoded strings are pushed onto the arena, a stack of bytes, and popped when they have been scanned.
	initialArenaLen := len(s.arena)
	wasInArray := s.inJSONArray
	defer func() {
		s.arena = s.arena[:initialArenaLen]
		s.inJSONArray = wasInArray
	}()
	var lastPunct byte // the last punctuation character
	// s.budgetLeft limits the work for one request. Each scanned value reduces it by its length and a fixed cost.
	for i := 0; i < len(text) && s.budgetLeft >= 0; i++ {
		switch c := text[i]; {
		case c == '"' || c == '\'':
			end := stringEnd(text, i)
			value := text[i+1 : end]
			next := skipJSONFiller(text[min(end+1, len(text)):])
			// If anything but JSON punctuation follows the string, this is not JSON.
			if next != "" && strings.IndexByte(":,]}/{[", next[0]) < 0 {
				return false
			}
			arenaLen := len(s.arena)
			if strings.IndexByte(value, '\\') >= 0 {
				s.arena = decodeString(s.arena, value)
				value = unsafeString(s.arena[arenaLen:])
			}
			i = end
			// A string before a colon is a key. It names the values that follow. The key itself is scanned only if it
			// contains more than the characters of an ordinary name.
			if strings.HasPrefix(next, ":") {
				s.name = ""
				if !isPlainName(value) {
					s.scanValue(value)
				}
				s.name = value // the decoded key stays on the arena
				s.keys.pending = value
				continue
			}
			// The string may name a class to instantiate: as the value of a type key, or as the first element of a
			// Jackson wrapper array.
			isTypeKeyValue := lastPunct == ':' && isTypeKey(s.name)
			isWrapperClass := lastPunct == '[' && strings.HasPrefix(next, ",") && isJacksonWrapper(next[1:], value)
			if isTypeKeyValue || isWrapperClass {
				if h, found := s.checker.CheckTypeHint(value, isTypeKeyValue); found {
					s.recordHit(h, value)
				}
			}
			s.scanValue(value)
			s.arena = s.arena[:arenaLen]
		case c == '{' && lastPunct == '{' && !strings.HasPrefix(text[i+1:], `"`):
			// "{{" begins a template, not JSON. The exception is an object used as a key, which Fastjson accepts.
			return false
		case strings.IndexByte("{}[]:,", c) >= 0:
			lastPunct = c
			s.keys.readPunctuation(c)
			if c != ',' {
				s.inJSONArray = c == '['
			}
		case c == '/':
			comment, after, isComment := cutJSONComment(text[i:])
			if !isComment {
				return false
			}
			// An application that logs the document, or does not take it for JSON, sees the comment too.
			s.scanValue(comment)
			i = len(text) - len(after) - 1
		// Outside strings, only the characters of numbers, literals and bare keys may occur. MarksOf returns the
		// classes of special characters in a text.
		case c > ' ' && syntax.MarksOf(text[i:i+1])&^(syntax.Dot|syntax.Plus) != 0:
			return false
		}
	}
	return true
}

// cutJSONComment splits text after the comment with which it begins. A block comment must be closed.
func cutJSONComment(text string) (comment, after string, isComment bool) {
	switch {
	case strings.HasPrefix(text, "/*"):
		return strings.Cut(text[len("/*"):], "*/")
	case strings.HasPrefix(text, "//"):
		comment, after, _ = strings.Cut(text[len("//"):], "\n")
		return comment, after, true
	}
	return "", "", false
}

// skipJSONFiller returns text without its leading comments, white space and control characters.
func skipJSONFiller(text string) string {
	for {
		for text != "" && text[0] <= ' ' {
			text = text[1:]
		}
		_, after, isComment := cutJSONComment(text)
		if !isComment {
			return text
		}
		text = after
	}
}

// stringEnd returns the index of the unescaped quote that closes the string opened at text[open], or len(text) if there
// is none.
func stringEnd(text string, open int) int {
	for i := open + 1; ; i++ {
		n := strings.IndexByte(text[i:], text[open])
		if n < 0 {
			return len(text)
		}
		i += n
		before := text[open:i]
		backslashes := len(before) - len(strings.TrimRight(before, `\`))
		if backslashes%2 == 0 { // the quote is not escaped
			return i
		}
	}
}

func isTypeKey(key string) bool {
	return key == "@type" || key == "@class" || key == "$type" || key == "__type" || key == "@c"
}

// isJacksonWrapper reports whether ["class", …] continues like Jackson's wrapper array: with the object, or with a URL
// for its constructor.
func isJacksonWrapper(rest, class string) bool {
	rest = skipJSONFiller(rest)
	if strings.HasPrefix(rest, "{") {
		return true
	}
	return strings.HasPrefix(rest, `"http`) && strings.HasSuffix(class, "Context")
}

// scanXML scans a document as a whole, and then its text nodes and attribute values. It accepts any text, and so always
// returns true.
func (s *scanner) scanXML(text string) bool {
	documentClasses := syntax.XXE.Set() | syntax.Deserialization.Set() | syntax.XSS.Set() | syntax.JNDI.Set()
	// Check the whole document only for the attack classes above. syntax.Markup tells the checker to expect tags.
	s.check(text, syntax.Markup, syntax.MarksOf(text), s.detector.enabled&documentClasses)
	s.checkEncodedSQL(text)
	for text != "" && s.budgetLeft >= 0 {
		content, rest, _ := strings.Cut(text, "<")
		s.scanXMLText(strings.TrimSpace(content))
		if data, isCDATA := strings.CutPrefix(rest, "![CDATA["); isCDATA {
			data, text, _ = strings.Cut(data, "]]>")
			s.scanValue(data)
			continue
		}
		// The tag's name becomes the parameter name of its attribute values and of the text that follows.
		end := strings.IndexAny(rest, " \t\r\n>")
		if end < 0 {
			break
		}
		s.name = rest[:end]
		text = rest[end:]
		// Scan the quoted attribute values up to the end of the tag, except in declarations.
		isDeclaration := strings.HasPrefix(rest, "!") || strings.HasPrefix(rest, "?")
		for {
			i := strings.IndexAny(text, `"'>`)
			if i < 0 {
				return true
			}
			quote := text[i : i+1]
			text = text[i+1:]
			if quote == ">" {
				break
			}
			content, text, _ = strings.Cut(text, quote)
			if !isDeclaration {
				s.scanXMLText(content)
			}
		}
	}
	return true
}

func (s *scanner) scanXMLText(text string) {
	arenaLen := len(s.arena)
	if strings.IndexByte(text, '&') >= 0 {
		s.arena = decodeEntities(s.arena, text)
		text = unsafeString(s.arena[arenaLen:])
	}
	s.scanValue(text)
	s.arena = s.arena[:arenaLen]
}

// checkEncodedSQL looks for SQL in the parts of a value or a document that write letters as numeric references, as in
// "&#83;ELECT". No editor and no XML library does that, so such SQL gets no benefit of the doubt.
func (s *scanner) checkEncodedSQL(text string) {
	if !hasNeedlessReference(text) {
		return
	}
	outerName, wasSecret := s.name, s.inSecret
	s.inSecret = wasSecret || isSecretName(outerName)
	for piece := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '<' || r == '>' || r == '"' }) {
		if !hasNeedlessReference(piece) {
			if !s.inSecret {
				// The piece names the element or attribute of the next one.
				s.name = strings.TrimSuffix(piece[strings.LastIndexByte(piece, ' ')+1:], "=")
			}
			continue
		}
		if !s.spendBudget(piece) {
			break
		}
		s.decodeLayer(layerEntities, decodeEntities, piece, func(s *scanner, decoded string) {
			if h, found := s.checker.CheckEncodedSQL(decoded); found {
				s.recordHit(h, decoded)
			}
		})
	}
	s.name = outerName
	s.inSecret = wasSecret
}

// scanMultipart scans the fields and files of a form, and reports whether body is multipart. It takes the boundary from
// the body, because servers differ in how they read it from the header.
func (s *scanner) scanMultipart(body string) bool {
	// Skip any preamble before the first boundary line. If there is no such line, Index returns -1 and body stays
	// unchanged.
	if !strings.HasPrefix(body, "--") {
		body = body[strings.Index(body, "\n--")+1:]
	}
	boundary, rest, _ := strings.Cut(body, "\n")
	boundary = strings.TrimRight(boundary, "\r \t")
	if len(boundary) < 3 || len(boundary) > 300 || !strings.HasPrefix(boundary, "--") {
		return false
	}
	arenaLen := len(s.arena)
	// Parts are separated by a newline and the boundary. Build that string on the arena to avoid an allocation.
	s.arena = append(append(s.arena, '\n'), boundary...)
	separator := unsafeString(s.arena[arenaLen:])
	for rest != "" {
		if !s.spendBudget("") { // each part has a fixed cost, even if it is empty
			break
		}
		var content, name, fileName string
		content, rest, _ = strings.Cut(rest, separator)
		// Skip the remainder of the boundary line.
		_, rest, _ = strings.Cut(rest, "\n")
		// Read the part's headers, up to the empty line.
		for content != "" {
			var line string
			line, content, _ = strings.Cut(content, "\n")
			if line == "" || line == "\r" {
				break
			}
			name, fileName = parseDisposition(line, name, fileName)
		}
		content = strings.TrimSuffix(content, "\r")
		s.part = partBody
		s.name = ""
		if !isPlainName(name) {
			s.scanValue(name)
		}
		s.name = name
		if fileName != "" {
			s.scanFile(fileName, content)
		} else if isBinary(content, binarySniffBytes) {
			s.scanBinary(content)
		} else {
			s.scanValue(content)
		}
	}
	s.arena = s.arena[:arenaLen]
	return true
}

// parseDisposition updates the field name and file name from one header line of a part. If a name is given more than
// once, the last one wins, as in PHP.
func parseDisposition(line, name, fileName string) (string, string) {
	for {
		key, rest, hasEquals := strings.Cut(line, "=")
		if !hasEquals {
			return name, fileName
		}
		terminator := ";"
		rest = strings.TrimLeft(rest, " \t")
		if rest != "" && (rest[0] == '"' || rest[0] == '\'') {
			terminator = rest[:1]
			rest = rest[1:]
		}
		var value string
		rest = strings.TrimSuffix(rest, "\r")
		value, line, _ = strings.Cut(rest, terminator)
		// More text follows the quote directly, so the quote was part of the value. Take the rest of the line.
		if terminator != ";" && line != "" && line[0] != ';' && line[0] != ' ' {
			value = strings.TrimSuffix(rest, terminator)
			line = ""
		}
		// The key is the text between the last ";" or ":" and the equals sign.
		key = strings.TrimSpace(key[strings.LastIndexAny(key, ";:")+1:])
		switch {
		case strings.EqualFold(key, "name"):
			name = value
		case strutil.HasPrefixFold(key, "filename"):
			fileName = value
		}
	}
}

// scanFile scans an uploaded file and its name.
func (s *scanner) scanFile(name, content string) {
	// Charge only an eighth of the size to the request's scan budget, because most of a file is merely searched, not
	// parsed.
	if !s.spendBudget(content[:len(content)/8]) {
		return
	}
	s.part = partFile
	s.name = name
	// Look for ".." as a whole path element.
	i := max(strings.Index(name, "../"), strings.Index(name, `..\`))
	followsSeparator := i > 0 && (name[i-1] == '/' || name[i-1] == '\\')
	if i == 0 || followsSeparator {
		s.recordHit(syntax.Hit{Class: syntax.Traversal, Form: formUploadTraversal}, name)
	}
	s.scanValue(name)
	s.scanUpload(name, content)
	// Check the upload again under its percent-decoded name.
	if strings.Contains(name, "%") {
		s.decodeLayer(layerURL, decodePath, name, func(s *scanner, name string) { s.scanUpload(name, content) })
	}
	// Serialized objects and XML files are also checked for the attacks that target their parsers.
	switch start := trimBOMAndSpace(content); {
	case syntax.IsSerializedObject(content):
		s.scanBinary(content)
	case strings.HasPrefix(start, "<?xml"),
		strings.HasPrefix(start, "<svg"),
		strings.HasPrefix(start, "<!DOCTYPE") && !strutil.HasPrefixFold(start, "<!DOCTYPE html"):
		s.check(start, syntax.Markup, syntax.MarksOf(start),
			s.detector.enabled&(syntax.XXE.Set()|syntax.XSS.Set()|syntax.Deserialization.Set()))
		s.checkEncodedSQL(start)
	}
}

// scanUpload scans content that the server is asked to store under the given name: a multipart file, or the body of a
// PUT request. A hit in a multipart file always counts. A hit in a PUT body counts only if the content has a
// server-side script tag.
func (s *scanner) scanUpload(name, content string) {
	h, found := s.checker.File(name, content)
	if !found {
		return
	}
	// h.At is the offset of the script tag. It is also 0 if there is no tag, so offset 0 needs its own check.
	beginsWithScriptTag := strings.HasPrefix(content, "<%") || strings.HasPrefix(content, "<?p") ||
		strings.HasPrefix(content, "<jsp")
	hasScriptTag := h.At > 0 || beginsWithScriptTag
	isMultipartFile := s.part == partFile
	if isMultipartFile || hasScriptTag {
		part := s.part
		s.part = partFile
		s.name = name
		s.recordHit(h, content)
		s.part = part
	}
}
