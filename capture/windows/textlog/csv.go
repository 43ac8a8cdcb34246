package textlog

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
)

// csvHeader matches Event Viewer's header in English, Chinese and Japanese. The first column is the level or the
// keywords. The sixth, the message, has no name.
var csvHeader = regexp.MustCompile(`^[^,\n]+,"?(Date and Time|日期和时间|日付と時刻)"?,"?(Source|来源|ソース)"?,"?(Event|事件|イベント) ID"?,`)

// channels maps providers to their logs, which the CSV does not name.
var channels = map[string]string{
	securityProvider:                     "Security",
	"Service Control Manager":            "System",
	"PowerShell":                         "Windows PowerShell",
	"Microsoft-Windows-PowerShell":       "Microsoft-Windows-PowerShell/Operational",
	"Microsoft-Windows-Sysmon":           "Microsoft-Windows-Sysmon/Operational",
	"Microsoft-Windows-TaskScheduler":    "Microsoft-Windows-TaskScheduler/Operational",
	"Microsoft-Windows-Windows Defender": "Microsoft-Windows-Windows Defender/Operational",
}

func channelOf(provider, id string) string {
	switch {
	case provider != "Microsoft-Windows-Eventlog":
		return channels[provider]
	case id == "104":
		return "System"
	}
	return "Security"
}

func readCSV(in io.Reader, c *converter) error {
	// Without a limit, a quote that is never closed would make the rest of the file one value in memory.
	limited := &io.LimitedReader{R: in}
	rows := csv.NewReader(limited)
	rows.FieldsPerRecord = -1
	for isHeader := true; ; isHeader = false {
		limited.N = maxRecordBytes
		row, err := rows.Read()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && !errors.As(err, new(*csv.ParseError)):
			return fmt.Errorf("read event log: %w", err)
		case isHeader:
		case err != nil || len(row) < 6:
			c.damaged++
		default:
			c.convert(record{time: row[1], provider: row[2], id: row[3], channel: channelOf(row[2], row[3]), message: row[5]})
		}
	}
}
