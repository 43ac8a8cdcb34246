package notice

// Reason says why a candidate is not ticked. More reasons may be added.
type Reason string

// These are the reasons.
const (
	Version   Reason = "version"
	Victim    Reason = "victim"
	Reference Reason = "reference"
	Contact   Reason = "contact"
	Harmless  Reason = "harmless"
	Private   Reason = "private"
	Own       Reason = "own"
	Popular   Reason = "popular"
	Broad     Reason = "broad"
	Broken    Reason = "broken"
	Damaged   Reason = "damaged"
	FileName  Reason = "file-name"
	OtherID   Reason = "other-id"
	Unsure    Reason = "unsure"
	Shared    Reason = "shared"
	Struck    Reason = "struck"
	Hidden    Reason = "hidden"
	Unclear   Reason = "unclear"
)

var reasonWords = map[Reason]struct{ english, chinese string }{
	Version:   {"a version or section number", "版本号或章节号"},
	Victim:    {"a victim's", "属于受害方"},
	Reference: {"a link to advice or a source", "参考或处置建议的链接"},
	Contact:   {"a contact's", "联系方式"},
	Harmless:  {"the notice says that it is harmless or must not be blocked", "通报称其无害或不得封禁"},
	Private:   {"a private or reserved address", "内网或保留地址"},
	Own:       {"one of your own", "属于本单位"},
	Popular:   {"a popular or official service", "常用或官方服务"},
	Broad:     {"covers too many hosts", "范围过大"},
	Broken:    {"may be broken across lines", "可能被换行截断"},
	Damaged:   {"incomplete or masked", "不完整或已打码"},
	FileName:  {"the name of a file or of program code", "文件名或代码中的名称"},
	OtherID:   {"a key or an identifier, not a file's digest", "密钥或编号，不是文件哈希"},
	Unsure:    {"nothing says that it is hostile", "通报未说明其为恶意"},
	Shared:    {"a CDN's address, which many sites share", "CDN 共用地址，封禁会波及大量网站"},
	Struck:    {"it is struck through", "已被划去"},
	Hidden:    {"it is hidden, or stands in a comment", "位于隐藏内容或批注中"},
	Unclear:   {"the page leaves its cell or its end in doubt", "无法从版面确定其所在单元格或结尾"},
}

// English returns the reason in English words.
func (r Reason) English() string { return reasonWords[r].english }

// Chinese returns the reason in Chinese words.
func (r Reason) Chinese() string { return reasonWords[r].chinese }

// IsDoubt reports whether the value may be hostile after all, so that somebody should look at it.
func (r Reason) IsDoubt() bool {
	return r == Unsure || r == Broken || r == Damaged || r == Shared || r == Unclear
}
