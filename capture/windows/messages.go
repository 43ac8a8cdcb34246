package windows

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// codePrefix begins a message code, such as %%1842. The Security log writes such codes in place of words that depend on
// the reader's language.
const codePrefix = "%%"

// Limits of a value that is searched for message texts: its length in bytes, and the words of one Chinese text.
const (
	maxTranslatedBytes = 4096
	maxMessageWords    = 6
)

// itemSeparators are the characters between the items of a list.
const itemSeparators = " \t\r\n,，、"

// message is one wording of a message code.
type message struct {
	code string
	text string
	// keywords is set instead of text for a Chinese wording that is recognized by its words, in this order. That
	// tolerates the differences between versions of Windows.
	keywords []string
}

// vocabulary holds the messages that one value can contain. The same word has different codes in different values.
type vocabulary []message

// parseVocabulary reads entries of the form "number wording|wording", separated by semicolons. A "*" in a wording
// separates keywords. Of two wordings that fit a text, the first is taken.
func parseVocabulary(entries string) (v vocabulary) {
	for entry := range strings.SplitSeq(entries, ";") {
		number, wordings, _ := strings.Cut(strings.TrimSpace(entry), " ")
		for wording := range strings.SplitSeq(wordings, "|") {
			m := message{code: codePrefix + number, text: strings.TrimSpace(wording)}
			if strings.Contains(wording, "*") {
				m = message{code: m.code, keywords: strings.Split(m.text, "*")}
			}
			v = append(v, m)
		}
	}
	return v
}

// The vocabularies are read-only.
var (
	yesOrNo      = parseVocabulary("1842 Yes|是; 1843 No|否")
	unsetValues  = parseVocabulary("1793 <value not set>|<*未设置*>; 1794 <never>|<从不>|<永不>")
	binaryValue  = parseVocabulary("14672 <Binary>|<二进制>")
	directions   = parseVocabulary("14592 Inbound|入站; 14593 Outbound|出站")
	tokenClasses = parseVocabulary(`1936 TokenElevationTypeDefault (1); 1937 TokenElevationTypeFull (2);
		1938 TokenElevationTypeLimited (3)`)
	impersonationLevels = parseVocabulary("1832 Identification|标识; 1833 Impersonation|模拟; 1840 Delegation|委派")
	filterLayers        = parseVocabulary(`14608 Resource Assignment|资源分配; 14609 Listen|侦听;
		14610 Receive/Accept|接收/接受; 14611 Connect|连接`)
	logonFailures = parseVocabulary(`2304 An Error occured during Logon|An error occurred during logon|登录*错;
		2305 The specified user account has expired|用户*过期; 2306 The NetLogon component is not active|NetLogon*组件;
		2307 Account locked out|户*锁定; 2308 The user has not been granted the requested logon type at this machine|登录类型*;
		2309 The specified account's password has expired|密码*过期; 2310 Account currently disabled|户*禁用;
		2311 Account logon time restriction violation|登录时间*; 2312 User not allowed to logon at this computer|不允许*登录;
		2313 Unknown user name or bad password|用户名*密码`)
	registryOperations = parseVocabulary(`1904 New registry value created|创建*|新建*;
		1905 Existing registry value modified|修改*; 1906 Registry value deleted|删除*`)
	registryTypes = parseVocabulary(`1872 REG_NONE; 1873 REG_SZ; 1874 REG_EXPAND_SZ; 1875 REG_BINARY; 1876 REG_DWORD;
		1877 REG_DWORD_BIG_ENDIAN; 1878 REG_LINK; 1879 REG_MULTI_SZ*; 1883 REG_QWORD`)
	directoryTypes = parseVocabulary(`14676 Active Directory Domain Services|Directory*域服务;
		14677 Active Directory Lightweight Directory Services|Directory*轻型`)
	directoryOperations = parseVocabulary(`14688 Value Auto Deleted With Expiration Time|自动删除*;
		14680 Value Added With Expiration Time|添加*期|期*添加; 14681 Value Deleted With Expiration Time|删除*期|期*删除;
		14674 Value Added|添加*|增加*|新增*; 14675 Value Deleted|删除*`)
	auditChanges = parseVocabulary(`8448 Success removed|成功*除|除*成功; 8449 Success added|成功*添加|添加*成功;
		8450 Failure removed|失败*除|除*失败; 8451 Failure added|失败*添加|添加*失败`)
	accessRights = parseVocabulary(`1537 DELETE; 1538 READ_CONTROL; 1539 WRITE_DAC; 1540 WRITE_OWNER; 1541 SYNCHRONIZE;
		1542 ACCESS_SYS_SEC; 1543 MAX_ALLOWED;
		4416 ReadData (or ListDirectory)|ReadData (或 ListDirectory)|读取数据*;
		4417 WriteData (or AddFile)|WriteData (或 AddFile)|写入数据*;
		4418 AppendData (or AddSubdirectory or CreatePipeInstance)|AppendData (或 AddSubdirectory 或 CreatePipeInstance);
		4419 ReadEA; 4420 WriteEA; 4421 Execute/Traverse|执行/遍历; 4422 DeleteChild;
		4423 ReadAttributes; 4424 WriteAttributes; 4416 ReadData; 4417 WriteData; 4418 AppendData;
		4432 Query key value; 4433 Set key value; 4434 Create sub-key; 4435 Enumerate sub-keys;
		4436 Notify about changes to keys; 4437 Create Link;
		7680 Create Child; 7681 Delete Child; 7682 List Contents; 7683 Write Self; 7684 Read Property|读取属性;
		7685 Write Property|写入属性; 7686 Delete Tree; 7687 List Object; 7688 Control Access|控制访问`)
	accountChanges = makeAccountChanges()
)

// The change of bit n of an account's flags has the code flagCleared+n or flagSet+n.
const (
	flagCleared = 2048
	flagSet     = 2080
)

// makeAccountChanges returns the messages of the value UserAccountControl.
func makeAccountChanges() vocabulary {
	entries := []string{
		"2048 Account Enabled|已启用帐户|帐户已启用|已启用账户|账户已启用",
		"2080 Account Disabled|已禁用帐户|帐户已禁用|已禁用账户|账户已禁用",
		"2058 Account Unlocked|已解锁帐户|帐户已解锁|已解锁账户|账户已解锁",
		"2090 Account Locked|已锁定帐户|帐户已锁定|已锁定账户|账户已锁定",
	}
	// A Chinese name stands before those whose keywords it contains.
	for _, flag := range []struct {
		bit              int
		english, chinese string
	}{
		{1, "Home Directory Required", "主目录"},
		{2, "Password Not Required", "不要求密码|不需要密码|无需密码"},
		{3, "Temp Duplicate Account", "临时"},
		{4, "Normal Account", "普通|正常|一般"},
		{5, "MNS Logon Account", "MNS*登录"},
		{6, "Interdomain Trust Account", "域间"},
		{7, "Workstation Trust Account", "工作站"},
		{8, "Server Trust Account", "服务器信任"},
		{9, "Don't Expire Password", "不*过期"},
		{11, "Encrypted Text Password Allowed", "加密*密码"},
		{12, "Smartcard Required", "智能卡"},
		{18, "Trusted To Authenticate For Delegation", "验证*委派|委派*验证"},
		{13, "Trusted For Delegation", "信*委派|委派*信任"},
		{14, "Not Delegated", "不*委派|未*委派"},
		{15, "Use DES Key Only", "DES*密钥"},
		{16, "Don't Require Preauth", "预*验证|预*认证"},
		{17, "Password Expired", "密码*过期"},
		{19, "Exclude Authorization Information", "授权信息"},
		{21, "Protect Kerberos Service Tickets with AES Keys", "AES*密钥"},
	} {
		addEntry := func(firstCode int, english, chinese string) {
			english = flag.english + "' - " + english
			chinese = strings.ReplaceAll(flag.chinese, "|", "*"+chinese+"|") + "*" + chinese
			// Some copies of the message table lack the opening quote.
			entries = append(entries, strconv.Itoa(firstCode+flag.bit)+" '"+english+"|"+english+"|"+chinese)
		}
		addEntry(flagCleared, "Disabled", "禁用")
		addEntry(flagSet, "Enabled", "启用")
	}
	return parseVocabulary(strings.Join(entries, ";"))
}

// findCode returns the code of a whole text, or "".
func (v vocabulary) findCode(text string) string {
	text = strings.TrimRight(strings.TrimSpace(text), ".。")
	for i := range v {
		if m := &v[i]; len(m.text) == len(text) && m.keywords == nil && strings.EqualFold(m.text, text) {
			return m.code
		}
	}
	return v.findCodeByKeywords(text)
}

func (v vocabulary) findCodeByKeywords(text string) string {
	for i := range v {
		if m := &v[i]; m.keywords != nil && containsInOrder(text, m.keywords) {
			return m.code
		}
	}
	return ""
}

func containsInOrder(text string, words []string) bool {
	for _, word := range words {
		_, rest, found := strings.Cut(text, word)
		if !found {
			return false
		}
		text = rest
	}
	return true
}

// replaceTexts returns a list with each known text replaced by its code. Separators and unknown words stay.
func (v vocabulary) replaceTexts(list string) string {
	var b strings.Builder
	for list != "" {
		item := strings.TrimLeft(list, itemSeparators)
		b.WriteString(list[:len(list)-len(item)])
		code, size := v.readItem(item)
		b.WriteString(code)
		list = item[size:]
	}
	return b.String()
}

// readItem returns the code of the message with which list begins, and the length of its text. If no message is known,
// it returns the first word.
func (v vocabulary) readItem(list string) (code string, size int) {
	for i := range v {
		m := &v[i]
		n := len(m.text)
		if n > size && n <= len(list) && strings.EqualFold(list[:n], m.text) && measureWord(list[n:]) == 0 {
			code, size = m.code, n
		}
	}
	if code != "" {
		return code, size
	}
	word := list[:measureWord(list)]
	if isDecimal(word) { // Winlogbeat's Security module removes the prefix
		return codePrefix + word, len(word)
	}
	if utf8.RuneCountInString(word) == len(word) && !strings.HasPrefix(word, "'") {
		return word, len(word) // it does not begin a Chinese text
	}
	// A Chinese text may contain spaces, so add one word after another.
	size = len(word)
	for range maxMessageWords {
		if code := v.findCodeByKeywords(list[:size]); code != "" {
			return code, size
		}
		if !strings.HasPrefix(list[size:], " ") {
			break
		}
		size += 1 + measureWord(list[size+1:])
	}
	return word, len(word)
}

// measureWord returns the length of text up to the first separator.
func measureWord(text string) int {
	if i := strings.IndexAny(text, itemSeparators); i >= 0 {
		return i
	}
	return len(text)
}

// keywordBits maps the names of an event's keywords to their value in XML. It is read-only.
var keywordBits = map[string]string{
	"Audit Success": auditSuccess, "审核成功": auditSuccess,
	"Audit Failure": auditFailure, "审核失败": auditFailure,
}

// These are the keywords of the events of the Security log.
const (
	auditSuccess = "0x8020000000000000"
	auditFailure = "0x8010000000000000"
)
