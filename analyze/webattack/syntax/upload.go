package syntax

import (
	"strings"

	"fengsui/internal/strutil"
)

var (
	formShellContent = Form{"script that runs what a request gives it", "执行请求内容的脚本"}
	formScriptFile   = Form{"a file that the server would run as script", "会被服务器当作脚本执行的文件"}
	formHiddenType   = Form{"a file name that hides a script's extension", "隐藏脚本扩展名的文件名"}
	formHiddenScript = Form{"server-side script inside a picture", "夹带服务端脚本的图片"}
	formServerConfig = Form{"a configuration file that makes the server run other files", "让服务器执行其他文件的配置文件"}
)

var (
	scriptTypes          = wordSet("php php3 php4 php5 php7 php8 pht phtml phar jsp jspx jspf jsw jsv asp aspx ashx asmx asa asax ascx cshtml cfm cfml")
	ambiguousScriptTypes = wordSet("cer cdx shtml inc") // scripts on some servers, but also used for other files
	imageTypes           = wordSet("jpg jpeg png gif bmp ico webp")
	textTypes            = wordSet("txt md rst html htm log json xml csv wiki diff patch eml")
)

// File checks an uploaded file by its name and its first bytes, and reports whether it is an attack. The Form of the
// Hit describes the attack in English and Chinese.
func (c *Checker) File(name, content string) (h Hit, found bool) {
	// reset puts the name into c.lower, in lower case.
	c.reset(Value{Text: name})
	base := c.lower[strings.LastIndexAny(c.lower, `/\`)+1:]
	ext := strings.TrimLeft(base[strings.LastIndexByte(base, '.')+1:], " ")
	isScript := scriptTypes[ext] && ext != base // ext equals base if the name has no dot
	isImage := imageTypes[ext]
	isText := textTypes[ext]
	mayBeScript := ambiguousScriptTypes[ext]
	isServerConfig := base == ".htaccess" || base == ".user.ini" || base == "web.config"
	hiddenExt, doubleExt := hiddenScriptExtension(base)
	// Find the first tag that opens server-side code, such as <?php. The offset is negative if there is none.
	codeStart := indexServerTag(content)
	if mayBeScript && codeStart < 0 {
		codeStart = strings.Index(content, "<!--#exec")
	}
	// From here on, c.lower holds the file's content in lower case, instead of its name.
	if codeStart >= 0 || isServerConfig {
		c.reset(Value{Text: content, Place: Body})
	}
	h = Hit{Class: Upload, At: max(codeStart, 0)}
	hasCode := codeStart >= 0
	switch {
	// A web shell counts in any file, unless a text file quotes it after some prose.
	case hasCode && isWebShell(c.lower[codeStart:]) && (!isText || !IsProse(c.lower[:codeStart])):
		h.Form = formShellContent
	case hiddenExt, doubleExt && hasCode:
		h.Form = formHiddenType
	case isScript, mayBeScript && hasCode:
		h.Form = formScriptFile
	case isImage && hasCode &&
		(strings.HasPrefix(c.lower[codeStart:], "<?php") || strings.HasPrefix(c.lower[codeStart:], "<%@ page")):
		h.Form = formHiddenScript
	case isServerConfig &&
		strutil.ContainsAny(c.lower, "x-httpd-php", "sethandler", "addhandler", "auto_prepend_file", "auto_append_file",
			"scriptprocessor"):
		h.Form = formServerConfig
	}
	return h, h.found() // true if a Form was set
}

// hiddenScriptExtension looks for a script extension that is not at the end of a file name. hidden reports whether it
// is followed by a suffix that servers strip, as in "a.php.", "a.asp;.jpg" or "a.php::$DATA". double reports whether it
// is followed by anything at all, such as another extension.
func hiddenScriptExtension(base string) (hidden, double bool) {
	for i := range len(base) {
		if base[i] != '.' {
			continue
		}
		end := skipWhile(base, i+1, isWordByte)
		if rest := base[end:]; rest != "" && scriptTypes[base[i+1:end]] {
			hidden = hidden || strings.Trim(rest, ". \t\r\n") == "" ||
				strutil.HasAnyPrefix(rest, ";", "\x00", "%00", "::$", "%20", "%0a", ":")
			double = true
		}
	}
	return hidden, double
}
