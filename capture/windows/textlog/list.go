package textlog

import (
	"bufio"
	"fmt"
	"io"
	"regexp"
	"strings"

	"fengsui/internal/charset"
	"fengsui/internal/lazyregexp"
)

// This file reads the forms with one value on a line: those of Event Viewer's clipboard, wevtutil and Format-List, and
// the bare messages of Sysmon.

var (
	// describedStart matches the beginning of an event from wevtutil or Event Viewer.
	describedStart = lazyregexp.New(`^(?:Event\[\d+\]:?\s*$|(?:Log Name|日志名称)[:：] +\S)`)
	headerLine     = lazyregexp.New(`^\s*([^:：]{1,24}?)\s*[:：]\s*(.*)`)
	// property matches a line of Format-List. The further lines of a value are indented.
	property   = lazyregexp.New(`^(\w+) +:(?: (.*)|$)`)
	idProperty = lazyregexp.New(`(?m)^(?:Id|EventID|InstanceId) +: \d+\s*$`)
	// ownProperty matches what only the records of event logs have.
	ownProperty = lazyregexp.New(`(?m)^(?:TimeCreated|TimeGenerated|ProviderName|EntryType) +: `)
	sysmonValue = lazyregexp.New(`(?m)^\s*UtcTime: \d`)
)

// layout reads the events of one text form.
type layout struct {
	isStart func(line string) bool
	convert func(lines []string, c *converter)
}

// findLayout returns the layout of a file that begins with head, or nil.
func findLayout(head []byte) *layout {
	text := strings.TrimLeft(charset.DecodeString(trimToLines(head)), " \t\r\n")
	first, rest, _ := strings.Cut(text, "\n")
	first = strings.TrimSpace(first)
	switch {
	case describedStart.MatchString(first) && (strings.Contains(rest, "Event ID") || strings.Contains(rest, "事件 ID")):
		return &layout{describedStart.MatchString, convertDescribed}
	case isSysmonTitle(first) && sysmonValue.MatchString(rest):
		return &layout{isSysmonTitle, convertSysmonMessage}
	case isTranscriptStart(first, rest):
		return &layout{func(string) bool { return true }, new(transcript).convertLine}
	case property.MatchString(first) && (idProperty.MatchString(text) && ownProperty.MatchString(text) || beginsWithMessage(first)):
		start := regexp.MustCompile(`^` + property.FindStringSubmatch(first)[1] + ` +:`) // the name is a word
		return &layout{start.MatchString, convertProperties}
	}
	return nil
}

// trimToLines removes an unfinished last line, whose last character may be cut.
func trimToLines(head []byte) string {
	text := string(head)
	if end := strings.LastIndexByte(text, '\n'); end >= 0 && len(head) >= LongHeadBytes {
		return text[:end]
	}
	return text
}

// beginsWithMessage reports whether the line is the first of "Format-List *", whose message may fill the head.
func beginsWithMessage(line string) bool { return strings.HasPrefix(line, "Message              : ") }

func isSysmonTitle(line string) bool { return sysmonTitles[strings.TrimSpace(line)] != "" }

func (l *layout) read(in io.Reader, c *converter) error {
	scanner := bufio.NewScanner(in)
	scanner.Buffer(nil, maxRecordBytes)
	var lines []string
	size := 0
	finishRecord := func() {
		if len(lines) > 0 {
			l.convert(lines, c)
		}
		if size > maxRecordBytes {
			c.damaged++
		}
		lines = lines[:0]
		size = 0
	}
	for scanner.Scan() {
		line := charset.DecodeString(scanner.Text())
		if l.isStart(line) {
			finishRecord()
		}
		size += len(line) + 1
		if size <= maxRecordBytes && (len(lines) > 0 || strings.TrimSpace(line) != "") {
			lines = append(lines, line)
		}
	}
	finishRecord()
	if err := scanner.Err(); err != nil {
		return fmt.Errorf("read event log: %w", err)
	}
	return nil
}

// convertDescribed reads a header, a description and perhaps the event's XML.
func convertDescribed(lines []string, c *converter) {
	var r record
	for i, line := range lines {
		match := headerLine.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		name, value := match[1], match[2]
		if name == "Source" {
			r.provider = strings.TrimSpace(value)
		}
		// wevtutil prints local time, and newer versions end it with a Z all the same.
		if name == "Date" && strings.HasPrefix(lines[0], "Event[") {
			value = strings.TrimSuffix(strings.TrimSpace(value), "Z")
		}
		if name != "Description" && name != "描述" {
			r.setPart(name, value)
			continue
		}
		r.message = value + "\n" + strings.Join(lines[i+1:], "\n")
		break
	}
	// The XML escapes its values, so the last such text is its own beginning.
	at := strings.LastIndex(r.message, "\n<Event xmlns")
	if at >= 0 && strings.HasSuffix(r.message[:at], "Xml:") && strings.HasSuffix(strings.TrimSpace(r.message), "</Event>") {
		r.xml = r.message[at:]
	}
	c.convert(r)
}

func convertSysmonMessage(lines []string, c *converter) {
	title := strings.TrimSpace(lines[0])
	r := record{id: sysmonTitles[title], provider: sysmonProvider, message: strings.Join(lines, "\n")}
	if strings.HasPrefix(title, "Event ") {
		r.provider = linuxProvider
	}
	c.convert(r)
}

// convertProperties reads what Format-List prints of Get-WinEvent or Get-EventLog.
func convertProperties(lines []string, c *converter) {
	r := record{isWrapped: true}
	for len(lines) > 0 {
		match := property.FindStringSubmatch(lines[0])
		end := 1
		for end < len(lines) && !property.MatchString(lines[end]) {
			end++
		}
		// The other properties describe the record, and would be taken for values of the event.
		if match != nil {
			text := unwrapLines(match[2], lines[1:end], len(lines[0])-len(match[2]))
			if !r.setPart(match[1], text) && strings.Contains(" Id InstanceId Source ", " "+match[1]+" ") {
				r.addValue(match[1], text)
			}
		}
		lines = lines[end:]
	}
	if !r.completeHeader() {
		c.damaged++
		return
	}
	c.convert(r)
}

// minConsoleWidth is the length of a line that the narrowest usual console has filled.
const minConsoleWidth = 79

// unwrapLines removes the indentation of a value's further lines, and joins a word that the console has broken.
func unwrapLines(first string, rest []string, indent int) string {
	var text strings.Builder
	text.WriteString(first)
	previous := first
	for _, line := range rest {
		line = line[min(indent, len(line)-len(strings.TrimLeft(line, " "))):]
		isBrokenWord := indent+len(previous) >= minConsoleWidth && !strings.ContainsAny(previous, " \t")
		if !isBrokenWord || startsWithLabel.MatchString(line) {
			text.WriteByte('\n')
		}
		text.WriteString(line)
		previous = line
	}
	return text.String()
}

var startsWithLabel = lazyregexp.New(`^\w\w+: `)
