package mailsign

import (
	"bytes"
	"encoding/binary"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/html"

	"fengsui/internal/charset"
	"fengsui/internal/lazyregexp"
)

// Content is what a parser knows of a mail beyond the fields of its event. It is empty for a mail in a log.
type Content struct {
	// Header returns the values of the header fields with a name, which is given in lower case.
	Header func(name string) []string
	Parts  []Part
	// FieldNames holds the names of all header fields in their order, in lower case.
	FieldNames []string
	// IsLoginRefused means that the server has not accepted the user whom the event names.
	IsLoginRefused bool
}

// Part is an excerpt of one part of a mail, without its transfer encoding.
type Part struct {
	Name, MediaType, Charset string
	IsNested                 bool   // it belongs to an enclosed mail
	Data                     []byte // the start of a text, or the start and the end of an archive
}

// link is a link that the reader can follow, with the text that stands for it.
type link struct{ target, text string }

// These limit the links that are checked in traffic, and in a mail that is examined by itself.
const (
	maxLinks      = 200
	maxSavedLinks = 2000
)

// These patterns and lists are read-only.
var (
	plainLink        = lazyregexp.New(`(?i)(?:https?://|www\.)[!#-&*-;=?-Z_a-z~]+`)
	walletAddress    = lazyregexp.New(`\b(?:bc1|0x|[13t])[a-z0-9]{25,60}\b`)
	archivePassword  = lazyregexp.New(`(?:(?:解压|压缩包|附件|打开)密?码|password ?(?:is|:))[:是为 "“【]*[a-z0-9]{3}`)
	selfIntroduction = lazyregexp.New(`我是.{0,8}(?:书记|[局县市区镇厅处院校]长|主任|领导)`)
	// rarProgram matches the name of a program in the header of a RAR archive's first file.
	rarProgram = lazyregexp.New(`(?i)[^\x00-\x1f]+\.(?:exe|scr|lnk|bat|cmd|vbs|hta|chm|msi|pif)`)
	// hiddenStyle matches the styles with which filler is put between the letters of a lure.
	hiddenStyle = lazyregexp.New(`(?i)display\s*:\s*none|font-size\s*:\s*0(?:px|pt)?\s*(?:;|$)`)

	blockTags = strings.Fields("p div br tr li h1 h2 h3 h4 table")
	// downloadTypes are the types of programs that never name a page, as .com and .js can.
	downloadTypes  = strings.Fields(".exe .scr .pif .bat .cmd .vbs .vbe .jse .wsf .hta .lnk .chm .msi .msc .cpl .ps1")
	programTypes   = slices.Concat(downloadTypes, strings.Fields(".com .js .jar .iso .img .vhd .xll .desktop"))
	webPageTypes   = strings.Fields(".htm .html .shtml .xhtml .svg")
	documentTypes  = strings.Fields(".pdf .ofd .doc .docx .xls .xlsx .ppt .pptx .wps .et .dps .csv .txt .jpg .jpeg .png")
	archiveTypes   = strings.Fields(".zip .rar .7z")
	documentWords  = splitWords("通知|名单|发票|明细|简历|合同|方案|补贴|工资|材料|invoice|receipt")
	simplifiedText = strings.NewReplacer("郵", "邮", "帳", "帐", "賬", "账", "號", "号", "戶", "户", "碼", "码", "補", "补",
		"貼", "贴", "領", "领", "發", "发", "驗", "验", "證", "证", "級", "级", "過", "过", "關", "关", "閉", "闭", "掃", "扫")
)

// normalize returns text in lower case, with a sentence on each line, and without what is put between Chinese
// characters to get them past filters.
func normalize(text string) string {
	const fullWidthOffset = '！' - '!'
	var out strings.Builder
	var last, gap rune
	for _, r := range simplifiedText.Replace(text) {
		if r >= '！' && r <= '～' {
			r -= fullWidthOffset
		}
		switch {
		case unicode.Is(unicode.Cf, r):
		case strings.ContainsRune("\n。!?", r):
			gap = '\n'
		case unicode.IsSpace(r) || last >= utf8.RuneSelf && strings.ContainsRune("*_-.·~|/", r):
			if gap == 0 {
				gap = ' '
			}
		default:
			if gap == '\n' || gap == ' ' && last < utf8.RuneSelf && r < utf8.RuneSelf {
				out.WriteRune(gap)
			}
			out.WriteRune(unicode.ToLower(r))
			last, gap = r, 0
		}
	}
	return out.String()
}

// readHTML returns the visible text of a page, and its links.
func readHTML(page string, linkLimit int) (string, []link) {
	var text strings.Builder
	var links []link
	var hiddenBy string // the tag whose end makes text visible again
	isInLink := false
	tokens := html.NewTokenizer(strings.NewReader(page))
	for tokens.Next() != html.ErrorToken {
		token := tokens.Token()
		switch {
		case token.Type == html.TextToken && hiddenBy == "":
			text.WriteString(strings.ReplaceAll(token.Data, "\n", " "))
			if isInLink && len(links[len(links)-1].text) < maxHostBytes {
				links[len(links)-1].text += token.Data
			}
		case token.Type == html.TextToken || token.Type == html.CommentToken:
		case slices.Contains(blockTags, token.Data):
			text.WriteByte('\n')
			hiddenBy = ""
		case token.Type == html.EndTagToken:
			isInLink = isInLink && token.Data != "a"
			if token.Data == hiddenBy {
				hiddenBy = ""
			}
		case token.Data == "style", token.Data == "script",
			token.Data == "span" && hiddenStyle.MatchString(findAttribute(token, "style")):
			hiddenBy = token.Data
		case slices.Contains([]string{"a", "area", "form"}, token.Data) && len(links) < linkLimit:
			links = append(links, link{target: findAttribute(token, "href") + findAttribute(token, "action")})
			isInLink = token.Data == "a"
		}
	}
	return text.String(), links
}

func findAttribute(token html.Token, name string) string {
	for _, attribute := range token.Attr {
		if attribute.Key == name {
			return attribute.Val
		}
	}
	return ""
}

func findPlainLinks(text string, linkLimit int) (links []link) {
	for _, target := range plainLink.FindAllString(text, linkLimit) {
		if !strings.Contains(target, "://") {
			target = "http://" + target
		}
		links = append(links, link{target: strings.TrimRight(target, ".,;")})
	}
	return links
}

func extensionOf(name string) string { return path.Ext(strings.ToLower(strings.TrimRight(name, " ."))) }

// IsArchive reports whether a file's name is that of an archive.
func IsArchive(name string) bool { return slices.Contains(archiveTypes, extensionOf(name)) }

// IsWebPage reports whether a file's name is that of a page that a browser opens.
func IsWebPage(name string) bool { return slices.Contains(webPageTypes, extensionOf(name)) }

// findFileSigns returns the signs in the name of a file.
func findFileSigns(name string) Signs {
	const rightToLeftOverride = "\u202e"
	if !slices.Contains(programTypes, extensionOf(name)) {
		return 0
	}
	stem := strings.ToLower(strings.TrimSuffix(name, path.Ext(name)))
	hasDocumentType := slices.Contains(documentTypes, extensionOf(strings.TrimRight(stem, "_")))
	// The installer of an invoicing program has a document's words in its name too.
	isInstaller := splitWords("安装|客户端|控件|驱动|setup|install").occurIn(stem)
	isDisguised := hasDocumentType || strings.Contains(name, rightToLeftOverride) || documentWords.occurIn(stem) && !isInstaller
	return programFile | disguisedFile.when(isDisguised)
}

// listArchive returns the names of files that the excerpt of an archive shows.
func listArchive(data []byte) (names []string) {
	const rarHeaderBytes = 256
	if bytes.HasPrefix(data, []byte("Rar!")) {
		return rarProgram.FindAllString(string(data[:min(len(data), rarHeaderBytes)]), 1)
	}
	for _, member := range listZIP(data) {
		name := path.Base(member)
		// Archives of web pages and of software are full of these.
		isLibrary := extensionOf(name) == ".js" || extensionOf(name) == ".jar"
		if len(names) == 0 || !isLibrary || findFileSigns(name).has(disguisedFile) {
			names = append(names, name)
		}
	}
	return names
}

// listZIP returns the paths in the part of a ZIP's central directory that an excerpt holds.
func listZIP(data []byte) (members []string) {
	// These are offsets in an entry, after its signature.
	const lengthOffset, nameOffset = 24, 42
	for _, entry := range bytes.Split(data, []byte("PK\x01\x02"))[1:] {
		if len(entry) >= nameOffset {
			end := min(nameOffset+int(binary.LittleEndian.Uint16(entry[lengthOffset:])), len(entry))
			members = append(members, decodeText(entry[nameOffset:end], ""))
		}
	}
	return members
}

// holdsOnlyDocuments reports whether the excerpt of an archive names all its files, and each is a document.
func holdsOnlyDocuments(data []byte) bool {
	const countOffset, endRecordBytes = 10, 22
	end := bytes.LastIndex(data, []byte("PK\x05\x06"))
	if !bytes.HasPrefix(data, []byte("PK")) || end < 0 || len(data)-end < endRecordBytes {
		return false
	}
	members := listZIP(data)
	isComplete := len(members) > 0 && len(members) == int(binary.LittleEndian.Uint16(data[end+countOffset:]))
	return isComplete && !slices.ContainsFunc(members, func(member string) bool {
		return !strings.HasSuffix(member, "/") && !slices.Contains(documentTypes, extensionOf(member))
	})
}

func decodeText(data []byte, declared string) string {
	text, _, _ := charset.Decode(data, declared)
	return string(text)
}
