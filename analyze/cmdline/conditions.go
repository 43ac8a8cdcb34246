package cmdline

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// truth is what is known about a condition. Negation is the minus sign, "and" is the minimum, and "or" is the maximum.
type truth int8

const (
	never  truth = -1
	maybe  truth = 0
	always truth = 1
)

func truthOf(holds bool) truth {
	if holds {
		return always
	}
	return never
}

func alwaysIf(holds bool) truth { return max(truthOf(holds), maybe) }

// addBranch calls add for code that runs under a condition.
func (b *builder) addBranch(condition truth, add func() string) string {
	if condition == always {
		return add()
	}
	// A condition may seem false only because a change of a variable was not seen, so that is not relied on.
	return b.addConditional(add)
}

// compareConstants evaluates a comparison of any of the three languages.
func compareConstants(left, operator, right string) truth {
	order := strings.Compare(left, right)
	if leftNumber, ok := ParseNumber(left); ok {
		if rightNumber, ok := ParseNumber(right); ok {
			order = cmp.Compare(leftNumber, rightNumber)
		}
	}
	switch operator {
	case "-eq", "-ieq", "-ceq", "=", "==", "equ":
		return truthOf(order == 0)
	case "-ne", "!=", "neq":
		return truthOf(order != 0)
	case "-lt", "<", "lss":
		return truthOf(order < 0)
	case "-le", "<=", "leq":
		return truthOf(order <= 0)
	case "-gt", ">", "gtr":
		return truthOf(order > 0)
	case "-ge", ">=", "geq":
		return truthOf(order >= 0)
	case "-like", "-match":
		return alwaysIf(matchesWildcards(right, left))
	}
	return maybe
}

func matchesWildcards(pattern, text string) bool {
	if len(pattern)+len(text) > maxPathBytes {
		return false
	}
	matches, err := path.Match(pattern, text)
	return matches && err == nil
}

var (
	// universalPaths exist on every host.
	universalPaths = newSet(`. / /tmp /etc /usr /bin /var /dev /proc /home /root /var/tmp /var/log /dev/null /bin/sh /bin/bash ` +
		`/etc/passwd /etc/hosts $HOME c: c:\windows c:\windows\system32 c:\windows\temp c:\users c:\users\public c:\programdata ` +
		`c:\windows\system32\cmd.exe c:\windows\explorer.exe ` + userProfile + " " + userFolders["temp"] + " " + userFolders["appdata"])
	// universalVariables are set on every host, with values that differ.
	universalVariables = newSet("computername username path HOME PATH PWD USER")
)

func existsOnWindows(file string) truth {
	return alwaysIf(universalPaths[strings.TrimSuffix(NormalizeWindowsPath(file), `\`)])
}

func isDefinedOnWindows(name string) truth {
	return alwaysIf(universalVariables[name] || defaultVariables[name] != "" || userFolders[name] != "")
}

// evaluateClause returns whether the block of a keyword runs, and whether the next clause of its statement is reached.
func (b *builder) evaluateClause(keyword string, tokens []token, isReached truth) (condition, isNextReached truth) {
	var inner []token
	if len(tokens) > 1 {
		inner = tokens[1].children
	}
	switch keyword {
	case "if":
		test := b.evaluatePowerShell(inner)
		return test, -test
	case "elseif":
		test := b.evaluatePowerShell(inner)
		return min(isReached, test), min(isReached, -test)
	case "else", "catch":
		return isReached, maybe
	case "try":
		return always, alwaysIf(len(inner) > 0 && inner[0].is(wordToken, "throw"))
	case "trap":
		return maybe, maybe
	}
	return always, maybe
}

// evaluatePowerShell evaluates the condition of a branch.
func (b *builder) evaluatePowerShell(tokens []token) truth {
	const maxConditionTokens = 32
	if len(tokens) == 0 || len(tokens) > maxConditionTokens {
		return maybe
	}
	// The two operators have the same precedence.
	for i, t := range slices.Backward(tokens) {
		if t.is(wordToken, "-and") {
			return min(b.evaluatePowerShell(tokens[:i]), b.evaluatePowerShell(tokens[i+1:]))
		}
		if t.is(wordToken, "-or") {
			return max(b.evaluatePowerShell(tokens[:i]), b.evaluatePowerShell(tokens[i+1:]))
		}
	}
	first := &tokens[0]
	left, isKnown := b.findConstant(first)
	switch {
	case first.is(wordToken, "-not"), first.is(wordToken, "!"):
		return -b.evaluatePowerShell(tokens[1:])
	case first.is(wordToken, "test-path"):
		return existsOnWindows(BindParameters(textsOf(b.readPowerShellCommand(tokens[1:], nil).words), "path")[0])
	case len(tokens) > 1:
		return b.evaluateComparison(tokens)
	case first.kind == groupToken:
		return b.evaluatePowerShell(first.children)
	case isKnown:
		return truthOf(left != "" && left != "0")
	case first.kind == variableToken:
		name, isEnvironment := strings.CutPrefix(variableName(first), "env:")
		return alwaysIf(isEnvironment && isDefinedOnWindows(name) == always || name == "pid" || name == "psversiontable")
	}
	return maybe
}

// lowerBounds holds the least values that some expressions have on any host.
var lowerBounds = map[string]string{"get-date.year": "2021", "$psversiontable.psversion.major": "2", "$pid": "1"}

func (b *builder) evaluateComparison(tokens []token) truth {
	at := len(tokens) - 2
	operator := strings.ToLower(tokens[at].text)
	left, isLeftKnown := b.findConstant(&tokens[0])
	right, isRightKnown := b.findConstant(&tokens[at+1])
	if sum, ok := addNumbers(tokens[:at]); ok && isRightKnown {
		return compareConstants(sum, operator, right)
	}
	switch {
	case at == 1 && isLeftKnown && isRightKnown:
		return compareConstants(left, operator, right)
	case at == 1 && operator == "-ne" && (isLeftKnown && left == "" || isRightKnown && right == ""):
		return max(b.evaluatePowerShell(tokens[:1]), b.evaluatePowerShell(tokens[2:]), maybe)
	case !isNumber(right) || operator != "-gt" && operator != "-ge":
		return maybe
	}
	var expression strings.Builder
	for _, t := range tokens[:at] {
		if len(t.children) == 1 {
			t = t.children[0]
		}
		expression.WriteString(strings.ToLower(t.text))
	}
	bound, ok := lowerBounds[expression.String()]
	return alwaysIf(ok && compareConstants(bound, operator, right) == always)
}

// addNumbers returns the value of a sum of numbers.
func addNumbers(tokens []token) (string, bool) {
	if len(tokens) == 1 && tokens[0].kind == groupToken {
		tokens = tokens[0].children
	}
	var expression strings.Builder
	for i := range tokens {
		expression.WriteString(tokens[i].text)
	}
	var sum uint64
	for term := range strings.SplitSeq(expression.String(), "+") {
		number, ok := ParseNumber(term)
		if !ok {
			return "", false
		}
		sum += number
	}
	return strconv.FormatUint(sum, 10), true
}

var powerShellConstants = map[string]string{"$true": "1", "$false": "0", "$null": "", "$env:os": "windows_nt"}

// findConstant returns the value of an operand in lower case, if it is certain.
func (b *builder) findConstant(t *token) (string, bool) {
	text := t.text
	if t.kind == variableToken && !b.uncertainVariables[variableName(t)] {
		text = strings.Join(b.expandVariable(t), " ")
	}
	text = strings.ToLower(text)
	if value, ok := powerShellConstants[text]; ok {
		return value, true
	}
	return text, t.children == nil && !strings.Contains(text, "$") && (t.kind == stringToken || t.kind == variableToken || isNumber(text))
}

// evaluateShell evaluates the commands of a condition.
func (b *builder) evaluateShell(statements []*syntax.Stmt) truth {
	if len(statements) == 0 {
		return maybe
	}
	last := statements[len(statements)-1]
	result := maybe
	switch node := last.Cmd.(type) {
	case *syntax.BinaryCmd:
		left, right := b.evaluateShell([]*syntax.Stmt{node.X}), b.evaluateShell([]*syntax.Stmt{node.Y})
		result = min(left, right)
		if node.Op == syntax.OrStmt {
			result = max(left, right)
		}
	case *syntax.CallExpr:
		result = evaluateShellCall(b.listShellConstants(node.Args...))
	case *syntax.TestClause:
		result = evaluateTest(b.listTestWords(node.X))
	case *syntax.ArithmCmd:
		words := b.listTestWords(node.X)
		if len(words) == 1 {
			words = append(words, "!=", "0")
		}
		if len(words) == 3 && isNumber(words[0]) && isNumber(words[2]) {
			result = evaluateTest(words)
		}
	}
	if last.Negated {
		return -result
	}
	return result
}

// listShellConstants returns the values of words. One that is not certain has a dollar sign.
func (b *builder) listShellConstants(nodes ...*syntax.Word) []string {
	wasSkipping := b.skipsSubstitutions
	b.skipsSubstitutions = true
	defer func() { b.skipsSubstitutions = wasSkipping }()
	var texts []string
	for _, w := range b.expandWords(nodes, nil) {
		if w.hasCode || w.isUncertain {
			w.text = "$"
		}
		texts = append(texts, w.text)
	}
	return texts
}

// listTestWords returns a simple expression in [[ ]] or (( )) as the arguments of the command test.
func (b *builder) listTestWords(node syntax.Node) []string {
	switch node := node.(type) {
	case *syntax.Word:
		return b.listShellConstants(node)
	case *syntax.UnaryTest:
		return append([]string{node.Op.String()}, b.listTestWords(node.X)...)
	case *syntax.BinaryTest:
		return b.listComparison(node.X, node.Op.String(), node.Y)
	case *syntax.BinaryArithm:
		return b.listComparison(node.X, node.Op.String(), node.Y)
	}
	return []string{"$"}
}

func (b *builder) listComparison(left syntax.Node, operator string, right syntax.Node) []string {
	leftWord, _ := left.(*syntax.Word)
	rightWord, _ := right.(*syntax.Word)
	if leftWord == nil || rightWord == nil {
		return []string{"$"}
	}
	return slices.Concat(b.listShellConstants(leftWord), []string{operator}, b.listShellConstants(rightWord))
}

func evaluateShellCall(words []string) truth {
	if len(words) == 0 {
		return maybe
	}
	switch baseName(words[0]) {
	case "true", ":", "echo", "sleep", "pwd", "date":
		return always
	case "false":
		return never
	case "test":
		return evaluateTest(words[1:])
	case "[":
		return evaluateTest(words[1:max(len(words)-1, 1)])
	}
	return maybe
}

// evaluateTest evaluates the arguments of the command test.
func evaluateTest(words []string) truth {
	switch {
	case len(words) > 1 && words[0] == "!":
		return -evaluateTest(words[1:])
	case len(words) == 2 && words[0] == "-n":
		return evaluateTest(words[1:])
	case len(words) == 2 && words[0] == "-z":
		return -evaluateTest(words[1:])
	case len(words) == 2 && slices.Contains([]string{"-e", "-d", "-f", "-r", "-x"}, words[0]):
		return alwaysIf(universalPaths[path.Clean(words[1])])
	case strings.Contains(strings.Join(words, ""), "$"):
		return alwaysIf(len(words) == 1 && universalVariables[words[0][1:]])
	case len(words) == 1:
		return truthOf(words[0] != "")
	case len(words) == 3:
		return compareConstants(words[0], words[1], words[2])
	}
	return maybe
}

// matchCase evaluates the patterns of one branch of a case or a switch. A text that is not certain has a dollar sign.
func matchCase(subject string, patterns []string) truth {
	result := never
	for _, pattern := range patterns {
		switch {
		case pattern == "*":
			return always
		case strings.Contains(subject, "$") || strings.Contains(pattern, "$"):
			result = maybe
		case matchesWildcards(pattern, subject):
			return always
		}
	}
	return result
}
