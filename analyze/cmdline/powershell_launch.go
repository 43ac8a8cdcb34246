package cmdline

import (
	"slices"
	"strings"
)

var powerShellValueOptions = newSet("-executionpolicy -windowstyle -version -inputformat -outputformat " +
	"-configurationname -psconsolefile -workingdirectory -settingsfile -encodedarguments")

// readPowerShellArguments adds what powershell.exe is given to run. Its results are those of readArguments.
func (b *builder) readPowerShellArguments(c *command) (arguments []word, nested string) {
	all := c.words[1:]
	arguments = slices.Clone(all)
	for i := 0; i < len(all); i++ {
		option := spellOutParameter("powershell", all[i].text)
		if option != "" {
			arguments[i].text = option
		}
		switch {
		case option == "-file":
			return arguments, ""
		case option == "-encodedcommand" && i+1 < len(all):
			i++
			if code := decodeCommand(all[i].text); code != "" {
				b.found |= Encoded
				b.addPayload(b.addNested(len(code), func() string { return b.addPowerShell(code) }))
			}
		case option == "-command":
			return arguments[:i+1], b.addPowerShellWords(c, all[i+1:])
		case powerShellValueOptions[option]:
			i++
		case option == "" && (!isOneOf(byteAt(all[i].text, 0), "-/") || strings.Contains(all[i].text, " ")):
			return arguments[:i], b.addPowerShellWords(c, all[i:])
		}
	}
	return arguments, ""
}

// addPowerShellWords reads the code at the end of powershell.exe's command line.
func (b *builder) addPowerShellWords(c *command, words []word) string {
	add := func(code string) string {
		return b.addNested(len(code), func() string { return b.addPowerShell(code) })
	}
	line := joinRaw(words)
	switch {
	case len(words) > 0 && words[0].hasCode && strings.HasPrefix(line, "{"): // a block, which has been read
		return line
	case c.syntax == powerShellSyntax && !c.isJoined:
		return add(joinPowerShellCode(words))
	case !strings.Contains(line, `"`), c.isJoined && line[0] != '"' && !strings.Contains(line, `\""`) && isWellFormed(line):
		return add(line)
	}
	// The editions of PowerShell differ in their rules for two quotes, so both readings count if both are valid.
	var readings []string
	for _, q := range []quoting{modernQuoting, systemQuoting} {
		words, _ = q.split(line)
		readings = append(readings, joinPowerShellCode(words))
	}
	valid := slices.DeleteFunc(slices.Compact(slices.Clone(readings)), func(code string) bool { return !isWellFormed(code) })
	switch {
	case len(valid) == 0 && isWellFormed(removeOuterQuotes(line)): // its author has not escaped the quotes
		return add(removeOuterQuotes(line))
	case len(valid) == 0:
		return add(readings[0])
	case len(valid) > 1:
		b.addPayload(b.addPossibleCode(powerShellSyntax, valid[1]))
	}
	return add(valid[0])
}

// joinPowerShellCode joins arguments as powershell.exe does. It loses their quotes, but they are kept around a path and
// around the plain value of a parameter, which is what the author has meant.
func joinPowerShellCode(words []word) string {
	words = slices.Clone(words)
	for i, w := range words {
		isValue := i > 0 && (isOneOf(byteAt(words[i-1].text, 0), "-/") || startsWindowsPath(w.text))
		isPlain := w.raw == `"`+w.text+`"` && !strings.ContainsAny(w.text, "\"';|\n")
		if !w.hasCode && (!isValue || !isPlain) {
			words[i].raw = w.text
		}
	}
	return joinRaw(words)
}

// isWellFormed reports whether all brackets, strings and comments of a script are closed.
func isWellFormed(code string) bool {
	l := newLexer(&normalizer{}, code)
	l.readTokens("")
	return !l.isFaulty && !l.isCut
}
