package normalize

import (
	"bytes"

	"fengsui/capture/event"
)

// deriveFields writes the fields that follow from those already written, so that mapping packs, which describe log
// formats, need not map them. p is nil if no pack matched.
func (ps *parseState) deriveFields(p *pack) {
	if f := ps.event.Find(event.URLOriginal); f != nil {
		ps.deriveURLParts(ps.splitRequestLine(ps.event.Raw(f)))
	}
	// Derive the log source (the product and service by which Sigma rules select events) if no pack matched, or only a
	// generic one. A generic pack is selected neither by a program name nor by a marker (an identifying substring of
	// the line).
	if p == nil || len(p.programs)+len(p.markers) == 0 {
		ps.deriveLogSource()
	}
	// In a device's log, the word after the timestamp is a host name and not a level.
	if p == nil || !p.isDevice {
		ps.deriveLevel()
	}
}

// deriveLevel writes the log level that follows the timestamp of an application's line, unless the pack wrote one.
func (ps *parseState) deriveLevel() {
	word := ps.header.Level
	// A header with a timestamp but no host name is an application's. Try the other level notations that applications
	// use.
	if len(word) == 0 && ps.header.Host == nil && !ps.header.Time.IsZero() {
		word = levelLetter(ps.header.Line, trim(ps.header.Body))
		if len(word) == 0 {
			word = celeryLevel(ps.header.Body)
		}
	}
	if len(word) == 0 || ps.event.Find(event.LogLevel) != nil {
		return
	}
	ps.event.Bytes(event.LogLevel, toLower(ps, word))
	// Unless the event has a severity already, translate the level word with the lookup table that all packs share.
	if tables, err := sharedTables(); err == nil && ps.event.Severity == event.SeverityNone {
		severityName, _ := tables["level"].lookup(word)
		ps.event.Severity = severityByName[severityName]
	}
}

// celeryLevel finds the level in Celery's "[time: ERROR/ForkPoolWorker-2]".
func celeryLevel(body []byte) []byte {
	head, _, closed := bytes.Cut(body[:min(len(body), 80)], []byte("]"))
	word, _, hasWorkerName := bytes.Cut(head[bytes.LastIndexByte(head, ' ')+1:], []byte("/"))
	if !closed || !hasWorkerName || levelWords.get(word) == 0 {
		return nil
	}
	return word
}

// levelLetter finds a one-letter level: "[E]" after the timestamp, or glog's "E1203 " as part of it. A letter on its
// own is ignored, because it may be a word.
func levelLetter(line, body []byte) []byte {
	var letter []byte
	switch {
	case len(body) > 2 && body[0] == '[' && body[2] == ']':
		letter = body[1:2]
	case len(line) > 5 && line[5] == ' ' && matchDigits.accepts(line[1:5]):
		letter = line[:1]
	}
	// The letters stand for fatal, error, warning, info and debug.
	if !bytes.ContainsAny(letter, "FEWID") {
		return nil
	}
	return letter
}

// splitRequestLine handles a URL field that holds a request line such as "GET /a HTTP/1.1". It splits the line into
// fields and returns the URL.
func (ps *parseState) splitRequestLine(url []byte) []byte {
	methodEnd := bytes.IndexByte(url, ' ')
	// A request line has a method of at least three capital letters, then the URL, then the version.
	if methodEnd < 3 {
		return url
	}
	versionAt := lastIndex(url, " HTTP/")
	if methodEnd >= versionAt || len(bytes.TrimLeft(url[:methodEnd], "ABCDEFGHIJKLMNOPQRSTUVWXYZ")) > 0 {
		return url
	}
	addIfMissing(ps.event, event.HTTPRequestMethod, url[:methodEnd])
	addIfMissing(ps.event, event.HTTPVersion, url[versionAt+len(" HTTP/"):])
	url = url[methodEnd+1 : versionAt]
	ps.event.Remove(event.URLOriginal)
	ps.event.Bytes(event.URLOriginal, url)
	return url
}

// deriveURLParts writes the components of a request target: "/a?b", "http://host/a?b", "host/a?b" or "host:443". It
// does not overwrite fields that the pack wrote.
func (ps *parseState) deriveURLParts(url []byte) {
	fragmentAt := bytes.IndexByte(url, '#')
	if fragmentAt >= 0 {
		url = url[:fragmentAt]
	}
	queryAt := bytes.IndexByte(url, '?')
	if queryAt >= 0 {
		addIfMissing(ps.event, event.URLQuery, url[queryAt+1:])
		url = url[:queryAt]
	}
	if schemeEnd := bytes.Index(url, []byte("://")); schemeEnd > 0 {
		url = url[schemeEnd+3:]
	} else if len(url) > 0 && url[0] != '/' && bytes.IndexByte(url, '.') < 0 {
		return // "*", or no URL at all
	}
	pathAt := bytes.IndexByte(url, '/')
	if pathAt < 0 {
		pathAt = len(url)
	}
	addIfMissing(ps.event, event.URLPath, url[pathAt:])
	if name := url[pathAt:]; len(name) > 0 {
		name = name[bytes.LastIndexByte(name, '/')+1:]
		if dot := bytes.LastIndexByte(name, '.'); dot >= 0 {
			addIfMissing(ps.event, event.URLExtension, name[dot+1:])
		}
	}
	// The host lies between any "user@" and the path. A colon inside the brackets of an IPv6 address starts no port.
	host := url[bytes.LastIndexByte(url[:pathAt], '@')+1 : pathAt]
	if portAt := bytes.LastIndexByte(host, ':'); portAt >= 0 && bytes.IndexByte(host[portAt:], ']') < 0 {
		host = host[:portAt]
	}
	addIfMissing(ps.event, event.URLDomain, host)
}

// authLogPrograms are the programs whose lines Linux writes to the authentication log. Read-only.
var authLogPrograms = map[string]bool{
	"su": true, "login": true, "pkexec": true, "polkitd": true,
	"passwd": true, "chpasswd": true, "useradd": true, "userdel": true, "usermod": true,
	"groupadd": true, "groupdel": true, "groupmod": true, "gpasswd": true,
	"chage": true, "chfn": true, "chsh": true, "newgrp": true, "gdm-password": true,
	"lightdm": true, "doas": true, "runuser": true,
	"rlogin": true, "rexecd": true, "rshd": true, "systemd-logind": true,
}

// deriveLogSource marks the event as Linux syslog when only the program name indicates that, so that keyword rules
// apply to such lines without a pack.
func (ps *parseState) deriveLogSource() {
	e, program := ps.event, ps.header.Program
	if len(program) == 0 {
		// Hints come from outside the line. This one names the service that wrote the log file.
		program = unsafeBytes(ps.hints.Program)
	}
	if !isUnixProgram(program) {
		return
	}
	for _, name := range [...]event.Name{
		event.LogsourceProduct, event.LogsourceCategory,
		event.LogsourceService, event.ObserverVendor, event.WinlogChannel,
	} {
		if e.Find(name) != nil {
			return
		}
	}
	e.Str(event.LogsourceProduct, "linux")
	if authLogPrograms[string(program)] {
		e.Str(event.LogsourceService, "auth")
	} else {
		e.Str(event.LogsourceService, "syslog")
	}
}

// isUnixProgram reports whether name looks like a Unix program. The tags that devices put in the same position have
// capitals or other punctuation, or are numbers.
func isUnixProgram(name []byte) bool {
	letters := 0
	for _, c := range name {
		switch {
		case c >= 'a' && c <= 'z':
			letters++
		case c >= '0' && c <= '9', c == '-', c == '_', c == '.', c == '/', c == '(', c == ')', c == '@':
			// These are allowed, but do not count as letters.
		default:
			return false
		}
	}
	return letters > 1
}
