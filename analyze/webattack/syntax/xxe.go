package syntax

import (
	"strings"

	"fengsui/internal/strutil"
)

// Each Form describes one detected construct, in English and Chinese.
var (
	formEntity    = Form{"an external entity", "外部实体"}
	formDTD       = Form{"a document type that is loaded from elsewhere", "从外部加载的 DTD"}
	formInclude   = Form{"an XInclude of a file or URL", "引用文件或 URL 的 XInclude"}
	formUTF7      = Form{"markup that is hidden in UTF-7", "用 UTF-7 隐藏的 XML 标记"}
	formXSLT      = Form{"a stylesheet that reads files or calls code", "读取文件或调用代码的 XSLT 样式表"}
	formExpansion = Form{"entities that expand one another many times", "多层嵌套膨胀的实体"}
)

// checkXXE detects XML attacks: external entities and DTDs, XInclude, XSLT that reads files, UTF-7 markup and nested
// entity expansion.
func (c *Checker) checkXXE() Hit {
	s := c.lower // the inspected value in lower case
	nested := 0  // entities whose definitions refer to many other entities
	// In UTF-7, the encoded form of an ASCII character begins with "+A".
	if strings.HasPrefix(s, "<?xml") && strings.Contains(substring(s, 0, 64), "utf-7") && strings.Contains(s, "+a") {
		return Hit{Form: formUTF7}
	}
	if i := strings.Index(s, "<xsl:"); i >= 0 &&
		strutil.ContainsAny(s[i:], "document('/", "document('file:", "unparsed-text('/", "php:function(",
			"java.lang.runtime") {
		return Hit{Form: formXSLT, At: i}
	}
	for i := 0; i < len(s); i++ {
		n := strings.IndexByte(s[i:], '<')
		if n < 0 {
			break
		}
		i += n
		if byteAt(s, i+1) != '!' {
			// An element such as <xi:include> counts if its target begins like a URL, an absolute path or "../".
			prefixEnd := skipWhile(s, i+1, isWordByte)
			if strings.HasPrefix(s[prefixEnd:], ":include") {
				tag, _, _ := strings.Cut(substring(s, i, 400), ">")
				_, target, hasTarget := strings.Cut(tag, "href=")
				if hasTarget && strutil.ContainsAny(substring(target, 0, 10), ":/", `"/`, "'/", "../") {
					return Hit{Form: formInclude, At: i}
				}
			}
			continue
		}
		entity := strings.HasPrefix(s[i:], "<!entity")
		if !entity && !strings.HasPrefix(s[i:], "<!doctype") {
			continue
		}
		// Skip the keyword, an optional % and the declared name, so that rest is the definition.
		from := skipWhile(s, i+len("<!"), isLetter)
		from = skipWhile(s, from, func(c byte) bool { return isBlank(c) || c == '%' })
		from = skipWhile(s, from, func(c byte) bool { return !isBlank(c) && c != '>' && c != '[' && c != '<' })
		from = skipWhile(s, from, isBlank)
		rest, _, _ := strings.Cut(substring(s, from, 600), ">")
		external := strutil.HasAnyPrefix(rest, "system", "public") && strings.ContainsAny(rest, `"'`)
		switch {
		// The entity is external, or its value declares another entity that is.
		case entity && external,
			entity && strutil.ContainsAny(rest, "!entity") && strutil.ContainsAny(rest, "system", "public"):
			return Hit{Form: formEntity, At: i}
		case external && isUnpublishedDTD(rest):
			return Hit{Form: formDTD, At: i}
		// Two entities that each refer to more than four others suggest an exponential expansion.
		case entity && strings.Count(rest, "&") > 4 && !strings.Contains(rest, "&#"):
			nested++
			if nested == 2 {
				return Hit{Form: formExpansion, At: i}
			}
		}
	}
	return Hit{}
}

// isUnpublishedDTD reports whether an external identifier does not refer to a published DTD. Published DTDs are on a
// named host and end in .dtd.
func isUnpublishedDTD(identifier string) bool {
	i := strings.Index(identifier, ":/")
	if i < 0 {
		return false
	}
	url := identifier[i+2:]
	url = strings.TrimPrefix(url[:skipWhile(url, 0, func(c byte) bool { return c != '"' && c != '\'' })], "/")
	host, path, _ := strings.Cut(url, "/")
	// A SYSTEM identifier, unlike a PUBLIC one, must also have a directory in its path.
	isPublicID := identifier[0] == 'p' // otherwise it begins with "system"
	isNamedHost := host != "" && !isDigit(host[0]) && !strings.Contains(host, ":")
	published := strings.HasSuffix(path, ".dtd") && isNamedHost && (isPublicID || strings.Contains(path, "/"))
	isW3C := host == "w3.org" || strings.HasSuffix(host, ".w3.org")
	return !published && !isW3C
}
