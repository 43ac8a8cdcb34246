package syntax

import (
	"strings"

	"fengsui/internal/strutil"
)

var (
	// A Form describes a detected construct, in English and Chinese.
	formTraversal     = Form{"steps up that leave the directory", "跳出所在目录的路径"}
	formSystemFile    = Form{"the path of a system or configuration file", "系统文件或配置文件的路径"}
	formWrapper       = Form{"a URL scheme that reads or runs local content", "可读取或执行本地内容的伪协议"}
	formCutExtension  = Form{"a NUL that cuts off a file's extension", "用空字符截断文件扩展名"}
	formRemoteInclude = Form{"a remote file to be included", "远程文件包含"}
)

var (
	// systemFiles are files that only attacks name by an absolute path.
	systemFiles = []string{
		"etc/passwd", "etc/shadow", "etc/group", "etc/hosts", "etc/hostname",
		"etc/issue", "etc/sudoers", "etc/crontab", "etc/my.cnf", "etc/mysql/my.cnf", "etc/ssh/ssh",
		"proc/self/", "proc/1/", "proc/version", "proc/net/",
		"proc/cmdline", "windows/win.ini", "winnt/win.ini", "windows/system.ini", "boot.ini",
		"system32/config/", "system32/drivers/etc/", "system32/inetsrv/",
		"windows/repair/", "web-inf/web.xml", "web-inf/classes/", ".ssh/id_",
		".ssh/authorized_keys", ".bash_history", ".aws/credentials", ".kube/config", "secrets/kubernetes.io",
		".htpasswd", ".git/config", ".git/head", ".git/index", ".svn/entries", ".svn/wc.db",
	}
	// privateFiles count as an attack even if the path goes up only one directory.
	privateFiles = []string{
		"web-inf", "meta-inf", "config", "conf/", ".conf", ".env", ".git", ".properties",
		".ini", ".yml", ".log", ".sql", ".bak", ".htaccess", "database", "etc/",
	}
	staticFileTypes = wordSet("jpg jpeg png gif svg webp ico bmp css js map woff woff2 ttf html htm shtml mp4 mp3 pdf doc docx xls xlsx vue ts md")
	wrapperSchemes  = []string{
		"php://", "expect://", "phar://", "zip://", "glob://", "compress.zlib://", "compress.bzip2://", "data://text/",
		"netdoc:/", "jar:file:", "jar:http", "gopher://", "dict://", "ssh2.", "rar://", "zlib://", "ogg://",
	}
	linkParamNames    = wordSet("u url uri link href go to target jump ref from")
	pageParamNames    = wordSet("page include inc template tpl module lang view")
	includeParamNames = wordSet("file page include inc path template tpl module lang dir root doc document folder load require conf abspath basepath")
)

func isSlash(c byte) bool { return c == '/' || c == '\\' }

// checkTraversal detects path traversal, access to system files, PHP stream wrappers and remote file inclusion in the
// value being checked. c.lower is that value in lower case, and c.Name is the name of its parameter.
func (c *Checker) checkTraversal() Hit {
	s := strings.TrimSpace(c.lower)
	const pathBytesMax = 8192
	if s == "" || len(s) > pathBytesMax {
		return Hit{}
	}
	trimmedStart := strings.Index(c.lower, s[:1])
	isFreeText := isNameIn(c.Name, freeTextParams) // the parameter holds typed text, such as a search term or a comment
	// Marks holds the character classes in the value, and Place is the part of the request that it comes from.
	if c.Marks&Colon != 0 && c.Place != Path {
		// A data URL counts if it holds PHP code. "pd9" begins "<?" in base64, in lower case. A hit is Doubtful if
		// harmless requests look the same; it then counts only if the response shows that the attack succeeded.
		if strutil.HasAnyPrefix(s, wrapperSchemes...) ||
			(strings.HasPrefix(s, "data:text/plain") && strutil.ContainsAny(s, "<?", "base64,pd9")) {
			// Free text may merely mention a scheme. A working URL is recognized by the "resource=" of php://filter, or
			// by the comma that precedes the content of a data URL.
			return Hit{Form: formWrapper, At: trimmedStart, Doubtful: isFreeText &&
				!strutil.ContainsAny(s, "resource=", ",")}
		}
		if c.isRemoteInclude(s) {
			return Hit{Form: formRemoteInclude, At: trimmedStart}
		}
	}
	if c.Marks&Control != 0 && c.cutsOffExtension(s) {
		return Hit{Form: formCutExtension, At: trimmedStart}
	}
	// The remaining attacks need a path separator, and either a dot or the name of a system directory.
	if c.Marks&(Slash|Backslash) == 0 {
		return Hit{}
	}
	if c.Marks&Dot == 0 && !strutil.ContainsAny(s, "etc", "proc", "system32", "windows") {
		return Hit{}
	}
	// Without "..", only a directly named system file can be an attack. Rule out headers, URLs, and request paths that
	// contain no part of such a file's name.
	if !strings.Contains(s, "..") {
		if c.Place == Header || strings.HasPrefix(s, "http") {
			return Hit{}
		}
		if c.Place == Path && !strutil.ContainsAny(s, "etc/", "web-inf", "proc/", ".ini", "/.") {
			return Hit{}
		}
	}
	clean, levelsUp, firstUp, obfuscated := c.walkPath(s)
	// If markup or several words precede the first "..", the value is a text that contains a link.
	if firstUp > 0 && (strings.ContainsAny(s[:firstUp], "\n<{") || strings.Count(s[:firstUp], " ") > 1) {
		return Hit{}
	}
	systemFileAt := indexAny(clean, systemFiles)
	// The name of a system file must begin a path segment.
	if systemFileAt > 0 && clean[systemFileAt-1] != '/' {
		systemFileAt = -1
	}
	if firstUp < 0 {
		// The path has no ".." segment.
		if h := c.checkDirectPath(s); h.found() {
			return h
		}
		// Otherwise only an absolute path to a system file counts. A path that begins with "~", "." or "web-inf" is
		// treated as absolute too.
		startsAtRoot := isSlash(s[0]) || byteAt(s, 1) == ':' || strings.HasPrefix(s, "file:")
		absolute := startsAtRoot || s[0] == '~' || s[0] == '.' || strings.HasPrefix(s, "web-inf")
		// No space may precede the file's name.
		if systemFileAt < 0 || !absolute || strings.Contains(clean[:systemFileAt], " ") {
			return Hit{}
		}
		// Outside a request path, that is enough. In a request path, one more condition must hold: the file's name
		// comes first, or it begins with "." or "w" (as .git and web-inf do), or the first segment begins with "@",
		// as in /@fs/etc/passwd.
		if c.Place != Path || systemFileAt == 0 || oneOf(clean[systemFileAt], ".w") || clean[0] == '@' {
			return Hit{Form: formSystemFile, At: trimmedStart, Doubtful: isFreeText}
		}
		return Hit{}
	}
	// Relative links to images, scripts and pages are common, so they must go up more levels to count. A value with a
	// control character is never taken for such a link.
	isStaticFile := staticFileTypes[clean[strings.LastIndexByte(clean, '.')+1:]] && c.Marks&Control == 0
	h := Hit{Form: formTraversal, At: trimmedStart + firstUp}
	switch {
	case systemFileAt >= 0, obfuscated:
		return h
	case c.isReturnLink(clean, levelsUp):
		return Hit{Form: formTraversal, At: h.At, Doubtful: true}
	case !isStaticFile && strutil.ContainsAny(s, "../../../", `..\..\..\`):
		return h
	// The path rises far above its start.
	case levelsUp >= 4, levelsUp >= 2 && !isStaticFile, levelsUp >= 3 && c.Place != Body:
		return h
	// One level is enough in a request path, or on the way to a private file.
	case levelsUp >= 1 && !isStaticFile && (c.Place == Path || indexAny(clean, privateFiles) >= 0):
		return h
	// The remaining cases apply only to a request path, even if it never rises above its start.
	case c.Place != Path:
		return Hit{}
	case c.Marks&Backslash != 0:
		return h
	case !isStaticFile && (strings.Contains(s, "/../../") || indexAny(clean, privateFiles) >= 0):
		return h
	}
	return Hit{}
}

var (
	returnLinkNames = []string{"return", "redirect", "backurl", "back_url", "callback", "continue", "goto", "next", "referer"}
	pageTypes       = wordSet("asp aspx php jsp jspx do action html htm shtml")
)

// isReturnLink reports whether the value is a relative link to the page that a browser is sent to afterwards, as after
// a login. The server does not open such a path. clean is the path without its dot segments.
func (c *Checker) isReturnLink(clean string, levelsUp int) bool {
	const maxSiteDepth = 4
	if (c.Place != Query && c.Place != Body) || levelsUp > maxSiteDepth || c.Marks&(Control|Backslash) != 0 {
		return false
	}
	page, _, _ := strings.Cut(clean, "?")
	name := page[strings.LastIndexByte(page, '/')+1:]
	dot := strings.LastIndexByte(name, '.')
	if (dot >= 0 && !pageTypes[name[dot+1:]]) || indexAny(page, privateFiles) >= 0 {
		return false
	}
	return indexAny(strings.ToLower(c.Name), returnLinkNames) >= 0
}

// checkDirectPath checks a path that has no ".." segment, according to the part of the request that it comes from.
func (c *Checker) checkDirectPath(s string) Hit {
	switch {
	case c.Place == Path && strings.HasSuffix(s, "/.env"):
		return Hit{Form: formSystemFile}
	case c.Place == Path:
		// A path such as /static../ exploits an nginx alias without a trailing slash.
		if i := strings.Index(s, "../"); i > 1 && isLetter(s[i-1]) && allOf(s[1:i], isWordByte) {
			return Hit{Form: formTraversal, At: i}
		}
	// In the next case, a query parameter names a file in a system directory. File managers legitimately send such
	// paths, so parameters named like path or dir are exempt. "ath" matches both "path" and "Path".
	case c.Place == Query && strutil.HasAnyPrefix(s, "/etc/", "/proc/", "/root/.") && c.Marks&Dot != 0 &&
		!strutil.ContainsAny(c.Name, "ath", "dir", "Dir"):
		return Hit{Form: formSystemFile, Doubtful: isNameIn(c.Name, freeTextParams)}
	// The remaining cases apply only to parameters that select a page to include.
	case !isNameIn(c.Name, pageParamNames):
		return Hit{}
	case strutil.HasAnyPrefix(s, "/etc/", "/proc/", "/var/log/", "/root/", `c:\windows\`, "c:/windows/"):
		return Hit{Form: formSystemFile}
	case strings.HasPrefix(s, `\\`) && scriptTypes[s[strings.LastIndexByte(s, '.')+1:]]:
		// The value is the UNC path of a script on another host.
		return Hit{Form: formRemoteInclude}
	}
	return Hit{}
}

// walkPath follows a path. It returns the path without its dot segments, how many levels it rises above its start, the
// index of its first ".." segment (or -1), and whether such a segment is obfuscated to evade a filter.
func (c *Checker) walkPath(s string) (clean string, levelsUp, firstUp int, obfuscated bool) {
	out, depth := c.scratch[:0], 0
	firstUp = -1
	for i := 0; i < len(s); i++ {
		end := skipWhile(s, i, func(c byte) bool { return !isSlash(c) })
		segment := s[i:end]
		// In "file=..", a new path starts after the equals sign.
		if equals := strings.LastIndexByte(segment, '='); equals >= 0 && strings.HasSuffix(segment, "..") {
			segment = segment[equals+1:]
			depth = 0
		}
		beforeSemicolon, _, hasParameter := strings.Cut(segment, ";")
		onlyDots := strings.Trim(beforeSemicolon, ".\x00") == ""
		looksLikeUp := onlyDots && len(beforeSemicolon) >= 2 && len(beforeSemicolon) <= 5
		switch {
		case segment == "" || segment == ".": // stays in the same directory
		// This is a ".." segment, or an evasive form of it such as "....", "..;" or one with a NUL. An evasive form
		// counts only if a slash follows it.
		case looksLikeUp && (end < len(s) || segment == ".."):
			if firstUp < 0 {
				firstUp = i
			}
			obfuscated = obfuscated || hasParameter
			if !obfuscated && len(beforeSemicolon) > 2 {
				// Forms such as "..././" and "....//" become "../" when a filter removes "../" or a NUL from them.
				obfuscated = strings.HasPrefix(s[end:], "/./") || isSlash(byteAt(s, end+1)) ||
					strings.Contains(beforeSemicolon, "\x00")
			}
			if len(beforeSemicolon) != 3 { // three dots are an ellipsis, which does not go up a level
				depth--
			}
			levelsUp = max(levelsUp, -depth)
		default:
			depth++
			out = append(append(out, segment...), '/')
		}
		i = end
	}
	c.scratch = out
	return strings.TrimSuffix(unsafeString(out), "/"), levelsUp, firstUp, obfuscated
}

// cutsOffExtension reports whether a NUL in a file's name hides an extension from the system: one that follows it to
// satisfy a check, as in "a.php\x00.jpg", or the one that the application will append.
func (c *Checker) cutsOffExtension(s string) bool {
	name, rest, hasNUL := strings.Cut(s, "\x00")
	// Checker.File judges the name of an uploaded file, which is its own parameter name.
	if !hasNUL || name == "" || c.Name == c.Text || MarksOf(name)&(Control|Space) != 0 {
		return false
	}
	rest = strings.TrimLeft(rest, "\x00")
	if rest == "" {
		isScript := scriptTypes[name[strings.LastIndexByte(name, '.')+1:]]
		isLocal := !strings.Contains(name, "://")
		return isLocal && isNameIn(c.Name, includeParamNames) && (isScript || indexAny(name, privateFiles) >= 0)
	}
	stem, extension, _ := strings.Cut(rest, ".")
	isKnownType := staticFileTypes[extension] || scriptTypes[extension] || textTypes[extension] || extension == "zip"
	return isKnownType && (stem == "" || allOf(stem, isWordByte))
}

// isRemoteInclude reports whether a value is a URL meant for PHP's include(). Such a URL typically names a text or
// script file, and cuts off any suffix that the application would append.
func (c *Checker) isRemoteInclude(s string) bool {
	isParameter := c.Place == Query || c.Place == Body
	if !isParameter || !strutil.HasAnyPrefix(s, "http://", "https://", "ftp://") {
		return false
	}
	trimmedURL := strings.TrimRight(s, "?\x00#")
	extension := trimmedURL[strings.LastIndexByte(trimmedURL, '.')+1:]
	afterScheme := trimmedURL[strings.IndexByte(trimmedURL, ':')+1:]
	cutsOffSuffix := len(trimmedURL) < len(s)
	lastByte := s[len(s)-1]
	isTextFile := extension == "txt" || extension == "inc"
	switch {
	case strings.Contains(trimmedURL, "?"):
		return false
	// Programs in C end ordinary addresses with a NUL too, so it counts only after a file that could be included.
	case lastByte == 0:
		namesFile := strings.Contains(strings.Trim(afterScheme, "/"), "/")
		isLink := isNameIn(c.Name, linkParamNames) || indexAny(strings.ToLower(c.Name), returnLinkNames) >= 0
		isIncluded := isNameIn(c.Name, includeParamNames) || strings.Contains(c.Name, "path")
		return namesFile && (isTextFile || isIncluded || (scriptTypes[extension] && !isLink))
	// A trailing "?" or "#" cuts off the suffix. That is enough with a text file, or in a path parameter.
	case cutsOffSuffix && (isTextFile || strings.Contains(c.Name, "path")):
		return true
	}
	// Otherwise the parameter must be typical of include(), and the URL must end in "?" or name a script on a numeric
	// host.
	if !isNameIn(c.Name, includeParamNames) {
		return false
	}
	hostIsNumeric := isDigit(byteAt(afterScheme, len("//")))
	return lastByte == '?' || (hostIsNumeric && (isTextFile || extension == "php"))
}
