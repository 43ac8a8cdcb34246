package logsql

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"fengsui/capture/event"
	"fengsui/internal/lazyregexp"
)

// This file reads the spellings of Kibana, Splunk and Graylog.

var (
	// luceneText matches a text in which each backslash escapes a sign, as Lucene wants it.
	luceneText   = lazyregexp.New(`^(?:[^\\]|\\[-+=&|><!(){}\[\]^"~?:\\/ .])*$`)
	luceneEscape = lazyregexp.New(`\\(.)`)
	// slashedText matches a text between slashes at the start of a value. It has no colon after a space.
	slashedText = lazyregexp.New(`^(/(?:[^/\\\s]|\\.)+(?: (?:[^/\\\s:]|\\.)+)*/)(?:[\s)]|$)`)
	// regexpSign matches what a regular expression has, and a path has not.
	regexpSign = lazyregexp.New(`\.[*+?{]|\[.+\]|\(.*\|.*\)|\w\|\w|\\[dwsb]\W|\\[./]\w|^/\^|\$/$`)
	// controlEscape matches an escape that is also a backslash before a name, as in GOV\test.
	controlEscape = lazyregexp.New(`^(?:[^\\]|\\.)*?\\[abfnrtvxuU0-7]`)
	// starredWord matches a text with a letter or a digit between two stars.
	starredWord = lazyregexp.New(`^\*(?:[^*\s].*)?[\pL\d](?:.*[^*\s])?\*$`)
	splunkAge   = lazyregexp.New(`^-\d+[smhdwy]$`)
)

// parseForeignTerm parses _exists_:field, earliest=-1h and +field:value. It returns nil if none of them stands here.
func (p *parser) parseForeignTerm() (*Node, error) {
	begin, first, second := p.pos, p.current(), p.peek(1)
	n := &Node{start: p.inputOffset(first.start)}
	n.valueStart = n.start
	switch {
	case first.is("_exists_", "_missing_") && second.is(":"):
		p.pos += 2
		named := p.readFieldName()
		if named == nil {
			return nil, p.errorAt(p.current(), "a field or a word must stand here, not %s", describe(p.current()))
		}
		n.Kind, n.Field, n.isFieldQuoted = KindPrefix, named.Field, named.isFieldQuoted
		n.Args = []string{""}
		if first.is("_missing_") {
			return negate(n), nil
		}
		return n, nil
	case first.is("earliest", "latest") && second.is("="):
		p.pos += 2
		age := p.readUnquoted(false /* inList */)
		if age == "now" || splunkAge.MatchString(age) {
			operator := ">="
			if first.is("latest") {
				operator = "<"
			}
			n.Kind, n.Field = KindTime, "_time"
			n.source = operator + "now" + strings.TrimPrefix(age, "now")
			return n, nil
		}
	case first.is("+") && !second.spaceBefore && !second.is("+"):
		p.pos++
		named := p.readFieldName()
		isTerm := second.is("(") || second.isQuoted() || named != nil && isKnownName(named.Field) && p.current().is(":")
		if isTerm {
			p.pos = begin + 1
			return p.parseOperand(nil) // every term is required anyway
		}
	}
	p.pos = begin
	return nil, nil
}

const fuzzyText = "%q asks for similar text, which cannot be searched; did you mean %s?"

// fuzzyDistance matches what Lucene takes after the ~ of a word or a phrase.
var fuzzyDistance = lazyregexp.New(`^(?:\d\d?|0\.\d+)$`)

// atFuzzySign reports whether what has been read as a name is a word with Lucene's ~, which has no value after it.
func (p *parser) atFuzzySign(named *Node) bool {
	if p.isPlain || !p.current().is("~") || p.current().spaceBefore || isKnownName(named.Field) {
		return false
	}
	p.pos++
	defer func() { p.pos-- }()
	return p.atFilterEnd() || p.current().spaceBefore && (p.atAnd() || p.atOr() || p.peek(1).is(":", ".", "="))
}

// isFuzzyTerm reports whether a term such as word~2 may ask for similar text, and not for a part of a field.
func isFuzzyTerm(n *Node) bool {
	return n.Kind == kindComparison && n.Operator == "~" && n.quote == 0 && !isKnownName(n.Field) && fuzzyDistance.MatchString(n.Text())
}

// spellFuzzyWord returns the nearest search for similar text: the words of a phrase, or the first half of a word.
func spellFuzzyWord(text string) string {
	words := strings.Fields(text)
	if len(words) != 1 {
		for i, word := range words {
			words[i] = quoteUnlessPlain(word)
		}
		return strings.Join(words, " AND ")
	}
	const minRunes = 3
	runes := []rune(words[0])
	return quoteUnlessPlain(string(runes[:min(len(runes), max(minRunes, len(runes)/2))])) + "*"
}

func newFuzzyWarning(text string) Warning {
	suggestion := spellFuzzyWord(text)
	return Warning{Code: "other_spelling", Term: text, Suggestion: suggestion, Text: fmt.Sprintf(fuzzyText, text+"~", suggestion)}
}

// readSlashedRegexp consumes /expression/, if that comes next. As in Lucene, it must match a whole value, except in
// free text.
func (p *parser) readSlashedRegexp(n *Node) bool {
	start := p.current().start
	found := slashedText.FindStringSubmatch(p.src[start:])
	if found == nil || !regexpSign.MatchString(found[1]) || !strings.ContainsFunc(found[1], isWordRune) {
		return false
	}
	if n.Field == "" && strings.Contains(found[1], " ") {
		return false
	}
	end := start + len(found[1])
	last := slices.IndexFunc(p.tokens[p.pos:], func(t token) bool { return t.end == end })
	if last < 0 {
		return false
	}
	p.pos += last + 1
	pattern := strings.Trim(found[1][1:len(found[1])-1], " ")
	switch {
	case n.Field == "" || isMessageTerm(n) || n.Field == lineField:
		pattern = "(?i)" + pattern
	case holdsNames(n.Field) || isBroadLabel(n):
		pattern = "(?i)^(?:" + pattern + ")$"
	default:
		pattern = "^(?:" + pattern + ")$"
	}
	n.Kind, n.Args = KindRegexp, []string{pattern}
	n.end = p.inputOffset(end)
	return true
}

// continuesLuceneText reports whether a backslash makes the current token, or the space before it, part of the value
// that begins at the token begin.
func (p *parser) continuesLuceneText(begin int) bool {
	if p.isPlain || p.pos == begin || !p.peek(-1).is(`\`) {
		return false
	}
	t := p.current()
	text := p.src[p.tokens[begin].start:p.peek(-1).end]
	switch {
	case !luceneText.MatchString(text + " "):
		return false
	case t.spaceBefore:
		return begin > 0 && p.tokens[begin-1].is(":") && t.isWord() && !p.atAnd() && !p.atOr() && !p.peek(1).is(":", "=", ".")
	}
	return t.is("(") || t.is(")") && strings.Contains(text, `\(`)
}

// addOtherEscapes gives a term with backslashes both of its meanings. In quotes, they may be text instead of escapes, as
// in "GOV\test". Without quotes, they may be escapes instead of text, as in \/admin. value is the value's first token.
func (p *parser) addOtherEscapes(n *Node, value token) *Node {
	isText := slices.Contains([]Kind{KindPhrase, KindPrefix, KindSubstring, kindPattern, kindComparison}, n.Kind)
	if p.isPlain || !isText {
		return n
	}
	other := n.clone()
	other.source = ""
	switch {
	case n.quote == '"' && controlEscape.MatchString(value.text):
		other.Args = []string{unquoteLiterally(value.text)}
	case n.quote == 0 && n.Kind != kindComparison && luceneText.MatchString(n.Text()):
		other.Args = []string{luceneEscape.ReplaceAllString(n.Text(), "$1")}
		other.quote = '"'
	}
	switch {
	case other.Text() == n.Text():
		return n
	case typeOf(n.Field) == event.TypeIP && n.quote == 0 && n.Kind == KindPhrase: // no address has a backslash
		return other
	case n.Kind == kindPattern:
		other.Kind = KindRegexp
		other.Args = []string{patternInText(other.Text())}
	}
	return join(KindOr, n, other)
}

// hasWildcards reports whether the stars in the value of a comparison stand for any text. Splunk has them in quotes too.
// There they count only around a word and in an address, because logs hold "*.example.com", "*/*" and "rm *" as text.
func hasWildcards(n *Node) bool {
	text := n.Text()
	switch {
	case !strings.Contains(text, "*"):
		return false
	case n.quote == 0:
		return true
	}
	return n.quote == '"' && (starredWord.MatchString(text) || typeOf(n.Field) == event.TypeIP)
}

const (
	lineField = "event.original"
	// noMessage is what the store has in place of an empty message.
	noMessage = "-"
)

func isMessageTerm(n *Node) bool {
	field, _ := fieldOfShortName(n.Field)
	return Column(n.Field) == "_msg" || field == "message" && !n.isFieldQuoted
}

// readsLine reports whether a term on the message also reads the original line of a log that has no message. Other
// products call that line the message, and pages show it in its place.
func (e *expander) readsLine(n *Node) bool {
	isExact := n.Kind == KindEqual || n.Kind == KindIn || n.Kind == KindOpaque
	hasLogs := e.store == Logs || e.store == AllStores
	return hasLogs && !e.isInPipe && !isExact && isMessageTerm(n) && strings.Trim(n.Text(), "*") != ""
}

// matchLine returns the filter with which a term on the message reads the original line.
func (e *expander) matchLine(n *Node, around polarity) (*Node, error) {
	term := n.withField(lineField)
	term.isFieldQuoted = false
	inLine, err := e.expandField(term, around)
	return join(KindAnd, newTerm(KindIn, "message", "", noMessage), inLine), err
}

// IsMessageAbsent reports whether a term is the test for a record without a message.
func (n *Node) IsMessageAbsent() bool {
	return n.Kind == KindIn && n.Field == "message" && slices.Equal(n.Args, []string{"", noMessage})
}

// usualNames holds what other products and people call the standard fields, in lower case. It is read-only.
var usualNames = map[string]string{
	hostField:                   "host hostname source computername computer_name dvc 电脑 终端 机器名 计算机",
	userField:                   "user username user_name account account_name src_user 账户名 账号名 登录账号 用户账号 登录名",
	"source.ip":                 "src clientip client_ip remote_addr source_network_address gl2_remote_ip",
	"destination.ip":            "dest dst",
	"event.dataset":             "sourcetype index _index source_type eventtype",
	lineField:                   "_raw full_message raw 日志 内容 原文 日志内容",
	"_time":                     "timestamp earliest latest",
	"winlog.event_id":           "eventcode event_id eventid 事件号 事件编号",
	"http.response.status_code": "status status_code response response_code http_status",
	"http.request.method":       "method verb http_method 请求方法",
	"url.original":              "url uri request 网址 链接",
	"url.path":                  "uri_path path 路径",
	"user_agent.original":       "useragent user_agent http_user_agent ua 浏览器",
	"process.executable":        "process process_name new_process_name exe 程序名 进程名称 程序名称",
	"process.parent.executable": "parent_process parent_process_name 父进程",
	"process.command_line":      "cmdline command 命令",
	"log.syslog.appname":        "program application_name appname",
	"dns.question.name":         "query domain",
	"file.name":                 "filename 文件",
}

// findUsualField returns the standard field that another product has under a name, or "".
func findUsualField(name string) string {
	name = strings.TrimPrefix(strings.TrimSuffix(name, ".keyword"), "winlogbeat_")
	if n, isAlias := event.LookupAlias(strings.TrimPrefix(name, "winlog.event_data.")); isAlias {
		return n.String()
	}
	if isStandardField(name) {
		return name
	}
	for field, names := range usualNames {
		if slices.Contains(strings.Fields(names), strings.ToLower(name)) {
			return field
		}
	}
	return ""
}

// pipeExamples holds the LogsQL for the commands of Splunk that are not translated. It is read-only.
var pipeExamples = map[string]string{
	"dedup":      "uniq by (host.name)",
	"timechart":  "stats by (_time:1h) count()",
	"chart":      "stats by (host.name) count()",
	"bin":        "stats by (_time:1h) count()",
	"rare":       "stats by (host.name) count() n | sort by (n)",
	"top":        "top 10 (host.name)",
	"tail":       "last 10 by (_time)",
	"rex":        `extract_regexp "from (?P<ip>[0-9.]+)" from event.original`,
	"regex":      `filter url.path:~"login"`,
	"spath":      "unpack_json from event.original",
	"eventstats": "total_stats count() n",
}

// hasLiteralStars reports whether a term has stars in quotes that are text here, and wildcards in other products.
func hasLiteralStars(n *Node) bool {
	if n.quote != '"' || !strings.Contains(n.Text(), "*") || strings.Contains(n.Text(), "**") {
		return false
	}
	if n.Kind == kindComparison {
		return n.Operator == "=" && !hasWildcards(n) && !isShortName(n)
	}
	return n.Kind == KindPhrase
}

// guessWildcards returns a term in which the wildcards, and other signs, of another product have their spelling here.
// It returns "" if the term has none.
func guessWildcards(n *Node) string {
	isEquality := n.Kind == kindComparison && n.Operator == "="
	if !isEquality && !slices.Contains([]Kind{KindPhrase, KindPrefix, KindSubstring, kindPattern}, n.Kind) {
		return ""
	}
	text := n.Text()
	guess := n.clone()
	guess.source = ""
	switch {
	case (n.Field == "earliest" || n.Field == "latest") && strings.Contains(text, "@"):
		age, _, _ := strings.Cut(text, "@")
		return n.Field + "=" + cmp.Or(age, "-1"+strings.TrimPrefix(text, "@"))
	case text == "*" && n.quote != 0:
		guess.Kind, guess.Args = KindPrefix, []string{""}
	case hasLiteralStars(n) && isEquality && patternWithoutQuotes.MatchString(text):
		return formatComparedField(n) + "=" + text
	case hasLiteralStars(n) && isEquality:
		return formatField(n) + "=~" + strconv.Quote("^"+translateStars(text)+"$")
	case hasLiteralStars(n):
		guess.Kind, guess.Args = KindRegexp, []string{"(?i)" + translateStars(strings.Trim(text, "*"))}
	case percentSigns.MatchString(text):
		guess.Kind, guess.Args = KindSubstring, []string{strings.Trim(text, "%")}
	case n.quote != 0:
		return ""
	case questionMarks.MatchString(text):
		guess.Args = []string{strings.ReplaceAll(text, "?", "*")}
	case luceneSigns.MatchString(text):
		guess.Args = []string{luceneSigns.FindStringSubmatch(text)[1]}
	default:
		return ""
	}
	switch {
	case guess.Kind == n.Kind && guess.Text() == text:
		return ""
	case guess.Kind == KindPhrase && guess.Field == "":
		return guess.Text()
	case guess.Kind == KindPrefix && guess.Text() != "", guess.Kind == KindSubstring && strings.Contains(guess.Text(), "*"):
		guess.Kind, guess.Args = kindPattern, []string{"*" + guess.Text() + "*"}
	}
	return formatReading(guess)
}

var (
	patternWithoutQuotes = lazyregexp.New(`^[\pL\d_*./\\:@-]+$`)
	percentSigns         = lazyregexp.New(`^%[^%]+%$|^[^%]*\pL%$`)
	questionMarks        = lazyregexp.New(`^[^=]*\?[^=]*$`)
	// luceneSigns matches a word that is marked as required, fuzzy or boosted.
	luceneSigns = lazyregexp.New(`^\+?(\pL[\w.-]*)(?:[~^][\d.]*)?$`)
)
