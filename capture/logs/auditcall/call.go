// Package auditcall puts together the records that Linux's audit subsystem writes for one system call, and tells which
// file the call has changed. The reader of audit logs and the host agent share it, so that both report the same events.
//
// It reads the kernel's form, auditd's ENRICHED form, and the interpreted form that "ausearch -i" prints.
package auditcall

import (
	"encoding/hex"
	"strconv"
	"strings"
)

// Unset is the kernel's value of auid and ses for a process that belongs to no login.
const Unset = "4294967295"

// maxPaths bounds the PATH records that are kept. A rename, which has the most, has five.
const maxPaths = 16

// Call holds the records of one system call. The zero value is empty and ready to use.
type Call struct {
	// Interpreted means that the records come from "ausearch -i", which neither quotes nor encodes text, and replaces
	// numbers with names. Set it before the first record is added.
	Interpreted bool

	syscall   string // the pairs of the SYSCALL record
	openFlags string // from the OPENAT2 record
	directory string
	paths     []pathItem
}

// pathItem is a PATH record.
type pathItem struct {
	index      int
	name, role string // role is the record's nametype, such as PARENT or CREATE
	inode      uint64
}

// Add adds a record of the type SYSCALL, CWD, PATH or OPENAT2, in any order. pairs is the text after "audit(…):".
func (c *Call) Add(recordType, pairs string) {
	switch recordType {
	case "SYSCALL":
		c.syscall = pairs
	case "OPENAT2":
		c.openFlags = Value(pairs, "oflag")
	case "CWD":
		c.directory = c.text(pairs, "cwd")
	case "PATH":
		if len(c.paths) < maxPaths {
			c.paths = append(c.paths, c.parsePath(pairs))
		}
	}
}

func (c *Call) parsePath(pairs string) pathItem {
	item := pathItem{name: c.text(pairs, "name", " inode=", " nametype=", " objtype=")}
	item.index, _ = strconv.Atoi(Value(pairs, "item"))
	// An interpreted name may itself look like pairs, so only what follows it is searched.
	if c.Interpreted {
		pairs = strings.TrimPrefix(after(pairs, "name"), item.name)
	}
	item.inode, _ = strconv.ParseUint(Value(pairs, "inode"), 10, 64)
	item.role = Value(pairs, "nametype")
	if item.role == "" {
		item.role = Value(pairs, "objtype") // the name in some kernels of RHEL 7
	}
	return item
}

// HasSyscall reports whether the SYSCALL record has been added.
func (c *Call) HasSyscall() bool { return c.syscall != "" }

// HasAllPaths reports whether the SYSCALL record and all PATH records that it announces have been added.
func (c *Call) HasAllPaths() bool {
	items, _ := strconv.Atoi(c.Field("items"))
	return c.HasSyscall() && len(c.paths) >= items
}

// Field returns a value of the SYSCALL record that has no spaces, or "" if it is absent.
func (c *Call) Field(key string) string { return Value(c.syscall, key) }

// Directory returns the working directory of the process, or "" if there was no CWD record.
func (c *Call) Directory() string { return c.directory }

// text returns a value that a process has chosen. An interpreted value may have spaces, and so it runs to the first of
// nextKeys that the record has, or else to the record's end.
func (c *Call) text(pairs, key string, nextKeys ...string) string {
	value := after(pairs, key)
	if strings.HasPrefix(value, "(null)") {
		return ""
	}
	if !c.Interpreted {
		return Decode(firstWord(value))
	}
	for _, next := range nextKeys {
		if end := strings.LastIndex(value, next); end >= 0 {
			return value[:end]
		}
	}
	return strings.TrimSpace(value)
}

// Value returns the first value of key in a record's pairs, up to the next space and without quotes.
func Value(pairs, key string) string { return strings.Trim(firstWord(after(pairs, key)), `"`) }

// Decode decodes a value that a process has chosen. The kernel quotes it if it has no special characters, and writes it
// in hexadecimal otherwise.
func Decode(value string) string {
	if raw, err := hex.DecodeString(value); err == nil {
		return string(raw)
	}
	return strings.Trim(value, `"`)
}

// separators end a value. The second one begins the names that the ENRICHED format appends.
const separators = " \x1d"

// after returns all text after the first "key=", or "" if there is no such key.
func after(pairs, key string) string {
	for start := 0; ; {
		at := strings.Index(pairs[start:], key)
		if at < 0 {
			return ""
		}
		at += start
		start = at + len(key)
		beginsWord := at == 0 || strings.IndexByte(separators, pairs[at-1]) >= 0
		if beginsWord && strings.HasPrefix(pairs[start:], "=") {
			return pairs[start+1:]
		}
	}
}

func firstWord(text string) string {
	if end := strings.IndexAny(text, separators); end >= 0 {
		return text[:end]
	}
	return text
}
