package business

import (
	"cmp"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"fengsui/capture/event"
	"fengsui/capture/proto/database"
	"fengsui/internal/lazyregexp"
)

// Verb is the kind of operation that an [Act] performs.
type Verb string

// Verbs.
const (
	View    Verb = "view"
	Change  Verb = "change"
	Export  Verb = "export"
	Alter   Verb = "alter" // changes the schema or privileges
	Login   Verb = "login"
	Logout  Verb = "logout"
	Nothing Verb = "nothing" // not worth counting: images, polling, BEGIN
)

const (
	// AmountMax is the upper bound of configured limits, and of the rows or bytes that one log line may report.
	AmountMax = 1 << 30
	textMax   = 96
	pathMax   = 2048
	// maxFutureSkew is how far an event may be dated after its arrival. An event dated next year would expire all
	// remembered state.
	maxFutureSkew = 24 * time.Hour
)

// KindRecord is the kind of an event that was created from a row of an exported audit log.
const KindRecord = "record"

var (
	requestLine = lazyregexp.New(`^([A-Z]{3,7}) (/\S*)(?: HTTP/\S+)?$`)
	// refusedStatus matches a status that means failure: an HTTP code 4xx or 5xx, or a word such as "denied" or 失败.
	refusedStatus = lazyregexp.New(
		`^(?i:[45]..|fail(ed|ure)?|false|error|denied|forbidden|rejected|否)$|^[^,，]{0,4}(失败|拒绝|无权|异常|不成功)`)
	// actionDetails matches the position in the text of an action at which the details of a specific record begin, as
	// in 查看详情：张三 or "view case 1234". It matches an opening bracket or quote, certain punctuation, and numbers. The
	// colon in s3:getobject does not match.
	actionDetails = lazyregexp.New(`[：，（【“《(\[{"=#]|[:,] |[^\x00-\x7f]([:,\d]|\s\d)|[ :]\d|\d{3}`)
)

// Act is one operation that a person or program performed in a business system.
//
// A system's description, which a [System] holds, is the configuration that lists its roles and its resources. A
// resource is a named set of pages, actions or tables.
type Act struct {
	At      time.Time
	Account string // in lower case; "" if not logged in
	Role    string
	// Program is true if the actor's role is that of a program, not of a person.
	Program bool
	Session string
	Address netip.Addr

	Verb     Verb
	Method   string // GET, SELECT
	Resource string // the resource's name; if none matches, the table, action or path template
	Target   string // the path or the action, including its variable parts
	Query    string
	// Described is true if a resource of the system's description matched.
	Described bool
	Sensitive bool
	// Database is true if the act comes from an SQL statement.
	Database bool
	Whole    bool // the statement affects all rows
	Refused  bool
	Counted  bool // Rows holds the number of affected rows; otherwise that number is unknown
	Rows     int64
	Bytes    int64

	// terms are the permitted hours, networks and limits that apply to the actor.
	terms        *Terms
	allowedRoles []string // roles that may use the resource

	database, table string // as written in the statement
	asset           string // the table's name in the catalogue of data assets, or "" if it is not listed
	// grade is the sensitivity grade of the data asset, from 1 to 4 (the most sensitive), or 0 if unknown.
	grade int
}

// Actor returns the account, or the address if there is no account.
func (a *Act) Actor() string {
	if a.Account == "" && a.Address.IsValid() {
		return a.Address.String()
	}
	return a.Account
}

// Reads reports whether the act returned data.
func (a *Act) Reads() bool { return !a.Refused && (a.Verb == View || a.Verb == Export) }

// RowsOrOne returns the number of rows that the act affects, or 1 if it is unknown.
func (a *Act) RowsOrOne() int64 {
	if a.Counted {
		return a.Rows
	}
	return 1
}

// Acts appends the acts of an event to list: usually one, but for SQL one for each table of each statement.
func (s *System) Acts(list []Act, e *event.Event) []Act {
	list, _ = s.appendActs(list, e)
	return list
}

// Understands reports whether an event is a request, an action or a statement, even one whose verb is [Nothing].
func (s *System) Understands(e *event.Event) bool {
	_, understood := s.appendActs(nil, e)
	return understood
}

func (s *System) appendActs(list []Act, e *event.Event) (_ []Act, understood bool) {
	// readRecord maps the fields of the event, whose names vary between logs, to fixed slots such as slotAccount.
	record := s.readRecord(e)
	sql := e.Text(event.DBStatement)
	method := record.text[slotMethod]
	target := record.text[slotPath]
	module := lowerAndClip(record.text[slotModule])
	action := lowerAndClip(record.text[slotAction])
	if m := requestLine.FindStringSubmatch(target); m != nil {
		method = cmp.Or(method, m[1])
		target = m[2]
	}
	if sql == "" && target == "" && e.Text(event.EventCategory) == "authentication" {
		action = cmp.Or(action, string(Login))
	}
	// A row of an exported audit log that has no action uses its module as the action. This is not done for other logs,
	// in which a module is only a location in the program's code.
	if action == "" && e.Kind == KindRecord {
		module, action = "", module
	}
	a := Act{At: timeOf(e), Account: lowerAndClip(record.text[slotAccount]), terms: &s.Terms}
	// An act needs a statement, a path, or both an action and an account.
	if sql == "" && target == "" && (action == "" || a.Account == "") {
		return list, false
	}
	a.Session, a.Address = record.text[slotSession], lastAddress(record.text[slotAddress])
	a.Rows, a.Counted = record.number(slotRows)
	a.Bytes, _ = record.number(slotBytes)
	status := record.text[slotStatus]
	a.Refused = refusedStatus.MatchString(status)
	if a.Account != "" {
		a.Role = lowerAndClip(record.text[slotRole])
	}
	if role := s.roleOf(a.Actor(), a.Role); role != nil {
		a.Role, a.Program, a.terms = role.Name, role.Program, &role.Terms
	}
	if sql != "" {
		a.database = e.Text(event.DBName)
		truncated := e.Find(event.DBStatementCut) != nil
		return s.appendStatementActs(list, a, sql, truncated), true
	}
	a.Method = strings.ToUpper(clip(method))
	s.classifyRequest(&a, target, module, action)
	if a.Verb == Nothing {
		return list, true
	}
	// An anonymous read that is redirected counts as refused, because it was presumably sent to the login page.
	if a.Reads() && a.Account == "" && (status == "302" || status == "303") {
		a.Refused = true
	}
	return append(list, a), true
}

// classifyRequest sets the target, verb and resource of an act that is a web request or a named action.
func (s *System) classifyRequest(a *Act, target, module, action string) {
	// From here on, target is only the normalized path. label is the action without the details of a specific record.
	target, query := normalizePath(target)
	label := actionName(action)
	a.Target = cmp.Or(target, action)
	a.Query = query
	a.Verb = guessVerb(a.Method, target, label)
	if module != "" && label != "" {
		label = clip(module + " " + label)
	}
	a.Resource = cmp.Or(pathTemplate(target), label)
	s.applyResource(a, func(r *Resource) bool {
		if matchAnyGlob(r.actions, action) || matchAnyGlob(r.actions, label) {
			return true
		}
		matchesRequest := func(p pagePattern) bool { return p.matches(a.Method, target, query) }
		return target != "" && slices.ContainsFunc(r.pages, matchesRequest)
	})
}

// actionName replaces the details in the text of an action with *. The details differ each time, and are often a
// citizen's name or ID number.
func actionName(action string) string {
	_, firstRuneSize := utf8.DecodeRuneInString(action)
	// skip the first character, which may be a bracket or a digit
	match := actionDetails.FindStringIndex(action[firstRuneSize:])
	// An action that consists only of digits is kept whole.
	if match == nil || strings.Trim(action, "0123456789") == "" {
		return action
	}
	end := firstRuneSize + match[0]
	// A match may begin with the last letter of the action's name, which is kept.
	if r, size := utf8.DecodeRuneInString(action[end:]); unicode.IsLetter(r) {
		end += size
	}
	return strings.TrimSpace(action[:end]) + "*"
}

// applyResource copies into a the properties of the first described resource that matches, if there is one.
func (s *System) applyResource(a *Act, matches func(*Resource) bool) {
	if i := slices.IndexFunc(s.Resources, matches); i >= 0 {
		r := s.Resources[i]
		if a.Verb == Nothing && r.Sensitive { // a sensitive image, such as a scanned identity card, counts
			a.Verb = View
		}
		a.Resource = r.Name
		a.Described = true
		// Does is the verb that the description gives the resource, if any.
		a.Verb = cmp.Or(r.Does, a.Verb)
		a.Sensitive = r.Sensitive
		a.allowedRoles = r.Roles
	}
}

var sqlVerbs = map[string]Verb{
	"SELECT": View, "TABLE": View, "FETCH": View, "DECLARE": View,
	"INSERT": Change, "UPDATE": Change, "DELETE": Change, "MERGE": Change, "REPLACE": Change, "COPY": Change,
	"DROP": Alter, "TRUNCATE": Alter, "ALTER": Alter, "RENAME": Alter, "GRANT": Alter, "REVOKE": Alter,
}

func (s *System) appendStatementActs(list []Act, base Act, sql string, truncated bool) []Act {
	for _, shape := range database.Shapes([]byte(sql)) {
		base.Database = true
		base.Method = shape.Operation
		base.Verb = sqlVerbs[shape.Operation]
		// If the logged statement is truncated, its WHERE clause may have been cut off.
		base.Whole = shape.Whole && !truncated
		// Out means that the statement exports rows in bulk, as COPY TO and INTO OUTFILE do.
		if shape.Out {
			base.Verb = Export
		}
		// DROP, GRANT, REVOKE and FETCH (which reads rows from a cursor) produce an act even when they name no table.
		// They get the placeholder object "database". ALTER is left out, because drivers send ALTER SESSION routinely.
		if len(shape.Objects) == 0 && slices.Contains([]string{"DROP", "GRANT", "REVOKE", "FETCH"}, shape.Operation) {
			shape.Objects = []string{"database"}
			base.Whole = false
		}
		for i, object := range shape.Objects {
			a, name := base, lowerAndClip(object)
			// Skip operations that are not in sqlVerbs, and the database's own system tables.
			if a.Verb == "" || strings.HasPrefix(name, "pg_") || strings.HasPrefix(name, "information_schema.") {
				continue
			}
			if i > 0 && a.Verb == Change { // only the first table is written to
				a.Verb = View
				a.Whole = false
				a.Counted = false
			}
			a.table = name
			a.Resource = name[strings.LastIndexByte(name, '.')+1:]
			s.applyResource(&a, func(r *Resource) bool {
				return matchAnyGlob(r.tables, name) || matchAnyGlob(r.tables, a.Resource)
			})
			if a.Verb != Nothing {
				list = append(list, a)
			}
		}
	}
	return list
}

// normalizePath decodes a request target as servers do, so that /x/../%41dmin;a=b becomes /admin.
func normalizePath(target string) (plain, query string) {
	if target == "" {
		return "", ""
	}
	target, query, _ = strings.Cut(target, "?")
	if _, rest, absolute := strings.Cut(target, "://"); absolute && target[0] != '/' {
		_, target, _ = strings.Cut(rest, "/")
	}
	segments := strings.Split(strings.ReplaceAll(unescape(target), `\`, "/"), "/")
	for i := range segments {
		segments[i], _, _ = strings.Cut(segments[i], ";")
	}
	plain = path.Clean("/" + strings.Join(segments, "/"))
	return plain[:min(len(plain), pathMax)], unescape(query)
}

func unescape(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		text = plain
	}
	return strings.ToLower(text)
}

// pathTemplate replaces with * the path segments that look like a record's number or name.
func pathTemplate(target string) string {
	segments := strings.Split(target, "/")
	for i, s := range segments {
		isVersion := len(s) == 2 && s[0] == 'v' && unicode.IsDigit(rune(s[1]))
		isPlainWord := len(s) <= 32 && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz._-") == ""
		if !isVersion && !isPlainWord {
			segments[i] = "*"
		}
	}
	return clip(strings.Join(segments, "/"))
}

// verbWords maps word prefixes in paths and actions to verbs. The first matching row wins.
var verbWords = []struct {
	verb  Verb
	words []string
}{
	{Logout, []string{"logout", "signout", "logoff", "退出", "登出"}},
	{Login, []string{"login", "signin", "logon", "登录", "登陆"}},
	{Export, []string{"export", "download", "dump", "导出", "下载"}},
	{Change, []string{
		"update", "delete", "remove", "save", "modify", "create", "insert",
		"edit", "change", "approve", "修改", "删除", "新增", "保存", "审批",
		"添加", "编辑", "录入",
	}},
	{View, []string{"query", "search", "list", "find", "get", "view", "detail", "查询", "查看"}},
}

// viewAction matches an action that only reads, whatever its object is: 查看登录日志 (view the login log) is not a login.
var viewAction = lazyregexp.New(`^(查看|查询|浏览)|(查看|查询|浏览)\*?$`)

var staticExtensions = []string{
	".css", ".js", ".map", ".ico", ".png", ".jpg", ".jpeg", ".gif", ".svg", ".webp", ".woff", ".woff2", ".ttf",
}

// guessVerb infers the verb of a request that no resource describes. Many applications query by POST, so keywords take
// precedence over that method.
func guessVerb(method, target, action string) Verb {
	getsStaticFile := method == "GET" && slices.Contains(staticExtensions, path.Ext(target))
	if method == "HEAD" || method == "OPTIONS" || getsStaticFile {
		return Nothing
	}
	if method == "PUT" || method == "PATCH" || method == "DELETE" {
		return Change
	}
	// An action that views something only reads, unless it also mentions exporting (导出) or downloading (下载).
	if viewAction.MatchString(action) && !strings.Contains(action, "导出") && !strings.Contains(action, "下载") {
		return View
	}
	text := action + " " + target
	for _, row := range verbWords {
		if row.verb == Change && method == "GET" { // a GET is never taken for a change
			continue
		}
		for _, word := range row.words {
			i := strings.Index(text, word)
			followsLetter := i > 0 && 'a' <= text[i-1] && text[i-1] <= 'z'
			if i >= 0 && !followsLetter {
				return row.verb
			}
		}
	}
	if method == "POST" {
		return Change
	}
	return View
}

// lastAddress returns the last address of a list such as X-Forwarded-For. The nearest proxy wrote that one; the client
// can forge the others.
func lastAddress(text string) netip.Addr {
	text = strings.TrimSpace(text[strings.LastIndexByte(text, ',')+1:])
	a, err := netip.ParseAddr(text)
	if err != nil {
		withPort, _ := netip.ParseAddrPort(text) // on error, the zero address means unknown
		a = withPort.Addr()
	}
	return a.Unmap().WithZone("")
}

// timeOf returns the event's own time or, if that is missing or too far in the future, the time when it was received.
func timeOf(e *event.Event) time.Time {
	// Ingest is the time of receipt. It is 0 for an event that was observed live.
	if e.Ingest == 0 {
		return e.When()
	}
	receivedAt := time.Unix(0, e.Ingest).UTC()
	if e.Time == 0 || e.When().Sub(receivedAt) > maxFutureSkew {
		return receivedAt
	}
	return e.When()
}

func lowerAndClip(text string) string { return strings.ToLower(clip(text)) }

// clip truncates text to textMax bytes and copies it, so that stored values do not keep a long line in memory.
func clip(text string) string {
	return strings.Clone(strings.ToValidUTF8(text[:min(len(text), textMax)], "?"))
}
