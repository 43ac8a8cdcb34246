package cmdline

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

func (b *builder) expandWords(nodes []*syntax.Word, consumers []command) []word {
	var words []word
	for _, node := range nodes {
		words = append(words, b.expandWord(node, consumers)...)
	}
	return words
}

// wordBreak stands where an expansion splits a word.
const wordBreak = "\x00"

// expandWord returns the words that a node gives. consumers get the output of its substitutions.
func (b *builder) expandWord(node *syntax.Word, consumers []command) []word {
	if node == nil || len(node.Parts) == 0 {
		return nil
	}
	// An attacker who may not use spaces writes {base64,-d}.
	before, rest, _ := strings.Cut(node.Lit(), "{")
	list, after, isClosed := strings.Cut(rest, "}")
	count := strings.Count(list, ",")
	if isClosed && count > 0 && count < maxArguments && !strings.Contains(before+rest, `\`) {
		texts := strings.Split(list, ",")
		for i := range texts {
			texts[i] = before + texts[i] + after
		}
		return newWords(texts)
	}
	var w word
	text := b.expandParts(node.Parts, false, consumers, &w)
	var words []word
	for part := range strings.SplitSeq(text, wordBreak) {
		_, isExpansion := node.Parts[0].(*syntax.ParamExp)
		_, isQuoted := node.Parts[0].(*syntax.DblQuoted)
		if part != "" || isQuoted && len(node.Parts) == 1 || !strings.Contains(text, wordBreak) && !isExpansion {
			w.text, w.raw = part, part
			words = append(words, w)
		}
	}
	return words
}

var shellEscapes = strings.NewReplacer(`\\`, `\`, `\`, "")

// expandParts returns the text of the parts of a word, and sets the flags of w.
func (b *builder) expandParts(parts []syntax.WordPart, isQuoted bool, consumers []command, w *word) string {
	var out strings.Builder
	substitute := func(opening string, statements []*syntax.Stmt) {
		w.hasCode = true
		if !b.skipsSubstitutions {
			out.WriteString(opening + b.addStatements(statements, shellOutput{consumers, true}) + ")")
		}
	}
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			out.WriteString(unescapeShell(part.Value, isQuoted))
		case *syntax.SglQuoted:
			out.WriteString(unquoteSingle(part))
		case *syntax.DblQuoted:
			out.WriteString(b.expandParts(part.Parts, true, consumers, w))
		case *syntax.CmdSubst:
			if value, ok := b.evaluateSubstitution(part); ok {
				w.isUncertain = true // the program may be missing
				out.WriteString(splitUnlessQuoted(value, isQuoted))
			} else {
				substitute("$(", part.Stmts)
			}
		case *syntax.ProcSubst:
			substitute(part.Op.String(), part.Stmts)
		case *syntax.ParamExp:
			// Without parameters, $@ only disguises a word.
			if text := b.expandParameter(part, isQuoted, w); len(parts) == 1 || isQuoted || text != "$@" && text != "$*" {
				out.WriteString(text)
			}
		case *syntax.ArithmExp:
			w.isUncertain = true
			if !b.skipsSubstitutions {
				out.WriteString(b.addSubstitutions(part))
			}
		}
	}
	return out.String()
}

// evaluateSubstitution returns the output of a substitution that only prints literals or looks up a program.
func (b *builder) evaluateSubstitution(node *syntax.CmdSubst) (string, bool) {
	if len(node.Stmts) != 1 || len(node.Stmts[0].Redirs) > 0 {
		return "", false
	}
	call, ok := node.Stmts[0].Cmd.(*syntax.CallExpr)
	if !ok || len(call.Args) < 2 || len(call.Assigns) > 0 {
		return "", false
	}
	name := call.Args[0].Lit()
	isLookup := name == "which" || name == "command" && call.Args[1].Lit() == "-v"
	if !isLookup && !printers[name] || b.isRedefined(name) || !b.spend(len(call.Args)) {
		return "", false
	}
	texts := b.listShellConstants(call.Args...)
	if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, "$") }) {
		return "", false
	}
	if isLookup {
		return "/usr/bin/" + baseName(texts[len(texts)-1]), true
	}
	printer := command{words: newWords(texts)}
	return strings.TrimRight(printer.printedText(name), "\n"), true
}

var fieldSplitter = strings.NewReplacer(" ", wordBreak, "\t", wordBreak, "\n", wordBreak)

func splitUnlessQuoted(text string, isQuoted bool) string {
	if isQuoted {
		return text
	}
	return fieldSplitter.Replace(text)
}

var quotedShellEscapes = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\$`, `$`, "\\`", "`")

func unescapeShell(text string, isQuoted bool) string {
	switch {
	case !strings.Contains(text, `\`):
		return text
	case isQuoted:
		return quotedShellEscapes.Replace(text)
	}
	return shellEscapes.Replace(text)
}

// unquoteSingle returns the value of '…' or $'…'.
func unquoteSingle(part *syntax.SglQuoted) string {
	if part.Dollar {
		return decodeEscapes(part.Value)
	}
	return part.Value
}

func (b *builder) expandParameter(part *syntax.ParamExp, isQuoted bool, w *word) string {
	if part.Param == nil {
		return ""
	}
	name := part.Param.Value
	if name == "IFS" {
		return wordBreak
	}
	words, ok := b.lookUpVariable(name)
	w.isUncertain = w.isUncertain || b.uncertainVariables[name] || part.Exp != nil || part.Repl != nil || part.Slice != nil || part.Length
	hasDefault := part.Exp != nil && part.Exp.Word != nil && strings.ContainsAny(part.Exp.Op.String(), "-=")
	switch {
	case hasDefault && len(words) == 0:
		return splitUnlessQuoted(b.expandParts(part.Exp.Word.Parts, isQuoted, nil, w), isQuoted)
	case !b.skipsSubstitutions && !part.Short:
		b.addSubstitutions(part)
	}
	if !ok {
		w.isUnknown = true
		return "$" + name
	}
	return splitUnlessQuoted(strings.Join(words, wordBreak), isQuoted)
}
