package file

import (
	"bytes"

	"fengsui/internal/strutil"
)

// textLanguage is the language or markup of a text. Its Type holds the MIME type and the description, in the wording of
// file(1).
type textLanguage struct {
	Type
	executable   bool // file(1) calls it executable
	omitEncoding bool // the description gets no encoding suffix
}

// detectLanguage guesses the language of the text that begins with b.
func detectLanguage(b []byte) textLanguage {
	trimmed := bytes.TrimLeft(b, " \t\r\n\f\v")
	switch {
	case hasPrefix(b, "#!"):
		if t, ok := parseShebang(b); ok {
			return t
		}
	case strutil.HasPrefixFold(trimmed, "<?xml"):
		if bytes.Contains(lowercasePrefix(trimmed, 1024), []byte("<svg")) {
			return textLanguage{Type: Type{"image/svg+xml", "SVG Scalable Vector Graphics image"}, omitEncoding: true}
		}
		// Take the three characters after version=" in the XML declaration. Without that attribute, assume 1.0.
		version := "1.0"
		i := bytes.Index(trimmed[:min(len(trimmed), 64)], []byte("version="))
		start := i + len(`version="`)
		if end := start + len("1.0"); i >= 0 && end <= len(trimmed) {
			version = printable(trimmed[start:end])
		}
		return textLanguage{Type: Type{"text/xml", "XML " + version + " document"}}
	case strutil.HasPrefixFold(trimmed, "<svg"):
		return textLanguage{Type: Type{"image/svg+xml", "SVG Scalable Vector Graphics image"}, omitEncoding: true}
	case hasPrefix(trimmed, "<?php"), hasPrefix(trimmed, "<?\n"), hasPrefix(trimmed, "<?="):
		return textLanguage{Type: Type{"text/x-php", "PHP script"}}
	case hasPrefix(trimmed, "<%@ "), strutil.HasPrefixFold(trimmed, "<%@"):
		return textLanguage{Type: Type{"text/plain", "ASP or JSP page"}}
	case isHTML(trimmed):
		return textLanguage{Type: Type{"text/html", "HTML document"}}
	case isJSON(trimmed):
		return textLanguage{Type: Type{"application/json", "JSON text data"}, omitEncoding: true}
	case strutil.HasPrefixFold(trimmed, "@echo off"), strutil.HasPrefixFold(trimmed, "@echo "), strutil.HasPrefixFold(trimmed, "rem "),
		strutil.HasPrefixFold(trimmed, "@rem "), strutil.HasPrefixFold(trimmed, "setlocal"):
		return textLanguage{Type: Type{"text/x-msdos-batch", "DOS batch file"}}
	case hasPrefix(trimmed, "[InternetShortcut]"):
		return textLanguage{Type: Type{"application/x-mswinurl", "MS Windows 95 Internet shortcut text"}}
	case strutil.HasPrefixFold(trimmed, "[autorun]"):
		return textLanguage{Type: Type{"application/x-setupscript", "Microsoft Windows Autorun file"}}
	case hasPrefix(trimmed, "Windows Registry Editor Version 5.00"), hasPrefix(trimmed, "REGEDIT4"):
		return textLanguage{Type: Type{"text/x-ms-regedit", "Windows Registry text"}}
	case hasPrefix(trimmed, "BEGIN:VCARD"):
		return textLanguage{Type: Type{"text/vcard", "vCard visiting card"}}
	case hasPrefix(trimmed, "BEGIN:VCALENDAR"):
		return textLanguage{Type: Type{"text/calendar", "vCalendar calendar file"}}
	case hasPrefix(trimmed, "#EXTM3U"):
		return textLanguage{Type: Type{"application/vnd.apple.mpegurl", "M3U playlist"}}
	case isMail(b):
		return textLanguage{Type: Type{"message/rfc822", "news or mail"}}
	}
	return detectScript(b)
}

// parseShebang identifies a script by the interpreter in its #! line. It returns false if the line names no
// interpreter.
func parseShebang(b []byte) (textLanguage, bool) {
	line, _, _ := bytes.Cut(b[2:], []byte{'\n'})
	line = bytes.TrimSpace(line[:min(len(line), 128)])
	// The first word that occurs in the line wins. "sh" comes last, because it is part of "bash", "zsh" and others.
	for _, s := range [...]struct{ word, mime, name string }{
		{"bash", "text/x-shellscript", "Bourne-Again shell script"},
		{"python", "text/x-script.python", "Python script"},
		{"perl", "text/x-perl", "Perl script"},
		{"ruby", "text/x-ruby", "Ruby script"},
		{"node", "application/javascript", "Node.js script"},
		{"php", "text/x-php", "PHP script"},
		{"pwsh", "text/plain", "PowerShell script"},
		{"zsh", "text/x-shellscript", "Paul Falstad's zsh script"},
		{"ksh", "text/x-shellscript", "Korn shell script"},
		{"csh", "text/x-shellscript", "C shell script"},
		{"lua", "text/x-lua", "Lua script"},
		{"awk", "text/x-awk", "awk script"},
		{"sh", "text/x-shellscript", "POSIX shell script"},
	} {
		if bytes.Contains(line, []byte(s.word)) {
			return textLanguage{Type: Type{s.mime, s.name}, executable: true}, true
		}
	}
	return textLanguage{Type: Type{"text/plain", "a " + printable(line) + " script"}, executable: true}, len(line) > 0
}

// isHTML reports whether b begins with a common HTML tag.
func isHTML(b []byte) bool {
	for range 8 { // skip up to 8 leading HTML comments
		if !hasPrefix(b, "<!--") {
			break
		}
		_, rest, ok := bytes.Cut(b, []byte("-->"))
		if !ok {
			break
		}
		b = bytes.TrimLeft(rest, " \t\r\n")
	}
	for _, s := range [...]string{
		"<!doctype html", "<html", "<head", "<title", "<body", "<script", "<iframe",
		"<table", "<h1", "<style", "<div", "<meta", "<br>", "<a href",
	} {
		if strutil.HasPrefixFold(b, s) {
			return true
		}
	}
	return false
}

// isJSON reports whether b begins like a JSON object or array.
func isJSON(b []byte) bool {
	if len(b) < 2 || (b[0] != '{' && b[0] != '[') {
		return false
	}
	rest := bytes.TrimLeft(b[1:], " \t\r\n")
	if len(rest) == 0 {
		return false
	}
	if b[0] == '{' {
		if rest[0] == '}' {
			return len(bytes.TrimSpace(rest[1:])) == 0
		}
		// An object that is not empty begins with a quoted key and a colon.
		if rest[0] != '"' {
			return false
		}
		i := bytes.IndexByte(rest[1:], '"')
		return i >= 0 && hasPrefix(bytes.TrimLeft(rest[i+2:], " \t\r\n"), ":")
	}
	// This is an array, so check its first element.
	switch c := rest[0]; {
	case c == '{':
		return isJSON(rest)
	case c == '"':
		i := bytes.IndexByte(rest[1:], '"')
		if i < 0 {
			return false
		}
		after := bytes.TrimLeft(rest[i+2:], " \t\r\n")
		return len(after) > 0 && (after[0] == ',' || after[0] == ']')
	case c == '[', c == ']':
		return true
	case c >= '0' && c <= '9' || c == '-':
		after := bytes.TrimLeft(rest, "-+.eE0123456789 \t\r\n")
		return len(after) > 0 && (after[0] == ',' || after[0] == ']')
	}
	return false
}

// isMail reports whether b begins with a mail header.
func isMail(b []byte) bool {
	for _, s := range [...]string{
		"Return-Path:", "Received:", "Delivered-To:", "Message-ID:",
		"From:", "To: ", "Relay-Version:", "Date: ", "Subject: ",
	} {
		if strutil.HasPrefixFold(b, lowercaseString(s)) {
			return bytes.Contains(b, []byte("\n"))
		}
	}
	return false
}

func lowercaseString(s string) string { return string(bytes.ToLower([]byte(s))) }

func lowercasePrefix(b []byte, limit int) []byte { return bytes.ToLower(b[:min(len(b), limit)]) }

// detectScript identifies a script without a signature by the keywords in its first 8 KiB. A language matches if the
// text contains one of its decisiveWords, which do not occur in prose, or at least two of its commonWords. The first
// language that matches wins. If none does, the result is the zero value.
func detectScript(b []byte) textLanguage {
	text := lowercasePrefix(b, 8192)
	for _, s := range [...]struct {
		mime, name    string
		executable    bool
		decisiveWords []string
		commonWords   []string
	}{
		{
			"text/plain", "PowerShell script", false,
			[]string{
				"invoke-expression", "new-object system.net.webclient",
				"-encodedcommand", "[system.convert]::frombase64string",
				"set-executionpolicy", "add-type -assemblyname",
			},
			[]string{
				"write-host", "new-object ", "$env:", "param(", "invoke-webrequest",
				"start-process ", "iex ", "-erroraction", "$_.", "get-childitem", "import-module",
			},
		},
		{
			"text/vbscript", "VBScript source", false,
			[]string{"wscript.shell", "scripting.filesystemobject", "on error resume next", "attribute vb_name"},
			[]string{
				"createobject(", "\ndim ", "end sub", "end function",
				"option explicit", "msgbox", "wscript.", "chrw(", "executeglobal",
			},
		},
		{
			"application/javascript", "JavaScript source", false,
			[]string{
				"\"use strict\"", "'use strict'", "new activexobject(",
				"document.getelementbyid", "module.exports", "string.fromcharcode(",
			},
			[]string{
				"function(", "function (", "var ", "const ", "=>", "document.",
				"window.", "typeof ", "===", "eval(", "unescape(", ".prototype", "let ",
			},
		},
		{
			"text/x-script.python", "Python script", true,
			[]string{"if __name__ ==", "from __future__ import", "#!/usr/bin/env python"},
			[]string{"\nimport ", "import os", "import sys", "def ", "    return ", "print(", "self.", "elif "},
		},
		{"text/x-php", "PHP script", false, []string{"<?php"}, nil},
		{
			"text/x-c",
			"C source",
			false,
			nil,
			[]string{"#include <", "#include \"", "int main(", "\n#define ", "typedef struct"},
		},
		{
			"text/x-java",
			"Java source",
			false,
			nil,
			[]string{"import java.", "public class ", "public static void main"},
		},
		{
			"text/x-shellscript",
			"POSIX shell script",
			true,
			nil,
			[]string{"\nfi\n", "; then", "\ndone\n", "chmod +x", "wget http", "curl -", "/bin/busybox"},
		},
	} {
		for _, w := range s.decisiveWords {
			if bytes.Contains(text, []byte(w)) {
				return textLanguage{Type: Type{s.mime, s.name}, executable: s.executable}
			}
		}
		found := 0
		for _, w := range s.commonWords {
			if bytes.Contains(text, []byte(w)) {
				found++
			}
		}
		if found >= 2 {
			return textLanguage{Type: Type{s.mime, s.name}, executable: s.executable}
		}
	}
	return textLanguage{}
}
