// Package textlog reads the exports of a Windows event log that are not XML: the CSV that Event Viewer or PowerShell
// saves, Splunk's classic form, the lists that wevtutil, Event Viewer and Format-List print, PowerShell's transcripts,
// and JSON of any layout. It converts each event to flat JSON, which package windows reads.
//
// Most forms hold an event's values only within its message, so they give fewer fields than EVTX.
package textlog

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/windows"
	"fengsui/internal/charset"
	"fengsui/internal/lazyregexp"
)

const (
	// HeadBytes is how much of a file Is needs for a CSV file or for Splunk's form.
	HeadBytes = 1024
	// LongHeadBytes is how much it needs for the other forms.
	LongHeadBytes = 4096
)

// maxRecordBytes bounds the text of one event. Windows itself limits an event to 64 KiB.
const maxRecordBytes = 1 << 20

// ErrLanguage means that the values of some security events could not be found in their messages.
var ErrLanguage = errors.New("this text export of a Windows event log is neither in English nor in Chinese; " +
	"save the log as EVTX")

// Is reports whether head, the start of a file in UTF-8 or GBK, is in one of the text forms.
func Is(head []byte) bool {
	return findTable(head) != nil || splunkStart.Match(head) || findLayout(head) != nil
}

// Read calls onEvent with the JSON of each event of a file whose start is head. It returns the number of records that
// are no events. An error about the language or the times comes after all events have been passed on.
func Read(in io.Reader, head []byte, onEvent func(object []byte)) (damaged uint64, err error) {
	c := converter{onEvent: onEvent}
	if t := findTable(head); t != nil {
		err = t.read(in, &c)
	} else if l := findLayout(head); l != nil {
		err = l.read(in, &c)
	} else {
		err = readSplunk(in, &c)
	}
	if err == nil && c.securityEvents > 0 && !c.knowsLanguage {
		err = ErrLanguage
	}
	return c.damaged, cmp.Or(err, c.checkTimes())
}

func (c *converter) checkTimes() error {
	if c.unreadTime == "" {
		return nil
	}
	return fmt.Errorf("times such as %.40q are ambiguous or in no known form; save the log as EVTX", c.unreadTime)
}

type converter struct {
	onEvent                 func([]byte)
	damaged, securityEvents uint64
	knowsLanguage           bool // a security event has had labels that are known
	dates                   dateReader
	unreadTime              string
}

func (c *converter) convert(r record) {
	if r.xml != "" {
		c.onEvent([]byte(strings.TrimSpace(r.xml)))
		return
	}
	id, err := strconv.ParseUint(r.id, 10, 16)
	if err != nil {
		c.damaged++
		return
	}
	r.provider = charset.DecodeString(r.provider)
	// These are the provider's names for people.
	if strings.HasPrefix(r.provider, "Microsoft Windows security auditing") ||
		strings.HasPrefix(r.provider, "Microsoft Windows 安全审核") {
		r.provider = securityProvider
	}
	r.channel = cmp.Or(localChannels[charset.DecodeString(r.channel)], r.channel, windows.FindChannel(r.provider, id))
	message := strings.TrimSpace(strings.ReplaceAll(charset.DecodeString(r.message), "\r\n", "\n"))
	members := messageValues(id, r.provider, message)
	if command := members["CommandLine"]; r.isWrapped && command != "" {
		members["CommandLine"] = strings.NewReplacer(" \n", " ", "\n", " ").Replace(command)
	}
	maps.Copy(members, r.listValues(id))
	if r.provider == securityProvider {
		c.securityEvents++
		c.knowsLanguage = c.knowsLanguage || len(members) > 0
	}
	// Sysmon has the same events on Linux.
	if r.provider == sysmonProvider && strings.HasPrefix(members["Image"], "/") {
		r.provider = linuxProvider
		r.channel = windows.FindChannel(linuxProvider, id)
	}
	c.addTime(members, charset.DecodeString(r.time))
	members["EventID"] = r.id
	members["SourceName"] = r.provider
	for name, value := range map[string]string{
		"Channel": r.channel, "Computer": charset.DecodeString(r.computer), "RecordNumber": r.number, "Message": message,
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

// addTime adds the time of an event to its members. Only Sysmon's own time has a known zone, unless text names one.
func (c *converter) addTime(members map[string]string, text string) {
	if at, err := time.Parse(time.DateTime, members["UtcTime"]); err == nil {
		members["TimeCreated"] = at.Format(time.RFC3339Nano)
	} else if at, ok := parseZonedTime(text); ok {
		members["TimeCreated"] = at.UTC().Format(time.RFC3339Nano)
	} else if at, ok := c.dates.parse(text); ok && strings.HasSuffix(text, " UTC") {
		members["TimeCreated"] = at.Format(time.RFC3339)
	} else if ok {
		members["EventTime"] = at.Format(time.DateTime)
	} else if text != "" {
		c.unreadTime = text
	}
}

// These match the values that span several lines, which [windows.TextValues] does not read.
var (
	scriptBlock      = lazyregexp.New(`(?s)^[^\n\d]*(\d+)[^\n\d]+(\d+)[^\n]*\n(.*)\n\nScriptBlock ID: *(\S*)\n[^:：]*.(.*)`)
	objectProperties = lazyregexp.New(`(?s)\n\t(?:Properties|属性):(.*?)\n\n`)
)

// messageValues returns the values in a message under the names that they have in the event's XML.
func messageValues(id uint64, provider, message string) map[string]string {
	switch {
	case provider == "PowerShell":
		return map[string]string{"Data": message}
	case provider == powerShellProvider && id == 4104 && message != "":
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
