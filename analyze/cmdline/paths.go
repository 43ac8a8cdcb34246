package cmdline

import (
	"path"
	"slices"
	"strings"

	"fengsui/internal/strutil"
)

const userProfile = `c:\users\%username%`

// userFolders holds the variables whose value depends only on the user's name.
var userFolders = map[string]string{
	"userprofile":  userProfile,
	"homepath":     userProfile,
	"$home":        userProfile,
	"~":            userProfile,
	"appdata":      userProfile + `\appdata\roaming`,
	"localappdata": userProfile + `\appdata\local`,
	"temp":         userProfile + `\appdata\local\temp`,
	"tmp":          userProfile + `\appdata\local\temp`,
}

// NormalizeWindowsPath returns a file's path in the form in which rules see it from every source: in lower case, with
// single backslashes, without "." and "..", and with the usual value of a variable at its start.
func NormalizeWindowsPath(file string) string {
	file = strings.ReplaceAll(strings.ToLower(file), "/", `\`)
	for _, prefix := range []string{`\\?\`, `\??\`, `\\.\`} {
		if rest, ok := strings.CutPrefix(file, prefix); ok && byteAt(rest, 1) == ':' {
			file = rest
		}
	}
	if isOneOf(byteAt(file, 0), "%$~") {
		root, _, _ := strings.Cut(file, `\`)
		name := strings.Trim(root[strings.IndexByte(root, ':')+1:], "%}")
		if folder, ok := userFolders[name]; ok {
			file = folder + file[len(root):]
		} else if folder, ok := defaultVariables[name]; ok {
			file = strings.ToLower(folder) + file[len(root):]
		}
	}
	return cleanWindowsPath(strings.TrimSuffix(file, "::$data"))
}

// cleanWindowsPath removes the needless elements of a path. A ".." that leaves the root stays, because exploits show by it.
func cleanWindowsPath(file string) string {
	file = strings.ReplaceAll(file, "/", `\`)
	rest := strings.TrimLeft(file, `\`)
	if !strings.Contains(rest, `\\`) && !strings.Contains(rest, `.\`) {
		return file
	}
	parts := strings.Split(rest, `\`)
	kept := []string{parts[0]}
	for i, part := range parts[1:] {
		switch {
		case part == ".", part == "" && i < len(parts)-2:
		case part == ".." && len(kept) > 1 && kept[len(kept)-1] != "..":
			kept = kept[:len(kept)-1]
		default:
			kept = append(kept, part)
		}
	}
	return file[:len(file)-len(rest)] + strings.Join(kept, `\`)
}

// startsWindowsPath reports whether text begins with a drive, a variable or a host, and then a separator.
func startsWindowsPath(text string) bool {
	end := strings.IndexAny(text[:min(len(text), maxReferenceBytes)], `\/ `)
	if end < 0 || text[end] == ' ' {
		return false
	}
	root := text[:end]
	isDrive := strings.HasSuffix(root, ":") && (end == len("c:") || end == len("hklm:") && strutil.HasPrefixFold(root, "hk"))
	isVariable := strutil.HasPrefixFold(root, "$env:") || end > 2 && root[0] == '%' && root[end-1] == '%'
	return isDrive && isLetter(root[0]) || isVariable || strings.HasPrefix(text, `\\`)
}

// windowsPathLength returns the length of the path with which an argument begins. The argument may be a whole command line.
func windowsPathLength(text string) int {
	hasExtension := false
	for i := range len(text) {
		switch c := text[i]; {
		case c < ' ', isOneOf(c, `"'|&<>;,=`):
			return i
		case c == ' ':
			next, _, _ := strings.Cut(text[i+1:], " ")
			if hasExtension || isOneOf(byteAt(next, 0), `/-\`) || strings.Contains(next, ":") {
				return i
			}
		case isOneOf(c, `.\/`):
			hasExtension = c == '.'
		}
	}
	return len(text)
}

// cleanPaths gives the absolute paths in an argument one spelling.
func (b *builder) cleanPaths(text string) string {
	if b.isPOSIX {
		return cleanUnixPath(text)
	}
	if strings.LastIndexByte(text, '/') < 1 && !strings.Contains(text, `\\`) && !strings.Contains(text, `.\`) {
		return text
	}
	var out strings.Builder
	copied := 0
	for i := 0; i < len(text); i++ {
		isValue := i > len("c:") && text[i-1] == ':' && isOneOf(text[0], "/-")
		if (i == 0 || isValue || isOneOf(text[i-1], ` "'=,`)) && startsWindowsPath(text[i:]) {
			end := i + max(windowsPathLength(text[i:]), 1)
			out.WriteString(text[copied:i] + cleanWindowsPath(text[i:end]))
			copied = end
			i = end
		}
	}
	return joinRest(&out, text[copied:])
}

// cleanUnixPath cleans an argument that is an absolute path, or an option with one.
func cleanUnixPath(text string) string {
	if !strings.Contains(text, "//") && !strings.Contains(text, "./") || strings.ContainsAny(text, " \n:") {
		return text
	}
	start := strings.IndexByte(text, '/')
	if start > 0 && !isOneOf(text[start-1], "=@") {
		return text
	}
	cleaned := path.Clean(text[start:])
	if strings.HasSuffix(text, "/") && cleaned != "/" {
		cleaned += "/"
	}
	return text[:start] + cleaned
}

// cleanWords returns the words as rules see them.
func (b *builder) cleanWords(words []word) []word {
	isCloned := false
	for i, w := range words {
		if w.hasCode || w.raw == "" {
			continue
		}
		text := b.cleanPaths(w.text)
		if text == w.text && (b.isPOSIX || !strings.Contains(w.raw, `\"`)) {
			continue
		}
		if !isCloned {
			words = slices.Clone(words)
			isCloned = true
		}
		words[i].text = text
		words[i].raw = text
	}
	return words
}

// baseName returns the last element of a path of Windows or Linux.
func baseName(file string) string { return file[strings.LastIndexAny(file, `\/`)+1:] }

var folderChangers = newSet("cd chdir pushd popd sl set-location push-location pop-location ssh chroot")

// ResolvePaths completes the relative paths of written files, and of Linux programs. folder is where the script starts,
// or "" if that is not known.
func (s *Script) ResolvePaths(folder string) {
	for i := range s.Calls {
		call := &s.Calls[i]
		if call.IsScheduled {
			continue
		}
		for j, file := range call.Writes {
			call.Writes[j] = call.resolvePath(folder, file)
		}
		if call.isPOSIX && strings.Contains(call.Path, "/") {
			call.Path = call.resolvePath(folder, call.Path)
		}
		call.resolveSystemFiles(folder)
		folder = call.changeFolder(folder)
	}
}

// changeFolder returns the working folder after the call, or "" if it is not known.
func (c *Call) changeFolder(folder string) string {
	if !folderChangers[c.Program] {
		return folder
	}
	if operands := c.listOperands(); len(operands) == 1 && !c.IsLoaded && c.Program != "ssh" {
		return c.resolvePath(folder, operands[0])
	}
	return ""
}

// completeKeyPath gives a cmdlet for registry values the whole path of its key, if the pipeline or the location has it.
func (b *builder) completeKeyPath(call *Call) {
	if !strings.HasSuffix(call.Program, "-itemproperty") || len(b.script.Calls) == 0 {
		return
	}
	key := BindParameters(call.Arguments, "path")[0]
	previous := &b.script.Calls[len(b.script.Calls)-1]
	switch i := slices.Index(call.Arguments, key); {
	case key == "" && slices.Contains(previous.PipedTo, call.Program):
		call.Arguments = append(call.Arguments, "-path", BindParameters(previous.Arguments, "path")[0])
	case i >= 0 && isRegistryPath(b.folder):
		call.Arguments[i] = call.resolvePath(b.folder, key+`\`)
	}
}

// maxFolderBytes limits the folder against which paths are resolved.
const maxFolderBytes = 512

func (c *Call) resolvePath(folder, file string) string {
	switch {
	case folder == "", len(folder) > maxFolderBytes, isOneOf(byteAt(file, 0), `/\$%~-(`), byteAt(file, 1) == ':', file == "nul",
		isRegistryPath(file):
		return file
	case c.isPOSIX:
		return path.Join(folder, file)
	}
	return cleanWindowsPath(strings.ToLower(folder) + `\` + file)
}
