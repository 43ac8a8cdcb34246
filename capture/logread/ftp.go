package logread

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"fengsui/capture/event"
)

// parseFTPCommand parses the columns in which the IIS FTP server logs a command, its argument and the reply. They reuse
// the HTTP column names. l gives the column names of the W3C log, and r.values holds the current line's values.
func (r *Reader) parseFTPCommand(l *layout, e *event.Event) {
	column := func(name string) string {
		if i := slices.Index(l.columns, name); i >= 0 && !bytes.Equal(r.values[i], []byte("-")) {
			return string(r.values[i])
		}
		return ""
	}
	verb := strings.ToLower(column("cs-method"))
	argument := column("cs-uri-stem")
	reply := column("sc-status")
	category := "network"
	switch verb {
	case "pass":
		category = "authentication"
	case "user":
		if argument != "" {
			e.Remove(event.UserName)
			e.Str(event.UserName, argument)
		}
	case "retr", "stor", "stou", "appe", "dele", "rnfr", "rnto", "mkd", "xmkd", "rmd", "xrmd":
		category = "file"
		e.Str(event.FilePath, cmp.Or(column("x-fullpath"), argument))
	default:
		e.Str(e.Name("w3c.cs-uri-stem"), argument)
	}
	e.Str(event.EventCategory, category)
	e.Str(event.EventAction, verb)
	e.Str(event.EventCode, reply)
	if len(reply) == 3 { // 1xx and 3xx replies are not final
		e.Str(event.EventOutcome, map[byte]string{'2': "success", '4': "failure", '5': "failure"}[reply[0]])
	}
	e.Str(event.NetworkProtocol, "ftp")
	e.Str(event.LogsourceProduct, "windows")
	e.Str(event.LogsourceService, "iis-ftp")
}
