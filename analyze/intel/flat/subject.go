package flat

import (
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

// subject says what a sheet of a threat report lists, according to the sheet's name or title: threats, victims or
// harmless values.
type subject int

const (
	threats  subject = iota // the default
	victims                 // only a column that names the attacker holds indicators
	harmless                // no column holds indicators
)

var (
	// The first three patterns match the words in a title that indicate each subject. listTitle matches a title that
	// ends in "list" or "table". verdictHeading matches the heading of a column that holds an analyst's verdict, a
	// status or a remark.
	victimWords   = lazyregexp.New(`受害|[被遭受]攻击|[被受]控|被感染|受影响|被篡改|失陷(?:主机|资产|终端|单位|ip)|victim`)
	harmlessWords = lazyregexp.New(`白名单|加白|误报|已解封|white.?list|allow.?list|false.?positive`)
	threatWords   = lazyregexp.New(hostileNouns + `|恶意|黑白|情报|[除含无]误报|malicious`)
	listTitle     = lazyregexp.New(`(?i)(?:清单|名单|表|台账|list)(?:[(（][^()（）]*[)）])?$`)

	verdictHeading = lazyregexp.New(`(?:研判|判定|核实|核查|处置|封禁)(?:结果|情况|意见|建议)$|^研判$|结论$|状态$|^名单类[型别]$|^是否(?:误报|` +
		`恶意)$|^(?:备注|verdict|status|disposition)$`)
)

func subjectFromTitle(title string) subject {
	title = strings.ToLower(usertext.Fold(title))
	switch {
	// A word for threats takes precedence over the others. This case falls out of the switch and returns threats.
	case threatWords.MatchString(title):
	case harmlessWords.MatchString(title):
		return harmless
	case victimWords.MatchString(title):
		return victims
	}
	return threats
}

func (r *Reader) sheetSubject(sheet string) subject {
	s, known := r.sheetSubjects[sheet]
	if !known {
		s = subjectFromTitle(sheet)
		r.sheetSubjects[sheet] = s
	}
	return s
}

// isCleared reports whether a row's verdict marks its value as harmless or withdrawn.
func (r *Reader) isCleared(row *document.Node) bool {
	for _, n := range row.Children() {
		if !r.verdictColumns[n.Name] {
			continue
		}
		// words lists the cell texts that clear a row, separated by "|". By default they mean false positive,
		// allowlisted, harmless, unblocked, expired or withdrawn. Under the heading 是否误报 ("false positive?"), the
		// answer yes clears the row. Under 是否恶意 ("malicious?"), the answer no does.
		words := "误报|确认误报|白名单|已加白|非恶意|无害|良性|正常业务|业务正常|已解封|已失效|已过期|已撤销|benign|false positive|whitelisted"
		switch heading := usertext.Heading(n.Name); {
		case heading == "是否误报":
			words = "是|误报"
		case heading == "是否恶意":
			words = "否|非恶意"
		case strings.Contains(heading, "判"), strings.HasSuffix(heading, "结论"):
			// The heading says judgement (判) or conclusion (结论). Only there do 正常 (normal) and 安全 (safe) clear a row.
			// In a status column, 正常 may mean that the entry is active.
			words += "|正常|安全"
		}
		// Peek(".") returns the cell's own text, and Fold converts its full-width characters to ASCII.
		if document.NameMatches(usertext.Fold(n.Peek(".")), words) {
			return true
		}
	}
	return false
}
