package logsql

import (
	"cmp"
	_ "embed"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"fengsui/internal/strutil"
)

// The console reads the same file.
//
//go:embed labels.txt
var labelsFile string

// The console reads this file too.
//
//go:embed values.txt
var valuesFile string

// summaryValues is in the format of values.txt. It holds the words of a row's summary, and the words that cover several
// values.
const summaryValues = `
[event.outcome fengsui.alert.outcome fengsui.db.outcome]
likely_succeeded | 成功
[fengsui.alert.outcome]
attempt | 攻击尝试
failed | 攻击失败
[fengsui.login.result]
wrong_password | 失败
unknown_user | 失败
unknown_service | 失败
other_failure | 失败
[event.action event.type]
denied | 拦截
deny | 拦截
drop | 拦截
reject | 拦截
block | 拦截
blocked | 拦截
[event.reason]
wrong password or unknown account | 密码错误
account disabled, expired or locked | 账号已禁用
[winlog.event_data.LogonType]
2 | 本地登录
3 | 网络登录
4 | 以批处理方式登录
5 | 以服务方式登录
8 | 以明文密码登录
9 | 以新凭据登录
10 | 远程登录
11 | 以缓存凭据登录
`

// valuesByWord holds, for each field, the stored values that pages show as a word. labelKey writes the words.
var valuesByWord = sync.OnceValue(func() map[string]map[string][]string {
	byField := map[string]map[string][]string{}
	var fields []string
	for line := range strings.Lines(valuesFile + summaryValues) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			fields = strings.Fields(strings.Trim(line, "[]"))
		}
		value, word, isValue := strings.Cut(line, " | ")
		if !isValue {
			continue
		}
		withoutRemark, _, _ := strings.Cut(word, "（")
		for _, field := range fields {
			if byField[field] == nil {
				byField[field] = map[string][]string{}
			}
			for _, key := range []string{labelKey(word), labelKey(withoutRemark)} {
				byField[field][key] = appendOnce(byField[field][key], value)
			}
		}
	}
	return byField
})

// maxLabelTokens is the most tokens that a label has, as in "TLS 服务端证书 SHA-1".
const maxLabelTokens = 5

// fieldsByLabel maps the Chinese names of fields, as labelKey writes them, to the fields.
var fieldsByLabel = sync.OnceValue(func() map[string]string {
	fields := map[string]string{}
	for line := range strings.Lines(labelsFile) {
		field, labels, _ := strings.Cut(strings.TrimSpace(line), " ")
		if field == "#" || field == "" {
			continue
		}
		for label := range strings.SplitSeq(labels, " | ") {
			fields[labelKey(label)] = field
		}
	}
	return fields
})

func labelKey(label string) string { return strings.ToLower(strings.Join(strings.Fields(label), "")) }

// FieldOfLabel returns the field that has a Chinese name, such as source.ip for 源地址.
func FieldOfLabel(label string) (field string, ok bool) {
	field, ok = fieldsByLabel()[labelKey(label)]
	return field, ok
}

// labelsByField maps fields to the Chinese names that the console shows.
var labelsByField = sync.OnceValue(func() map[string]string {
	shown := map[string]string{}
	for line := range strings.Lines(labelsFile) {
		field, labels, _ := strings.Cut(strings.TrimSpace(line), " ")
		if field != "#" && shown[field] == "" {
			shown[field], _, _ = strings.Cut(labels, " | ")
		}
	}
	return shown
})

// LabelField returns the Chinese name of a field, or the field itself if it has none.
func LabelField(field string) string { return cmp.Or(labelsByField()[field], field) }

// FieldOfName returns the field that has a Chinese name or a short one, such as source.ip for src_ip.
func FieldOfName(name string) (field string, ok bool) {
	if field, ok := FieldOfLabel(name); ok {
		return field, true
	}
	return fieldOfShortName(name)
}

// ReplaceLabels returns a query in which fields have their own names instead of their Chinese ones. A quoted name
// stays, because a sender's own field may be called so.
func ReplaceLabels(query string) string {
	return rewriteLabels(query, Logs, nil /* isOwnField */).out.String()
}

// QuoteLabels returns a query in which the Chinese names that isOwnField accepts are quoted, so that they mean a
// sender's own fields. The other names stay.
func QuoteLabels(query string, isOwnField func(name string) bool) string {
	return rewriteLabels(query, Logs, isOwnField).out.String()
}

// labelReplacer rewrites a query for ReplaceLabels and QuoteLabels.
type labelReplacer struct {
	rewriter
	// isOwnField is nil for ReplaceLabels.
	isOwnField func(name string) bool
	// takesNames is set in a pipe whose words are names of fields. Elsewhere a name needs an operator after it.
	takesNames bool
	inPipes    bool
	// isAlerts is set if pipes may use short names. Only alerts have no own fields that could be called so.
	isAlerts bool
	// computed holds the names that pipes have given to their own columns, such as 次数 in "count() 次数".
	computed []string
}

func rewriteLabels(src, store string, isOwnField func(name string) bool) *rewriter {
	r := &labelReplacer{rewriter: rewriter{cursor: cursor{src: src}}, isOwnField: isOwnField, isAlerts: store == Alerts || store == ""}
	if len(src) <= textMax && (hasHan(src) || r.isAlerts && strings.ContainsAny(src, "|｜")) {
		r.tokens = tokenizeInput(src)
	}
	for r.pos < len(r.tokens) {
		r.readNext()
	}
	r.replace(len(src), len(src), "")
	return &r.rewriter
}

// readNext consumes at least one token.
func (r *labelReplacer) readNext() {
	switch t := r.current(); {
	case t.is("|", "｜"):
		r.inPipes = true
		r.takesNames = r.peek(1).is("stats", "by", "running_stats", "total_stats", "sort", "order", "top", "uniq",
			"first", "last", "fields", "keep", "delete", "del", "drop", "rm", "rename", "mv", "copy", "cp", "math",
			"eval", "unroll", "field_values", "table", "count")
		r.pos++
	case t.is("if") && r.takesNames && r.peek(1).is("(", "（"):
		r.pos++
		r.readCondition()
	case t.is(":", "：") && r.peek(1).is("(", "（"): // the brackets hold values
		r.pos = r.findClosingBracket(r.pos+1) + 1
	case !r.replaceLabel():
		r.pos = r.findClosingQuote(r.pos) + 1
	}
}

// readCondition consumes the filter in the brackets of "if".
func (r *labelReplacer) readCondition() {
	r.takesNames = false
	for end := r.findClosingBracket(r.pos); r.pos < end; {
		r.readNext()
	}
	r.takesNames = true
}

// findClosingBracket returns the index of the token that closes the bracket at start, or else that of the last token.
func (r *labelReplacer) findClosingBracket(start int) int {
	depth := 0
	for i := start; i < len(r.tokens); i++ {
		depth += bracketDepthChange(r.tokens[i])
		if depth <= 0 {
			return i
		}
	}
	return len(r.tokens) - 1
}

func bracketDepthChange(t token) int {
	switch t.text {
	case "(", "（", "[", "【":
		return 1
	case ")", "）", "]", "】":
		return -1
	}
	return 0
}

// endsShownValue reports whether the current token is the second word of a value, as 登录 in "数据类型：SSH 登录 结果：成功".
func (r *labelReplacer) endsShownValue() bool {
	if r.pos < 2 || !r.peek(-2).is(":", "：", "=") {
		return false
	}
	first := r.peek(-1).text
	return first != strings.ToLower(first) && valuesByWord()["event.dataset"][labelKey(first+r.current().text)] != nil
}

// replaceLabel replaces and consumes a label at the current token, and reports whether there is one.
func (r *labelReplacer) replaceLabel() bool {
	if !r.mayBeginName() {
		return false
	}
	field, length := r.matchLabel()
	if length == 0 || length > 1 && r.endsShownValue() {
		return false
	}
	start, end := r.current().start, r.peek(length-1).end
	label := r.src[start:end]
	if r.inPipes && r.peek(-1).is("as") || r.takesNames && r.peek(-1).is(")", "）") {
		r.computed = append(r.computed, label)
	}
	if r.inPipes && (slices.Contains(r.computed, label) || strings.Contains(r.src, "<"+label+">")) {
		return false
	}
	followsKeyword := r.inPipes && r.peek(-1).is("from", "at")
	if !r.takesNames && !followsKeyword && !r.isCondition(r.pos+length) {
		return false
	}
	switch {
	case r.isOwnField != nil && r.isOwnField(label):
		field = strconv.Quote(label)
	case r.isOwnField != nil:
		field = label
	case field != "message" || r.inPipes: // a filter may call the message by either name
		field = Column(field)
	}
	r.pos += length
	// The query may be valid without further corrections, and it would then keep a full-width colon as text.
	if r.current().is("：") {
		field += ":"
		end = r.current().end
		r.pos++
	}
	r.replace(start, end, field)
	if r.peek(-1).is("：") && r.current().is("(", "（") {
		r.pos = r.findClosingBracket(r.pos) + 1
	}
	return true
}

// mayBeginName reports whether the current token is a word that is neither a value nor the middle of a text.
func (r *labelReplacer) mayBeginName() bool {
	if !r.current().isWord() {
		return false
	}
	if r.pos == 0 {
		return true
	}
	switch before := r.peek(-1); {
	case before.is(":", "：", "=", "＝", "!=", "~"):
		return false
	case r.current().spaceBefore, before.is("|", "｜", "||", "｜｜", "&&", "＆＆", "\u200b", "\ufeff"):
		return true
	case before.is("-", "!", "！", "(", "（"):
		continuesText := r.pos > 1 && !before.spaceBefore && r.peek(-2).isWord() && !r.peek(-2).is("not", "and", "or", "if", "非", "且", "或")
		return r.takesNames || !continuesText
	}
	return r.takesNames && !r.peek(-1).is(".")
}

// matchLabel returns the field of the longest label that begins at the current token, and the label's number of tokens.
// That is 0 if there is none.
func (r *labelReplacer) matchLabel() (field string, length int) {
	for length = min(maxLabelTokens, len(r.tokens)-r.pos); length > 0; length-- {
		field, ok := FieldOfLabel(r.src[r.current().start:r.peek(length-1).end])
		if ok && !r.peek(length).is(".") {
			return field, length
		}
	}
	// Computed columns are often called count, id or time.
	isWholeName := r.peek(1).spaceBefore || !r.peek(1).is(".", "(", "-", "*")
	if r.inPipes && r.isAlerts && isWholeName && !r.current().is("count", "id", "time") {
		if field, ok := fieldOfShortName(r.current().text); ok {
			return field, 1
		}
	}
	return "", 0
}

// isCondition reports whether an operator and a value begin at the token start. A sentence from a log, such as
// "用户名：admin，登录失败", is no condition.
func (r *labelReplacer) isCondition(start int) bool {
	if start+1 >= len(r.tokens) {
		return false
	}
	operator := r.tokens[start]
	isNotEqual := operator.is("!", "！") && r.tokens[start+1].is("=", "＝")
	isList := operator.is("in") && bracketDepthChange(r.tokens[start+1]) > 0 || operator.is("not") && r.tokens[start+1].is("in")
	isOperator := slices.Contains([]string{":", "=", "!=", ">", "<", ">=", "<=", "~", "!~", "=~"}, toASCII(operator))
	if !isNotEqual && !isList && !isOperator {
		return false
	}
	if !operator.is("：") {
		return true
	}
	for i := start + 1; i < len(r.tokens) && !r.tokens[i].spaceBefore; i++ {
		switch t := r.tokens[i]; {
		case t.is("，", "；"):
			return false
		case bracketDepthChange(t) > 0:
			return true
		}
		i = r.findClosingQuote(i)
	}
	return true
}

// nearestLabelledField returns the field whose Chinese name is closest to name, or "" if none is close.
func nearestLabelledField(name string) string {
	// A name is close if at most half of its bytes need to be edited, because 主机 should find 主机名.
	best, minDistance := "", len(name)/2+1
	for label, field := range fieldsByLabel() {
		// Words of two characters that share one, such as 域名 and 姓名, are unrelated.
		if utf8.RuneCountInString(name) <= 2 && !strings.Contains(label, name) {
			continue
		}
		distance := strutil.EditDistance(labelKey(name), label)
		if distance < minDistance || distance == minDistance && field < best {
			best, minDistance = field, distance
		}
	}
	return best
}
