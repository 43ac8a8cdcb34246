package normalize

import (
	"bytes"

	"fengsui/capture/event"
)

// derive writes what follows from the fields that a pack wrote, so that no pack has to say it.
func (w *work) derive(p *pack) {
	if f := w.event.Find(event.URLOriginal); f != nil {
		w.address(w.requestLine(w.event.Raw(f)))
	}
	if p == nil || len(p.programs)+len(p.markers) == 0 {
		w.origin()
	}
	if p == nil || !p.device {
		w.level()
	}
}

// level writes the level that an application's line names behind its time, unless a pack did.
func (w *work) level() {
	word := w.header.Level
	if len(word) == 0 && w.header.Host == nil && !w.header.Time.IsZero() {
		word = levelLetter(w.header.Line, trim(w.header.Body))
		if len(word) == 0 {
			word = levelOfWorker(w.header.Body)
		}
	}
	if len(word) == 0 || w.event.Find(event.LogLevel) != nil {
		return
	}
	w.event.Bytes(event.LogLevel, lower(w, word))
	if tables, err := sharedTables(); err == nil && w.event.Severity == event.SeverityNone {
		grade, _ := tables["level"].of(word)
		w.event.Severity = grades[grade]
	}
}

// levelOfWorker finds the level in Celery's "[time: ERROR/ForkPoolWorker-2]".
func levelOfWorker(body []byte) []byte {
	head, _, closed := bytes.Cut(body[:min(len(body), 80)], []byte("]"))
	word, _, named := bytes.Cut(head[bytes.LastIndexByte(head, ' ')+1:], []byte("/"))
	if !closed || !named || levelWords.get(word) == 0 {
		return nil
	}
	return word
}

// levelLetter finds a level of one letter: "[E]" behind the time, or glog's "E1203 " as a part of it. A letter that stands alone may be a word.
func levelLetter(line, body []byte) []byte {
	var letter []byte
	switch {
	case len(body) > 2 && body[0] == '[' && body[2] == ']':
		letter = body[1:2]
	case len(line) > 5 && line[5] == ' ' && digits.fits(line[1:5]):
		letter = line[:1]
	}
	if !bytes.ContainsAny(letter, "FEWID") {
		return nil
	}
	return letter
}

// requestLine takes "GET /a HTTP/1.1" apart where a log has that in the place of a URL, and returns the URL.
func (w *work) requestLine(url []byte) []byte {
	first, last := bytes.IndexByte(url, ' '), bytes.LastIndex(url, []byte(" HTTP/"))
	if first < 3 || first >= last || len(bytes.TrimLeft(url[:first], "ABCDEFGHIJKLMNOPQRSTUVWXYZ")) > 0 {
		return url
	}
	w.missing(event.HTTPRequestMethod, url[:first])
	w.missing(event.HTTPVersion, url[last+len(" HTTP/"):])
	url = url[first+1 : last]
	w.event.Remove(event.URLOriginal)
	w.event.Bytes(event.URLOriginal, url)
	return url
}

// address writes the parts of a URL as it stood in a request: "/a?b", "http://host/a?b", "host/a?b" or "host:443". What the pack wrote stays.
func (w *work) address(url []byte) {
	fragment := bytes.IndexByte(url, '#')
	if fragment >= 0 {
		url = url[:fragment]
	}
	query := bytes.IndexByte(url, '?')
	if query >= 0 {
		w.missing(event.URLQuery, url[query+1:])
		url = url[:query]
	}
	if scheme := bytes.Index(url, []byte("://")); scheme > 0 {
		url = url[scheme+3:]
	} else if len(url) > 0 && url[0] != '/' && bytes.IndexByte(url, '.') < 0 {
		return // "*", or no URL at all
	}
	path := bytes.IndexByte(url, '/')
	if path < 0 {
		path = len(url)
	}
	w.missing(event.URLPath, url[path:])
	if name := url[path:]; len(name) > 0 {
		name = name[bytes.LastIndexByte(name, '/')+1:]
		if dot := bytes.LastIndexByte(name, '.'); dot >= 0 {
			w.missing(event.URLExtension, name[dot+1:])
		}
	}
	host := url[bytes.LastIndexByte(url[:path], '@')+1 : path]
	if port := bytes.LastIndexByte(host, ':'); port >= 0 && bytes.IndexByte(host[port:], ']') < 0 {
		host = host[:port]
	}
	w.missing(event.URLDomain, host)
}

func (w *work) missing(name event.Name, v []byte) {
	if w.event.Find(name) == nil {
		w.event.Bytes(name, v)
	}
}

// accounts are the programs whose lines Linux keeps in the log of authentication. Never written.
var accounts = map[string]bool{
	"su": true, "login": true, "pkexec": true, "polkitd": true, "passwd": true, "chpasswd": true, "useradd": true, "userdel": true, "usermod": true,
	"groupadd": true, "groupdel": true, "groupmod": true, "gpasswd": true, "chage": true, "chfn": true, "chsh": true, "newgrp": true, "gdm-password": true,
	"lightdm": true, "doas": true, "runuser": true, "rlogin": true, "rexecd": true, "rshd": true, "systemd-logind": true,
}

// origin says that a line is one of Linux's syslog where only the name of a program tells so: rules for words in them need no pack.
func (w *work) origin() {
	e, program := w.event, w.header.Program
	if len(program) == 0 {
		program = bytesOf(w.hints.Program)
	}
	if !unixProgram(program) {
		return
	}
	for _, name := range [...]event.Name{event.LogsourceProduct, event.LogsourceCategory, event.LogsourceService, event.ObserverVendor, event.WinlogChannel} {
		if e.Find(name) != nil {
			return
		}
	}
	e.Str(event.LogsourceProduct, "linux")
	if accounts[string(program)] {
		e.Str(event.LogsourceService, "auth")
	} else {
		e.Str(event.LogsourceService, "syslog")
	}
}

// unixProgram tells the names of programs from what stands in their place in the lines of devices: these have capitals, numbers or signs.
func unixProgram(name []byte) bool {
	letters := 0
	for _, c := range name {
		switch {
		case c >= 'a' && c <= 'z':
			letters++
		case c-'0' < 10 || c == '-' || c == '_' || c == '.' || c == '/' || c == '(' || c == ')' || c == '@':
		default:
			return false
		}
	}
	return letters > 1
}
