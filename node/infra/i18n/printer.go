package i18n

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Language is "en" or "zh".
type Language string

// The languages of the program.
const (
	English Language = "en"
	Chinese Language = "zh"
)

// Parse reads a language tag or the name of a locale, such as zh, zh-CN or en_US.UTF-8.
func Parse(name string) (Language, bool) {
	if i := strings.IndexAny(name, "-_.@"); i >= 0 {
		name = name[:i]
	}
	switch l := Language(strings.ToLower(name)); l {
	case English, Chinese:
		return l, true
	}
	return English, false
}

// Printer translates into one user's language. Its zero value leaves everything in English.
type Printer struct {
	Language Language
	Context  string // entries with this msgctxt take precedence over those without one
}

// T translates a fixed text or a format.
func (p Printer) T(text string) string {
	if p.Language != Chinese {
		return text
	}
	c := chineseIndex()
	for _, k := range []key{{p.Context, text}, {"", text}} {
		if translated, ok := c.exact[k]; ok {
			return translated
		}
	}
	return text
}

// Sprintf translates the format, and the arguments that are errors or durations.
func (p Printer) Sprintf(format string, args ...any) string {
	if p.Language != Chinese {
		return fmt.Sprintf(format, args...)
	}
	return fmt.Sprintf(p.T(format), p.Arguments(args)...)
}

// Arguments translates the arguments that are errors or durations, for a format that needs no translation. It loads the
// translation catalogue only if one of the arguments is an error.
func (p Printer) Arguments(args []any) []any {
	if p.Language != Chinese {
		return args
	}
	translated := slices.Clone(args)
	for i, a := range args {
		switch a := a.(type) {
		case error:
			translated[i] = p.Message(a.Error())
		case time.Duration:
			translated[i] = chineseDuration(a)
		}
	}
	return translated
}

// chineseDuration writes 1h5m0s as 1 小时 5 分钟. Less than a minute keeps its usual unit.
func chineseDuration(d time.Duration) string {
	if d < time.Minute {
		return d.String()
	}
	var parts []string
	for _, unit := range []struct {
		size time.Duration
		name string
	}{{time.Hour, "小时"}, {time.Minute, "分钟"}, {time.Second, "秒"}} {
		if n := int64(d / unit.size); n > 0 {
			parts = append(parts, fmt.Sprint(n, " ", unit.name))
			d = d % unit.size
		}
	}
	return strings.Join(parts, " ")
}

// Message translates an already formatted English message, such as an error, including the messages that it wraps. Do
// not pass it text entered by a user.
func (p Printer) Message(text string) string {
	if p.Language != Chinese {
		return text
	}
	if translated, ok := chineseIndex().exact[key{p.Context, text}]; ok {
		return translated
	}
	return chineseIndex().translate(text, 0 /* depth */)
}

// Phrase translates an already formatted text, using only the catalogue entries whose msgctxt is p.Context. Message
// splits an unknown text and translates the pieces. Phrase does not, so its text may end in user input.
func (p Printer) Phrase(text string) string {
	if p.Language != Chinese {
		return text
	}
	return chineseIndex().phrase(p.Context, text, 0 /* depth */)
}
