package business

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
)

const (
	membersMax = 256 // members (named values) read from one record
	depthMax   = 4
	nameMax    = 100
)

// slot identifies one attribute of an operation that a person or program performed in a business system. The attributes
// are read from a log record.
type slot int

const (
	slotAccount slot = iota
	slotRole
	slotSession
	slotAddress
	slotMethod
	slotPath
	slotModule
	slotAction
	slotStatus
	slotRows
	slotBytes
	slotDate
	slotTime
	slotCount
)

// vocabulary describes how each slot is found in a log record.
//
// key is the slot's name in a description, the YAML that an operator writes about a business system. fields lists the
// standard event fields that hold the value. headings lists the column headings that applications commonly use for it.
// Both lists are separated by spaces, in order of preference.
var vocabulary = [slotCount]struct{ key, fields, headings string }{
	slotAccount: {"account", "user.name fengsui.db.user user.id user_id remote_user operator", `操作人账号 操作账号 操作员账号 登录账号 用户账号 登录名 账号 帐号 账户 帐户 用户名
		操作人 操作员 操作人员 操作用户 操作者 经办人 经办人员 访问人 查询人 登录用户 用户 工号 操作人姓名 用户名称 用户姓名 用户id 操作人id 用户编号
		operatoraccount operaccount loginname loginaccount operator opername operatorname operuser opuser useraccount account accountname username user loginuser
		actor actorname principal performedby operatorid operid actorid userid usercode loginid accountid staffno createby createdby uid`},
	slotRole: {
		"role",
		"user.roles user.group.name role",
		"角色 角色名称 用户角色 操作人角色 所属角色 岗位 role rolename roles userrole operatorrole actorrole rolecode",
	},
	slotSession: {
		"session",
		"session session_id session.id sessionId sid",
		"会话id 会话 会话标识 会话编号 sessionid session jsessionid",
	},
	slotAddress: {"address", "client.ip source.ip", `客户端ip 操作ip 来源ip 源ip 登录ip 访问ip 用户ip 终端ip 请求ip ip地址 ip 客户端ip地址 操作ip地址 源ip地址 客户端地址 操作地址 来源地址 源地址
		登录地址 终端地址 终端ip地址 主机ip clientip operip operatorip sourceip srcip remoteip remoteaddr remoteaddress userip loginip requestip actorip ipaddress ipaddr clientaddress clientaddr`},
	slotMethod: {"method", "http.request.method", "请求方式 请求方法 httpmethod requestmethod reqmethod requesttype method"},
	slotPath: {"path", "url.original url.path path request_uri", `请求地址 请求路径 请求url 请求uri 访问地址 访问路径 访问url 操作url 接口地址 接口路径 url地址
		requesturi requesturl requestpath requrl requri operurl httppath apipath url uri path endpoint`},
	slotModule: {
		"module",
		"",
		"功能模块 操作模块 业务模块 系统模块 所属模块 模块名称 模块 菜单名称 菜单 module modulename opermodule menuname resourcetype",
	},
	slotAction: {"action", "event.action", `操作名称 功能名称 操作类型 操作行为 操作动作 操作事项 业务操作 办理事项 操作 动作 行为 操作内容 操作描述 操作说明 事件名称 事件类型 业务类型 操作类别 功能 日志内容 操作详情 事件 内容 描述
		action actionname operation operationname actiontype operationtype operatetype opertype optype eventname activity eventtype event
		opercontent operatecontent operationcontent operdesc opdesc operatedesc operationdesc logcontent content description`},
	slotStatus: {"status", "http.response.status_code event.outcome status", `操作结果 执行结果 结果 是否成功 操作状态 状态码 响应码 状态
		statuscode httpstatus responsecode responsestatus outcome status result operresult success issuccess`},
	slotRows: {"rows", "fengsui.db.rows rows records count", `返回条数 记录条数 数据条数 导出条数 记录数 返回记录数 条数 行数 返回行数 影响行数 数据量
		rows records rowcount recordcount resultcount affectedrows count`},
	slotBytes: {
		"bytes",
		"http.response.body.bytes http.response.bytes bytes body_bytes_sent",
		"字节数 响应字节数 bytes responsebytes responsesize bytessent",
	},
	slotDate: {"date", "", "操作日期 访问日期 日期 operdate operatedate logdate date"},
	slotTime: {"time", "", `操作时间 访问时间 请求时间 发生时间 日志时间 记录时间 事件时间 审计时间 查询时间 办理时间 经办时间 时间 日期时间 时间戳 创建时间 登录时间
		opertime operatetime operationtime optime eventtime logtime audittime accesstime actiontime occurredat timestamp @timestamp datetime time ts requesttime
		createtime createdtime createdat createdate gmtcreate`},
}

// headingInfo is the slot that a column heading maps to. Of two headings for one slot, the one with the lower rank
// wins.
type headingInfo struct {
	slot slot
	rank int
}

var knownHeadings = sync.OnceValue(func() map[string]headingInfo {
	all := map[string]headingInfo{}
	for s, v := range vocabulary {
		for rank, heading := range strings.Fields(v.headings) {
			all[heading] = headingInfo{slot(s), rank}
		}
	}
	return all
})

// envelopes are the prefixes of JSON objects in which applications wrap the actual record.
var envelopes = []string{"data.", "audit.", "payload.", "context.", "fields.", "mdc."}

// actorObjects are the JSON objects that describe the actor rather than the data acted on.
var actorObjects = []string{
	"operator", "user", "actor", "subject", "principal", "client", "source", "request", "req", "http", "response",
}

// lookupMember is like lookupHeading, but also understands nested members such as operator.loginName and
// operation.code.
func lookupMember(name string) (headingInfo, bool) {
	for _, envelope := range envelopes {
		name = strings.TrimPrefix(name, envelope)
	}
	m, ok := lookupHeading(name)
	outer, inner, nested := strings.Cut(name, ".")
	switch {
	case ok || !nested:
		return m, ok
	// In a name such as operation.code, the outer name selects the slot. An inner name of "type" is accepted only for
	// the action slot: operation.type is an action, but user.type is not an account.
	case inner == "name" || inner == "code" || inner == "type":
		m, ok = lookupHeading(outer)
		ok = ok && (inner != "type" || m.slot == slotAction)
		// Such a match is less certain than any plain heading. The penalty only has to exceed every plain rank.
		const nestedRankPenalty = membersMax
		m.rank += nestedRankPenalty
	case slices.Contains(actorObjects, outer):
		m, ok = lookupHeading(inner)
	}
	return m, ok
}

// lookupHeading looks up a column heading, ignoring case, separators and a remark in brackets.
func lookupHeading(name string) (headingInfo, bool) {
	var buf [nameMax]byte
	key := buf[:0]
	for _, r := range name[:min(len(name), nameMax)] {
		// Convert full-width forms to ASCII.
		if r >= '！' && r <= '～' {
			r -= '！' - '!'
		}
		if r == '(' || r == '[' || r == '【' {
			break
		}
		if r == '@' || unicode.IsLetter(r) || unicode.IsDigit(r) {
			key = utf8.AppendRune(key, unicode.ToLower(r))
		}
	}
	m, ok := knownHeadings()[string(key)]
	return m, ok
}

// field lists the alternative names of one value in an event.
type field []fieldName

type fieldName struct {
	text         string
	standardName event.Name // 0 for a sender-specific field, which is looked up by text
}

func fieldOf(names ...string) (f field) {
	for _, text := range names {
		known, _ := event.Lookup(text)
		f = append(f, fieldName{text, known})
	}
	return f
}

// read returns the first of the alternatives that has a value in e. Logs write "-" for a missing value.
func (f field) read(e *event.Event) (text string) {
	for _, name := range f {
		if name.standardName != 0 {
			text = e.Text(name.standardName)
		} else if e.Class == event.ClassLog {
			text = e.TextOf(name.text)
		}
		if text != "" && text != "-" {
			return text
		}
	}
	return ""
}

var standardFields = sync.OnceValue(func() (all [slotCount]field) {
	for s, v := range vocabulary {
		all[s] = fieldOf(strings.Fields(v.fields)...)
	}
	return all
})

// FieldKeys returns the keys that a description can map to log fields.
func FieldKeys() (keys []string) {
	for _, v := range vocabulary {
		keys = append(keys, v.key)
	}
	return keys
}

// SetField maps key, which is one of FieldKeys, to the named field of the system's logs.
func (s *System) SetField(key, name string) error {
	i := slices.Index(FieldKeys(), key)
	if i < 0 {
		return fmt.Errorf("column %.60q is mapped to %.60q, which is none of %s", name, key,
			strings.Join(FieldKeys(), ", "))
	}
	s.fields[i] = fieldOf(name)
	return nil
}

// NamedFields returns, by key, the named fields: the log fields that the description or SetField has explicitly mapped
// to slots.
func (s *System) NamedFields() map[string]string {
	named := map[string]string{}
	for i, f := range s.fields {
		if len(f) > 0 {
			named[vocabulary[i].key] = f[0].text
		}
	}
	return named
}

// AccountFields returns the event fields that may hold the account.
func (s *System) AccountFields() (names []string) {
	for _, name := range slices.Concat(s.fields[slotAccount], standardFields()[slotAccount]) {
		names = append(names, name.text)
	}
	return names
}

// AreHeadings reports whether names look like the columns of an audit log: a time, an operation, and an account or
// address.
func (s *System) AreHeadings(names []string) bool {
	var has [slotCount]bool
	for _, name := range names {
		if m, ok := lookupMember(name); ok {
			has[m.slot] = true
		}
		for i, f := range s.fields {
			if len(f) > 0 && f[0].text == name {
				has[i] = true
			}
		}
	}
	hasTime := has[slotTime] || has[slotDate]
	hasOperation := has[slotPath] || has[slotAction] || has[slotModule]
	hasActor := has[slotAccount] || has[slotAddress]
	return hasTime && hasOperation && hasActor
}

// TimeText returns the record's date and time as text. named reports whether either of them was read from a field that
// the description names.
func (s *System) TimeText(e *event.Event) (date, clock string, named bool) {
	r := s.readRecord(e)
	return r.text[slotDate], r.text[slotTime], r.fromNamedField[slotDate] || r.fromNamedField[slotTime]
}

// GuessedFields returns, by key, the names in a record that were recognised as common column headings.
func (s *System) GuessedFields(e *event.Event) map[string]string {
	guessed := map[string]string{}
	for i, name := range s.readRecord(e).guessedHeading {
		guessed[vocabulary[i].key] = name
	}
	maps.DeleteFunc(guessed, func(_, name string) bool { return name == "" })
	return guessed
}

// slotValues holds one record's value for each slot.
type slotValues struct {
	text           [slotCount]string
	fromNamedField [slotCount]bool
	guessedHeading [slotCount]string // the name of the member, if the value was found through a common heading
}

// readRecord fills the slots from an event. It prefers the fields that the description names, then the standard fields,
// then common headings.
//
// It works in three passes. The first reads the named fields from the event. The second scans the record's members for
// named fields that are still missing, and for each slot's best heading. The third fills the remaining slots from the
// standard fields or, failing that, from the best heading.
func (s *System) readRecord(e *event.Event) (r slotValues) {
	for i, f := range s.fields {
		r.text[i] = f.read(e)
		r.fromNamedField[i] = r.text[i] != ""
	}
	var bestHeading [slotCount]struct {
		name, text string
		rank       int
	}
	for name, text := range Members(e) {
		if text == "-" {
			text = ""
		}
		for i, f := range s.fields { // the log's parser may have renamed the field, so try its original name
			if len(f) > 0 && !r.fromNamedField[i] && f[0].text == name && text != "" {
				r.text[i], r.fromNamedField[i] = text, true
			}
		}
		// The preferred column wins even if it is empty. The next best column may describe a different person, such as
		// the citizen whose data was read instead of the clerk who read it.
		heading, ok := lookupMember(name)
		if !ok {
			continue
		}
		current := &bestHeading[heading.slot]
		preferred := current.name == "" || heading.rank < current.rank
		if preferred && !s.isNamedField(name) {
			current.name, current.text, current.rank = name, text, heading.rank
		}
	}
	for i, standard := range standardFields() {
		if r.fromNamedField[i] {
			continue
		}
		r.text[i] = standard.read(e)
		if r.text[i] == "" && bestHeading[i].text != "" {
			r.text[i], r.guessedHeading[i] = bestHeading[i].text, bestHeading[i].name
		}
	}
	return r
}

// isNamedField reports whether the description explicitly maps the field name to some slot.
func (s *System) isNamedField(name string) bool {
	return slices.ContainsFunc(s.fields[:], func(f field) bool { return len(f) > 0 && f[0].text == name })
}

// number parses the slot's value as a count, capped at AmountMax. It ignores thousands separators and the Chinese units
// 条 (records) and 行 (rows).
func (v *slotValues) number(s slot) (int64, bool) {
	if v.text[s] == "" {
		return 0, false
	}
	n, err := strconv.ParseUint(strings.TrimRight(strings.ReplaceAll(v.text[s], ",", ""), " 条行"), 10, 64)
	return int64(min(n, AmountMax)), err == nil
}

var parsers fastjson.ParserPool

// Members iterates over a log record's values under their original names: the members of its JSON, or otherwise its
// non-standard fields.
func Members(e *event.Event) iter.Seq2[string, string] {
	return func(yield func(name, text string) bool) {
		if e.Class != event.ClassLog {
			return
		}
		if f := e.Find(event.EventOriginal); f != nil && len(e.Raw(f)) > 0 && e.Raw(f)[0] == '{' {
			p := parsers.Get()
			defer parsers.Put(p)
			if v, err := p.ParseBytes(e.Raw(f)); err == nil {
				remaining := membersMax
				flatten("", v, depthMax, &remaining, yield)
				return
			}
		}
		fields := e.Fields()
		// A list occupies several fields. e.End returns the index after the whole value, so only a list's first item is
		// yielded.
		for i := 0; i < min(len(fields), membersMax); i = e.End(i) {
			name := e.NameOf(&fields[i])
			if _, standard := event.Lookup(name); !standard && !yield(name, string(e.AppendValue(nil, &fields[i]))) {
				return
			}
		}
	}
}

// flatten yields nested members under dotted names, and only the first item of an array. It stops when *remaining
// reaches 0.
func flatten(name string, v *fastjson.Value, depth int, remaining *int, yield func(name, text string) bool) {
	if *remaining <= 0 || depth < 0 {
		return
	}
	var text string
	switch v.Type() {
	case fastjson.TypeObject:
		v.GetObject().Visit(func(key []byte, inner *fastjson.Value) {
			flatten(strings.TrimPrefix(name+"."+string(key), "."), inner, depth-1, remaining, yield)
		})
		return
	case fastjson.TypeArray:
		if items := v.GetArray(); len(items) > 0 {
			flatten(name, items[0], depth-1, remaining, yield)
		}
		return
	case fastjson.TypeString:
		text = string(v.GetStringBytes())
	case fastjson.TypeNull:
	default:
		text = v.String()
	}
	*remaining--
	if !yield(name, text) {
		*remaining = 0
	}
}
