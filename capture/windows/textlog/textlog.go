// Package textlog reads the two text forms of a Windows event log in which an event spans many lines: the file that
// Event Viewer saves as CSV, and Splunk's classic form. It converts each event to flat JSON, which package windows reads.
//
// Both forms hold an event's values only within its message, so they give fewer fields than EVTX.
package textlog

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/windows"
)

// HeadBytes is how much of a file Is needs.
const HeadBytes = 256

// maxRecordBytes bounds the text of one event. Windows itself limits an event to 64 KiB.
const maxRecordBytes = 1 << 20

const securityProvider = "Microsoft-Windows-Security-Auditing"

// ErrLanguage means that the values of some security events could not be found in their messages.
var ErrLanguage = errors.New("this text export of a Windows event log is neither in English nor in Chinese; " +
	"save the log as EVTX")

// Is reports whether head, the start of a file in UTF-8, is in one of the two forms.
func Is(head []byte) bool { return csvHeader.Match(head) || splunkStart.Match(head) }

// Read calls onEvent with the JSON of each event of a file whose start is head. It returns the number of records that
// are no events. If it returns ErrLanguage, it has still passed on all events.
func Read(in io.Reader, head []byte, onEvent func(object []byte)) (damaged uint64, err error) {
	c := converter{onEvent: onEvent}
	if csvHeader.Match(head) {
		err = readCSV(in, &c)
	} else {
		err = readSplunk(in, &c)
	}
	if err == nil && c.securityEvents > 0 && !c.knowsLanguage {
		err = ErrLanguage
	}
	return c.damaged, err
}

// record is an event as the text forms have it.
type record struct{ time, id, provider, channel, computer, number, message string }

type converter struct {
	onEvent                 func([]byte)
	damaged, securityEvents uint64
	knowsLanguage           bool // a security event has had labels that are known
}

func (c *converter) convert(r record) {
	id, err := strconv.ParseUint(r.id, 10, 16)
	if err != nil {
		c.damaged++
		return
	}
	message := strings.TrimSpace(strings.ReplaceAll(r.message, "\r\n", "\n"))
	members := messageValues(id, r.provider, message)
	if r.provider == securityProvider {
		c.securityEvents++
		c.knowsLanguage = c.knowsLanguage || len(members) > 0
	}
	// Only Sysmon's own time has a known zone.
	if at, err := time.Parse(time.DateTime, members["UtcTime"]); err == nil {
		members["TimeCreated"] = at.Format(time.RFC3339Nano)
	} else if at, ok := parseLocalTime(r.time); ok {
		members["EventTime"] = at.Format(time.DateTime)
	}
	members["EventID"] = r.id
	members["SourceName"] = r.provider
	for name, value := range map[string]string{
		"Channel": r.channel, "Computer": r.computer, "RecordNumber": r.number, "Message": message,
	} {
		if value != "" {
			members[name] = value
		}
	}
	var object bytes.Buffer
	encoder := json.NewEncoder(&object)
	encoder.SetEscapeHTML(false)
	if encoder.Encode(members) != nil {
		c.damaged++
		return
	}
	c.onEvent(bytes.TrimSpace(object.Bytes()))
}

// parseLocalTime parses a time as Windows writes it in China, Japan and the United States.
func parseLocalTime(text string) (time.Time, bool) {
	for _, layout := range []string{"2006/1/2 15:04:05", "2006-1-2 15:04:05", "1/2/2006 3:04:05 PM"} {
		if at, err := time.Parse(layout, text); err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}

// These match the values that span several lines, which [windows.TextValues] does not read.
var (
	scriptBlock      = regexp.MustCompile(`(?s)^[^\n\d]*(\d+)[^\n\d]+(\d+)[^\n]*\n(.*)\n\nScriptBlock ID: *(\S*)\n[^:：]*.(.*)`)
	objectProperties = regexp.MustCompile(`(?s)\n\t(?:Properties|属性):(.*?)\n\n`)
)

// messageValues returns the values in a message under the names that they have in the event's XML.
func messageValues(id uint64, provider, message string) map[string]string {
	switch {
	case provider == "PowerShell":
		return map[string]string{"Data": message}
	case provider == "Microsoft-Windows-PowerShell" && id == 4104:
		return scriptBlockValues(message)
	}
	values := windows.TextValues(id, provider, message)
	if id == 4662 {
		if match := objectProperties.FindStringSubmatch(message); match != nil {
			values["Properties"] = strings.TrimSpace(match[1])
		}
	}
	return values
}

func scriptBlockValues(message string) map[string]string {
	match := scriptBlock.FindStringSubmatch(message)
	if match == nil {
		return map[string]string{"ScriptBlockText": message}
	}
	// Japanese names the total first. A part's number is never the greater of the two.
	first, _ := strconv.Atoi(match[1])
	second, _ := strconv.Atoi(match[2])
	return map[string]string{
		"MessageNumber": strconv.Itoa(min(first, second)), "MessageTotal": strconv.Itoa(max(first, second)),
		"ScriptBlockText": match[3], "ScriptBlockId": match[4], "Path": strings.TrimSpace(match[5]),
	}
}
