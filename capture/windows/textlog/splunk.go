package textlog

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"fengsui/internal/lazyregexp"
)

const splunkTimePattern = `\d\d/\d\d/\d{4} \d\d:\d\d:\d\d(\.\d+)?( \S{0,4})?`

// An event begins with a line that holds its time, and one that names its log. Its last pair is the message.
var (
	splunkStart = lazyregexp.New(`^\s*` + splunkTimePattern + `\r?\nLogName=`)
	splunkTime  = lazyregexp.New(`^` + splunkTimePattern + `$`)
)

func readSplunk(in io.Reader, c *converter) error {
	c.dates.order = monthFirst
	scanner := bufio.NewScanner(in)
	scanner.Buffer(nil, maxRecordBytes)
	var lines []string
	size := 0
	for scanner.Scan() {
		line := scanner.Text()
		last := len(lines) - 1
		if last > 0 && strings.HasPrefix(line, "LogName=") && splunkTime.MatchString(lines[last]) {
			c.convert(parseSplunkRecord(lines[:last]))
			lines = append(lines[:0], lines[last])
			size = 0
		}
		size += len(line) + 1
		switch {
		case len(lines) == 0 && strings.TrimSpace(line) == "":
		case size > maxRecordBytes && last > 0:
			lines[last] = line // the message is cut, but this may be the time of the next event
		default:
			lines = append(lines, line)
		}
	}
	if len(lines) > 0 {
		c.convert(parseSplunkRecord(lines))
	}
	if err := scanner.Err(); err != nil {
		return fmt.Errorf("read event log: %w", err)
	}
	return nil
}

func parseSplunkRecord(lines []string) record {
	r := record{time: lines[0]}
	for i, line := range lines {
		name, value, _ := strings.Cut(line, "=")
		switch name {
		case "LogName":
			r.channel = value
		case "EventCode":
			r.id = value
		case "ComputerName":
			r.computer = value
		case "RecordNumber":
			r.number = value
		case "SourceName":
			r.provider = value
		case "Message":
			r.message = strings.TrimPrefix(strings.Join(lines[i:], "\n"), "Message=")
			return r
		}
	}
	return r
}
