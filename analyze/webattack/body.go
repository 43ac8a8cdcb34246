package webattack

import (
	"strings"

	"fengsui/analyze/webattack/syntax"
)

// body judges a body by what it looks like as well as by its declared type: applications do not all ask.
func (s *scanner) body(body, contentType string) {
	s.part, s.name = partBody, ""
	if hasPrefixFold(contentType, "multipart/") && s.multipart(body) {
		return
	}
	form := hasPrefixFold(contentType, "application/x-www-form-urlencoded")
	switch {
	case isUTF16(body) || strings.HasPrefix(body, gzipMagic):
		s.value(body)
	case isBinary(body, 256):
		if s.object(body); form {
			s.pairs(body)
		}
	case s.markup(body) || s.document(body):
		if form && strings.Contains(body, "&") && !strings.Contains(body, "\n") {
			s.pairs(body)
		}
	case form || looksLikeForm(body):
		s.pairs(body)
	default:
		s.value(body)
	}
}

func looksLikeForm(body string) bool {
	name, _, has := strings.Cut(body[:min(len(body), 64)], "=")
	return has && name != "" && plainName(name) && !strings.ContainsAny(strings.TrimSpace(body), " \n")
}

func trimStart(text string) string {
	return strings.TrimLeft(strings.TrimPrefix(text, "\xef\xbb\xbf"), " \t\r\n")
}

// document judges the values in JSON or XML, and tells whether text is such a document.
func (s *scanner) document(text string) bool {
	text = trimStart(text)
	if len(text) < 4 || len(s.layers) >= layersMax {
		return false
	}
	switch text[0] {
	case '{', '[':
		return s.inside(layerJSON, text, (*scanner).json)
	case '<':
		return (strings.HasPrefix(text, "<?xml") || hasPrefixFold(text, "<soap")) && s.inside(layerXML, text, (*scanner).xml)
	}
	return false
}

// markup is document for a whole body, which needs no declaration to be XML.
func (s *scanner) markup(body string) bool {
	body = trimStart(body)
	return len(body) > 4 && body[0] == '<' && body[1] != '%' && (body[1] != '?' || strings.HasPrefix(body, "<?xml")) && s.inside(layerXML, body, (*scanner).xml)
}

func (s *scanner) inside(l layer, text string, walk func(*scanner, string) bool) bool {
	name, secret := s.name, s.secret
	s.layers, s.secret = append(s.layers, l), secret || s.part != partFile && secretName(name)
	is := walk(s, text)
	s.layers, s.name, s.secret = s.layers[:len(s.layers)-1], name, secret
	return is
}

// json judges the strings of a document. It reads what Fastjson reads (single quotes, comments, bare keys) and what was cut off, and tells whether it met nothing
// else.
func (s *scanner) json(text string) bool {
	base := len(s.arena)
	defer func() { s.arena = s.arena[:base] }()
	var before byte // the last punctuation
	for i := 0; i < len(text) && s.work >= 0; i++ {
		switch c := text[i]; {
		case c == '"' || c == '\'':
			end := stringEnd(text, i)
			raw, next := text[i+1:end], trimStart(text[min(end+1, len(text)):])
			if comment, is := strings.CutPrefix(next, "/*"); is {
				_, after, _ := strings.Cut(comment[:min(len(comment), 256)], "*/")
				next = trimStart(after)
			}
			if next != "" && strings.IndexByte(":,]}/{[", next[0]) < 0 {
				return false
			}
			mark := len(s.arena)
			if strings.IndexByte(raw, '\\') >= 0 {
				s.arena = decodeString(s.arena, raw)
				raw = view(s.arena[mark:])
			}
			if i = end; strings.HasPrefix(next, ":") {
				if s.name = ""; !plainName(raw) {
					s.value(raw)
				}
				s.name = raw // stays on the arena
				continue
			}
			if hinted := before == ':' && isTypeKey(s.name); hinted || before == '[' && strings.HasPrefix(next, ",") && startsObject(next[1:], raw) {
				if h, found := s.checker.TypeHint(raw, hinted); found {
					s.note(h, raw)
				}
			}
			s.value(raw)
			s.arena = s.arena[:mark]
		case c == '{' && before == '{' && !strings.HasPrefix(text[i+1:], `"`): // a template; Fastjson takes an object as a key
			return false
		case strings.IndexByte("{}[]:,", c) >= 0:
			before = c
		case strings.HasPrefix(text[i:], "/*"):
			n := strings.Index(text[i+2:], "*/")
			if n < 0 {
				return false
			}
			i += n + 3
		case c > ' ' && syntax.MarksOf(text[i:i+1])&^(syntax.Dot|syntax.Plus) != 0:
			return false
		}
	}
	return true
}

func stringEnd(text string, open int) int {
	for i := open + 1; ; i++ {
		n := strings.IndexByte(text[i:], text[open])
		if n < 0 {
			return len(text)
		}
		i += n
		if before := text[open:i]; (len(before)-len(strings.TrimRight(before, `\`)))%2 == 0 {
			return i
		}
	}
}

func isTypeKey(key string) bool {
	return key == "@type" || key == "@class" || key == "$type" || key == "__type" || key == "@c"
}

// startsObject tells whether ["class", …] goes on as Jackson's wrapper does: with the object, or with a URL for its constructor.
func startsObject(rest, class string) bool {
	rest = trimStart(rest)
	return strings.HasPrefix(rest, "{") || strings.HasPrefix(rest, `"http`) && strings.HasSuffix(class, "Context")
}

// xml judges a document as a whole, and then its texts and attributes.
func (s *scanner) xml(text string) bool {
	whole := syntax.XXE.Set() | syntax.Deserialization.Set() | syntax.XSS.Set() | syntax.JNDI.Set()
	s.check(text, syntax.Markup, syntax.MarksOf(text), s.detector.on&whole)
	for text != "" && s.work >= 0 {
		content, rest, _ := strings.Cut(text, "<")
		s.xmlText(strings.TrimSpace(content))
		if data, is := strings.CutPrefix(rest, "![CDATA["); is {
			data, text, _ = strings.Cut(data, "]]>")
			s.value(data)
			continue
		}
		end := strings.IndexAny(rest, " \t\r\n>")
		if end < 0 {
			break
		}
		s.name, text = rest[:end], rest[end:]
		declaration := strings.HasPrefix(rest, "!") || strings.HasPrefix(rest, "?")
		for {
			i := strings.IndexAny(text, `"'>`)
			if i < 0 {
				return true
			}
			quote := text[i : i+1]
			if text = text[i+1:]; quote == ">" {
				break
			}
			if content, text, _ = strings.Cut(text, quote); !declaration {
				s.xmlText(content)
			}
		}
	}
	return true
}

func (s *scanner) xmlText(text string) {
	mark := len(s.arena)
	if strings.IndexByte(text, '&') >= 0 {
		s.arena = decodeEntities(s.arena, text)
		text = view(s.arena[mark:])
	}
	s.value(text)
	s.arena = s.arena[:mark]
}

// multipart judges the fields and files of a form. The boundary is taken from the body: servers differ in how they read it from the header.
func (s *scanner) multipart(body string) bool {
	if !strings.HasPrefix(body, "--") {
		body = body[strings.Index(body, "\n--")+1:]
	}
	boundary, rest, _ := strings.Cut(body, "\n")
	if boundary = strings.TrimRight(boundary, "\r \t"); len(boundary) < 3 || len(boundary) > 300 || !strings.HasPrefix(boundary, "--") {
		return false
	}
	mark := len(s.arena)
	s.arena = append(append(s.arena, '\n'), boundary...)
	for separator := view(s.arena[mark:]); rest != "" && s.spend(""); {
		var content, name, file string
		content, rest, _ = strings.Cut(rest, separator)
		_, rest, _ = strings.Cut(rest, "\n")
		for content != "" {
			var line string
			if line, content, _ = strings.Cut(content, "\n"); line == "" || line == "\r" {
				break
			}
			name, file = disposition(line, name, file)
		}
		content = strings.TrimSuffix(content, "\r")
		if s.part, s.name = partBody, ""; !plainName(name) {
			s.value(name)
		}
		if s.name = name; file != "" {
			s.file(file, content)
		} else if isBinary(content, 256) {
			s.object(content)
		} else {
			s.value(content)
		}
	}
	s.arena = s.arena[:mark]
	return true
}

// disposition takes the names of field and file from a line of a part's header. Of several the last counts, as in PHP.
func disposition(line, name, file string) (string, string) {
	for {
		key, rest, has := strings.Cut(line, "=")
		if !has {
			return name, file
		}
		end := ";"
		if rest = strings.TrimLeft(rest, " \t"); rest != "" && (rest[0] == '"' || rest[0] == '\'') {
			end, rest = rest[:1], rest[1:]
		}
		var value string
		rest = strings.TrimSuffix(rest, "\r")
		if value, line, _ = strings.Cut(rest, end); end != ";" && line != "" && line[0] != ';' && line[0] != ' ' { // a quote inside the name
			value, line = strings.TrimSuffix(rest, end), ""
		}
		switch key = strings.TrimSpace(key[strings.LastIndexAny(key, ";:")+1:]); {
		case strings.EqualFold(key, "name"):
			name = value
		case hasPrefixFold(key, "filename"):
			file = value
		}
	}
}

// file judges an uploaded file and its name.
func (s *scanner) file(name, content string) {
	if !s.spend(content[:len(content)/8]) { // most of it is only searched for a few bytes
		return
	}
	s.part, s.name = partFile, name
	if i := max(strings.Index(name, "../"), strings.Index(name, `..\`)); i == 0 || i > 0 && (name[i-1] == '/' || name[i-1] == '\\') {
		s.note(syntax.Hit{Class: syntax.Traversal, Form: formStoredElsewhere}, name)
	}
	s.value(name)
	s.put(name, content)
	if strings.Contains(name, "%") {
		s.peel(layerURL, decodePath, name, func(s *scanner, name string) { s.put(name, content) })
	}
	switch start := trimStart(content); {
	case syntax.IsObject(content):
		s.object(content)
	case strings.HasPrefix(start, "<?xml") || strings.HasPrefix(start, "<svg") || strings.HasPrefix(start, "<!DOCTYPE") && !hasPrefixFold(start, "<!DOCTYPE html"):
		s.check(start, syntax.Markup, syntax.MarksOf(start), s.detector.on&(syntax.XXE.Set()|syntax.XSS.Set()|syntax.Deserialization.Set()))
	}
}

// put judges content that the server is asked to store under a name.
func (s *scanner) put(name, content string) {
	if h, found := s.checker.File(name, content); found && (s.part == partFile || h.At > 0 || strings.HasPrefix(content, "<%") || strings.HasPrefix(content, "<?p") || strings.HasPrefix(content, "<jsp")) {
		part := s.part
		s.part, s.name = partFile, name
		s.note(h, content)
		s.part = part
	}
}
