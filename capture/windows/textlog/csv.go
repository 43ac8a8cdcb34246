package textlog

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"fengsui/internal/charset"
)

// viewerTimeColumns are Event Viewer's names for the column of the time.
var viewerTimeColumns = []string{"Date and Time", "日期和时间", "日期和時間", "日付と時刻"}

// table describes a CSV file. Its columns are counted from 0, and are -1 if the file lacks them.
type table struct {
	separator                                              rune
	headerLine                                             int // the number of lines before the header
	time, id, provider, channel, computer, number, message int
}

// findTable returns the layout of a file that begins with head, or nil if it holds no table of events. PowerShell puts
// a line with the type of the rows before the header, and people put a title there.
func findTable(head []byte) *table {
	const maxLinesBeforeHeader = 4
	lines := strings.SplitN(string(head), "\n", maxLinesBeforeHeader+2)
	for i, line := range lines[:min(len(lines), maxLinesBeforeHeader+1)] {
		for _, separator := range ",\t;" {
			if t := parseHeader(charset.DecodeString(line), separator); t != nil {
				t.headerLine = i
				return t
			}
		}
	}
	return nil
}

func parseHeader(line string, separator rune) *table {
	names := strings.Split(strings.TrimRight(line, "\r\" "+string(separator)), string(separator))
	find := func(wanted ...string) int {
		return slices.IndexFunc(names, func(name string) bool {
			name = strings.Trim(name, `" `)
			return slices.ContainsFunc(wanted, func(w string) bool { return strings.EqualFold(w, name) })
		})
	}
	t := &table{
		separator: separator,
		time:      max(find(viewerTimeColumns...), find("TimeCreated", "TimeGenerated")),
		id:        find("Event ID", "事件 ID", "事件ID", "事件識別碼", "イベント ID", "EventID", "Id"),
		provider:  find("Source", "来源", "來源", "ソース", "ProviderName", "SourceName"),
		channel:   find("Log", "日志", "LogName", "EventLog"),
		computer:  find("Computer", "计算机", "MachineName", "ComputerName"),
		number:    find("RecordId", "Index", "RecordNumber"),
		message:   find("Message", "消息"),
	}
	// Event Viewer writes the message into a last column without a name.
	if t.message < 0 && find(viewerTimeColumns...) >= 0 {
		t.message = len(names)
	}
	if min(t.time, t.id, t.provider, t.message) < 0 {
		return nil
	}
	return t
}

// localChannels maps the names that Chinese Windows shows to those in the events.
var localChannels = map[string]string{"安全": "Security", "系统": "System", "应用程序": "Application"}

func (t *table) read(in io.Reader, c *converter) error {
	// Without a limit, a quote that is never closed would make the rest of the file one value in memory.
	limited := &io.LimitedReader{R: in}
	rows := csv.NewReader(limited)
	rows.Comma = t.separator
	rows.FieldsPerRecord = -1
	for {
		limited.N = maxRecordBytes
		row, err := rows.Read()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case errors.As(err, new(*csv.ParseError)):
			c.damaged++
			continue
		case err != nil:
			return fmt.Errorf("read event log: %w", err)
		}
		line, _ := rows.FieldPos(0)
		isEmpty := strings.TrimSpace(cmp.Or(row...)) == ""
		switch {
		case line <= t.headerLine+1 || isEmpty:
		case len(row) <= max(t.time, t.id, t.provider, t.message), row[t.provider] == "", row[t.time] == "":
			c.damaged++
		default:
			c.convert(t.recordOf(row))
		}
	}
}

func (t *table) recordOf(row []string) record {
	value := func(column int) string {
		if column < 0 || column >= len(row) {
			return ""
		}
		return strings.TrimSpace(row[column])
	}
	return record{
		time:     value(t.time),
		id:       value(t.id),
		provider: value(t.provider),
		channel:  value(t.channel),
		computer: value(t.computer),
		number:   value(t.number),
		message:  value(t.message),
	}
}
