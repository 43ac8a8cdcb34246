package cmdline

import (
	"path"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

var (
	// startupFile matches the files whose commands the system runs by itself, sooner or later.
	startupFile = lazyregexp.New(`^/etc/(ana)?cron|^/var/spool/(cron|at)|/rc\.local$|^/etc/(rc[\d.]|init\.d/|profile|update-motd\.d/)|` +
		`(^|/)\.(bash_|z)?(profile|login|logout)$|(bash|zsh)rc$|ssh/(ssh)?rc$|/systemd/|/autostart/|/udev/rules\.d/|/apt\.conf\.d/|` +
		`\\programs\\startup\\|profile\.ps1$|^\$profile\b`)
	// startupEntry matches what precedes the command in a cron table, a unit, a desktop entry, a rule of udev or a hook of APT.
	startupEntry = lazyregexp.New(`^\s*(?:(@[a-z]+\s+|[\d*][\d*/,~-]*\s+(?:[\w*/,~-]+\s+){4})|Exec\w*\s*=\s*[-@+!:]*|` +
		`.*(?:RUN\+?=|-Invoke[\w-]*\s*\{?\s*)"(.*)")`)

	syntaxByExtension = map[string]language{
		".sh": posixSyntax, ".bash": posixSyntax, ".bat": cmdSyntax, ".cmd": cmdSyntax, ".ps1": powerShellSyntax, ".psm1": powerShellSyntax,
	}
)

// userCronTable stands for the file to which crontab copies a table.
const userCronTable = "/var/spool/cron/crontabs/user"

func isStartupFile(file string) bool { return startupFile.MatchString(strings.ToLower(file)) }

func isScriptFile(file string) bool {
	_, ok := syntaxByExtension[strings.ToLower(path.Ext(file))]
	return ok
}

// syntaxOfFile returns the language of a file by its name, or else usual.
func syntaxOfFile(file string, usual language) language {
	if syntax, ok := syntaxByExtension[strings.ToLower(path.Ext(file))]; ok && (syntax == posixSyntax) == (usual == posixSyntax) {
		return syntax
	}
	return usual
}

// extractStartupCommands returns the text of a startup file without what precedes its commands.
func extractStartupCommands(file, text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		match := startupEntry.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		schedule, quoted := match[1], match[2]
		lines[i] = line[len(match[0]):]
		// The system's tables name an account before the command.
		if end := strings.IndexAny(lines[i], " \t"); schedule != "" && end > 0 {
			first := lines[i][:end]
			if first == "root" || strings.HasPrefix(file, "/etc/") && !strings.Contains(first, "/") && !isOneOf(byteAt(lines[i], end+1), "-") {
				lines[i] = lines[i][end:]
			}
		}
		if quoted != "" {
			lines[i] = quoted
		}
	}
	return strings.Join(lines, "\n")
}

// addPossibleCode reads a text that may be in any language, so its syntax is not held against the script.
func (b *builder) addPossibleCode(syntax language, text string) string {
	wasUnparsed := b.script.Unparsed
	text = b.addNested(len(text), func() string { return b.addCode(syntax, text) })
	b.script.Unparsed = wasUnparsed || b.budget < MaxBytes || b.depth == maxDepth
	return text
}

// saveText remembers a text that is written to a file. If the file holds code, its calls are added.
func (b *builder) saveText(file, text string, syntax language) {
	if text == "" || !b.spend(len(text)) {
		return
	}
	if b.savedTexts == nil {
		b.savedTexts = map[string][]string{}
	}
	name := b.foldCase(baseName(file))
	b.savedTexts[name] = append(b.savedTexts[name], text)
	syntax = syntaxOfFile(file, syntax)
	file = (&Call{isPOSIX: b.isPOSIX}).resolvePath(b.folder, file)
	switch {
	case isStartupFile(b.cleanPaths(file)):
		wasScheduled := b.isScheduled
		b.isScheduled = true
		b.addPayload(b.addPossibleCode(syntax, extractStartupCommands(file, text)))
		b.isScheduled = wasScheduled
	case isScriptFile(file), strings.HasPrefix(text, "#!/bin/"):
		b.addPayload(b.addLoaded(func() string { return b.addPossibleCode(syntax, text) }))
	}
}

// takeSavedText returns what the script has written to a file, and forgets it.
func (b *builder) takeSavedText(file string) string {
	text := strings.Join(b.savedTexts[baseName(file)], "\n")
	if !b.isLoaded {
		delete(b.savedTexts, baseName(file))
	}
	if !b.charge(len(text)) {
		b.script.Unparsed = true
		b.savedTexts = nil
	}
	return text
}

var fileCopiers = newSet("cp mv install cat copy move ren type copy-item move-item rename-item get-content")

// addSavedCode follows the files that the script has written, if a call runs or copies them.
func (b *builder) addSavedCode(c *command, call *Call) {
	if len(b.savedTexts) == 0 {
		return
	}
	files := slices.Concat(call.Arguments, call.Inputs)
	destinations := call.Writes
	if call.Program == "crontab" {
		destinations = []string{userCronTable}
	}
	switch {
	case call.IsOutputRun, call.Program == "powershell", c.runsInput():
	case len(destinations) > 0 && (call.Program == "crontab" || fileCopiers[call.Program]):
		if i := slices.IndexFunc(files, func(file string) bool { return b.savedTexts[baseName(file)] != nil }); i >= 0 {
			b.saveText(destinations[0], b.takeSavedText(files[i]), c.syntax)
		}
		return
	case b.isPOSIX || isScriptFile(call.Path):
		files = []string{call.Path}
	default:
		return
	}
	for _, file := range files {
		if text := b.takeSavedText(b.foldCase(file)); text != "" {
			b.addPayload(b.addPossibleCode(syntaxOfFile(file, c.syntax), text))
		}
	}
}

var (
	sedInsertion = lazyregexp.New(`(?s)^(?:\$|\d+|/[^/]*/) ?[ai]\\?\s*(.+)`)
	sedDeletion  = lazyregexp.New(`^/(?:[^/\\]|\\.)+/d$`)
)

// readSedEdits saves the lines that sed adds to a file. It returns the arguments, in which a pattern of deleted lines has
// no text.
func (b *builder) readSedEdits(c *command) []word {
	arguments := slices.Clone(c.words[1:])
	file := arguments[len(arguments)-1].text
	for i, w := range arguments[:len(arguments)-1] {
		if match := sedInsertion.FindStringSubmatch(w.text); match != nil {
			b.saveText(file, match[1], c.syntax)
		} else if sedDeletion.MatchString(w.text) && !w.hasCode {
			arguments[i].raw = ""
		}
	}
	return arguments
}
