package officeday

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	namePattern     = regexp.MustCompile(`<[a-z0-9]+>`)
	argumentPattern = regexp.MustCompile(`'[^']*'|\S+`)
)

// lineTemplate is a simulated log line whose variables, written <name>, have no values yet.
type lineTemplate struct {
	delay time.Duration // since the start of the simulated activity that writes the line
	parts []string      // literal text at the even indexes, and names of variables at the odd ones
}

func splitAtVariables(text string) (parts []string, err error) {
	end := 0
	for _, match := range namePattern.FindAllStringIndex(text, -1) {
		name := text[match[0]+1 : match[1]-1]
		if variables[name] == nil {
			return nil, fmt.Errorf("unknown name <%s> in %s", name, text)
		}
		parts = append(parts, text[end:match[0]], name)
		end = match[1]
	}
	return append(parts, text[end:]), nil
}

// formatWindowsEvent returns an event as a flat JSON object. The first operand holds the short name of its log and its
// ID, as in "security 4624". The others are its fields, as name=value. In a value, ⏎ stands for a line break.
//
// v maps placeholders to their texts. Its entry "log-security", for example, holds that log's channel and provider.
func formatWindowsEvent(v values, operands []string) string {
	log, id, _ := strings.Cut(operands[0], " ")
	channel, provider, _ := strings.Cut(v["log-"+log], separator)
	text := fmt.Sprintf(`{"Channel":%q,"Provider_Name":%q,"EventID":%s,"Computer":%q,"TimeCreated":"<time>"`,
		channel, provider, id, v["computer"]+".gov.example")
	for _, field := range operands[1:] {
		name, value, _ := strings.Cut(field, "=")
		text += fmt.Sprintf(",%q:%s", name, strconv.Quote(strings.ReplaceAll(value, "⏎", "\r\n")))
	}
	return text + "}"
}

// formatAuditArguments returns the fields of auditd's record EXECVE for a command. Single quotes group words.
func formatAuditArguments(command string) string {
	arguments := argumentPattern.FindAllString(command, -1)
	text := fmt.Sprintf("argc=%d", len(arguments))
	for i, argument := range arguments {
		argument = strings.Trim(argument, "'")
		// auditd writes an argument in hexadecimal if it contains a space or a double quote.
		if strings.ContainsAny(argument, ` "`) {
			text += fmt.Sprintf(" a%d=%X", i, argument)
		} else {
			text += fmt.Sprintf(` a%d="%s"`, i, argument)
		}
	}
	return text
}
