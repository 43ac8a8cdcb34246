package cli

import (
	"context"
	"errors"
	"flag"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
)

func completionCommand() command.Command {
	return command.Command{
		Name: "completion", Args: "[bash|zsh|fish]", Summary: "print the completion script for bash, zsh or fish",
		Help: `Without an argument it prints the one for bash. The scripts complete commands, flags and their values, and ask a running node for site codes,
policy names and case numbers. The packages install all three.

    fengsui completion > /etc/bash_completion.d/fengsui
    fengsui completion fish > ~/.config/fish/completions/fengsui.fish`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 0, 1, "bash, zsh or fish"); err != nil {
				return err
			}
			root := &cobra.Command{Use: "fengsui"}
			shell := strings.Join(f.Args, "") // there is at most one argument
			switch shell {
			case "", "bash":
				// Here and for fish, the argument true includes descriptions in the completions.
				return errors.Join(root.GenBashCompletionV2(e.Stdout, true), printText(e, bashCompletionFallback))
			case "zsh":
				return root.GenZshCompletion(e.Stdout)
			case "fish":
				return root.GenFishCompletion(e.Stdout, true)
			}
			return command.Usagef("want %s", "bash, zsh or fish")
		},
	}
}

// bashCompletionFallback replaces the one function of cobra's script that needs the bash-completion package, which
// minimal servers lack.
const bashCompletionFallback = `
__fengsui_init_completion()
{
    local line=${COMP_LINE:0:COMP_POINT}
    COMPREPLY=()
    read -ra words <<<"$line"
    [[ $line == *' ' ]] && words+=("")
    cword=$((${#words[@]} - 1)) cur=${words[${#words[@]} - 1]}
}
`

// complete handles a request from a shell's completion script. The last of args is the word being typed.
func (t commandTree) complete(ctx context.Context, e command.Env, args []string) int {
	if len(args) < 2 {
		return command.ExitUsage
	}
	word := args[len(args)-1]
	// args[0] is the hidden command by which cobra's script requests completions. The words after it are those already
	// typed. Flags that precede the command name are split off.
	globalFlags, typedWords := leadingFlags(args[1 : len(args)-1])
	typedWords = expandShortForm(typedWords)
	e.Terminal = true // the shell displays the output, so use the locale's language
	// Begin sets up the language and output of a command. The command's name is empty, because none is run.
	e = e.Begin(ctx, "")
	// The common flags are parsed only so that --lang takes effect.
	_, _ = command.CommonFlags(e, slices.Concat(globalFlags, typedWords), false /* streaming */)
	t.setSummaries(e.Lang())
	for cobraCmd, c := range t.commandOf {
		cobraCmd.ValidArgsFunction = func(
			_ *cobra.Command, args []string, word string,
		) ([]string, cobra.ShellCompDirective) {
			if c.Name == "help" {
				return t.helpTopics(args, word), cobra.ShellCompDirectiveNoFileComp
			}
			if c.Hidden {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return completeCommand(ctx, e, *c, slices.Concat(globalFlags, args), word)
		}
	}
	t.root.ValidArgsFunction = func(_ *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
		if len(args) == 0 && !strings.HasPrefix(word, "-") {
			return filterCompletions(slices.Sorted(maps.Keys(shortForms)), word), cobra.ShellCompDirectiveNoFileComp
		}
		// No command has been typed yet. Complete the flags of a dummy command. It has only the flags that are common
		// to all commands that call a node (a Fengsui server).
		declareNoFlags := func(*command.Flags) command.Action { return nil }
		emptyCommand := command.ForNode("", "", 0, 0, "", "", declareNoFlags) // no name, arguments or help
		return completeCommand(ctx, e, emptyCommand, args, word)
	}
	t.root.SetArgs(slices.Concat(args[:1], typedWords, []string{word}))
	t.root.SetOut(terminal.Unwrap(e.Stdout))
	t.root.SetErr(io.Discard)
	if t.root.ExecuteContext(ctx) != nil {
		return command.ExitFailed
	}
	return command.ExitDone
}

// setSummaries sets the summary of every command group (noun) and command (verb), in the given language.
func (t commandTree) setSummaries(lang string) {
	for _, cobraCmd := range t.root.Commands() {
		cobraCmd.Short = nounSummary(cobraCmd.Name(), lang)
	}
	for cobraCmd, c := range t.commandOf {
		cobraCmd.Short = summaryIn(*c, lang)
	}
}

func (t commandTree) helpTopics(args []string, word string) (candidates []string) {
	cobraCmd, _, rest := t.find(args)
	if len(args) == 0 {
		candidates = []string{"--all", "commands", "exit-codes", "output", "remote", "values"}
	}
	for _, sub := range cobraCmd.Commands() {
		if !sub.Hidden && len(rest) == 0 {
			candidates = append(candidates, sub.Name()+"\t"+sub.Short)
		}
	}
	return filterCompletions(candidates, word)
}

var (
	flagInHelp = lazyregexp.New(`--[a-z][a-z0-9-]*`)
	// flagInArgs matches a flag in a command's synopsis, the usage line in Command.Args. It also matches the
	// placeholder for the flag's value, if there is one.
	flagInArgs    = lazyregexp.New(`--([a-z][a-z0-9-]*)(?: ([^\s\]\[()|-][^\s\])]*))?`)
	shellSafeWord = lazyregexp.New(`^[\pL\pN_.,:/@+=-]+$`)
)

// completeCommand returns completions for a command's flags, or for the value of the flag or argument being typed.
func completeCommand(
	ctx context.Context, e command.Env, c command.Command, args []string, word string,
) ([]string, cobra.ShellCompDirective) {
	f := declaredFlags(ctx, c, e.Environ)
	if f == nil { // another package parses this command's flags, so find their names in the help text
		if !strings.HasPrefix(word, "-") {
			return nil, cobra.ShellCompDirectiveDefault
		}
		candidates := flagInHelp.FindAllString(c.Args+" "+c.Help+" --help --lang --output", -1)
		candidates = slices.Compact(slices.Sorted(slices.Values(candidates)))
		return filterCompletions(candidates, word), cobra.ShellCompDirectiveNoFileComp
	}
	positional, pendingFlag := parseTypedArgs(f, args)
	if name, value, hasValue := command.SplitFlag(word); pendingFlag == "" && hasValue {
		// The word is --name=value, so complete the value.
		pendingFlag, word = name, value
	} else if pendingFlag == "" && strings.HasPrefix(word, "-") {
		// The word is the start of a flag's name.
		candidates := []string{"--help"}
		f.VisitAll(func(declared *flag.Flag) {
			// Do not offer the short form -o. Offer --yes only if the synopsis lists it.
			isUnlistedYes := declared.Name == "yes" && !strings.Contains(c.Args, "--yes")
			if declared.Name != "o" && !isUnlistedYes {
				candidates = append(candidates, "--"+declared.Name)
			}
		})
		return filterCompletions(candidates, word), cobra.ShellCompDirectiveNoFileComp
	}
	var completions []string
	hasCompleter := false
	for _, placeholder := range expectedValues(c, f, pendingFlag, len(positional)) {
		values, ok := valuesOf(ctx, c, f, placeholder, positional)
		completions = append(completions, values...)
		hasCompleter = hasCompleter || ok
	}
	if !hasCompleter {
		return nil, cobra.ShellCompDirectiveDefault // let the shell complete file names
	}
	return filterCompletions(completions, word), cobra.ShellCompDirectiveNoFileComp
}

// parseTypedArgs returns the positional arguments, and the flag that still needs a value. As a side effect it sets the
// flags of f that select the node, so that completions come from the node that the user means.
func parseTypedArgs(f *command.Flags, args []string) (positional []string, pendingFlag string) {
	for _, arg := range args {
		name, value, hasValue := command.SplitFlag(arg)
		switch {
		case pendingFlag != "":
			name = pendingFlag
			value = arg
			pendingFlag = ""
		case name == "":
			positional = append(positional, arg)
		// The next argument is this flag's value. --wait is excluded because its value is optional.
		case !hasValue && f.Lookup(name) != nil && !command.IsBoolFlag(f.Lookup(name)) && name != "wait":
			pendingFlag = name
			continue
		}
		if name == "data" || name == "config" || name == "server" {
			_ = f.Set(name, value) // if the command lacks this flag, it contacts no node
		}
	}
	return positional, pendingFlag
}

// expectedValues returns the values that the flag flagName accepts according to the synopsis. If flagName is empty, it
// returns those of the positional argument at index. The results are placeholders such as SITE, or literal words. If
// the flag has its own completer, the result is the completer's key, "--" + flagName.
func expectedValues(c command.Command, f *command.Flags, flagName string, index int) []string {
	switch {
	case f.Completer("--"+flagName) != nil:
		return []string{"--" + flagName}
	case flagName == "lang":
		return []string{"zh", "en"}
	case flagName == "o" || flagName == "output":
		return command.Formats
	}
	// For a positional argument, remove the flags and brackets from the synopsis, so that one word remains for each
	// argument. A last word that ends in … also covers all later arguments.
	placeholder := ""
	if flagName == "" {
		withoutFlags := flagInArgs.ReplaceAllString(c.Args, "")
		removeBrackets := strings.NewReplacer("[", " ", "]", " ", "(", " ", ")", " ", " | ", "|")
		positionals := strings.Fields(removeBrackets.Replace(withoutFlags))
		positionals = slices.DeleteFunc(positionals, func(p string) bool { return strings.Trim(p, "|…") == "" })
		last := len(positionals) - 1
		lastRepeats := last >= 0 && strings.HasSuffix(positionals[last], "…")
		if index <= last || lastRepeats {
			placeholder = positionals[min(index, last)]
		}
	}
	for _, m := range flagInArgs.FindAllStringSubmatch(c.Args, -1) {
		// m[1] is a flag's name in the synopsis, and m[2] is its placeholder.
		if m[1] == flagName {
			placeholder = m[2]
		}
	}
	// The synopsis separates alternatives with "|".
	choices := strings.Split(strings.Trim(placeholder, "…|,"), "|")
	switch {
	case placeholder == "" && slices.Contains([]string{"site", "scope", "issuer"}, flagName):
		return []string{"SITE"}
	case len(choices) == 1 && choices[0] != strings.ToUpper(choices[0]) && f.Completer(choices[0]) == nil:
		// A single word with lower-case letters and no completer is only an example, such as 2m.
		return nil
	}
	return choices
}

const completionTimeout = time.Second

// valuesOf returns the completions for a placeholder. A completer is a function that asks the node for them. If the
// node does not respond in time, there are no completions and no error. hasCompleter is false if the placeholder has no
// completer, or the command contacts no node.
func valuesOf(
	ctx context.Context, c command.Command, f *command.Flags, placeholder string, args []string,
) (values []string, hasCompleter bool) {
	noun, _, _ := strings.Cut(c.Name, " ")
	completer := f.Completer(placeholder)
	if completer == nil {
		// A word with lower-case letters is a literal choice rather than a placeholder.
		if placeholder != strings.ToUpper(placeholder) {
			return []string{placeholder}, true
		}
		if noun == "policy" && placeholder == "KIND" {
			return policy.Kinds(), true
		}
		completer = commonCompleter(noun, placeholder)
	}
	if completer == nil || !f.TargetsNode() {
		return nil, false
	}
	ctx, cancel := context.WithTimeout(ctx, completionTimeout)
	defer cancel()
	if client, err := f.Client(); err == nil {
		values, _ = completer(ctx, client, args)
	}
	return values, true
}

func commonCompleter(noun, placeholder string) command.Completer {
	switch {
	case noun == "site" && placeholder == "CODE":
		return childSites
	case slices.Contains([]string{"SITE", "CODE", "PARENT", "BACKUP"}, placeholder):
		return subtreeSites
	case noun == "policy" && placeholder == "NAME":
		return policyNames
	case placeholder == "INCIDENT":
		return caseNumbers("incident")
	case placeholder == "CASE":
		return caseNumbers("")
	case placeholder == "NUMBER" && slices.Contains([]string{"incident", "ticket", "warning"}, noun):
		return caseNumbers(cases.Kind(noun))
	}
	return nil
}

// childSites returns the child sites, including those that await approval.
func childSites(ctx context.Context, c *api.Client, _ []string) (values []string, err error) {
	sites, err := c.Sites(ctx)
	for _, s := range sites {
		values = append(values, s.Site+"\t"+s.Name)
	}
	return values, err
}

func subtreeSites(ctx context.Context, c *api.Client, _ []string) (values []string, err error) {
	top, err := c.Topology(ctx)
	if err != nil {
		return nil, err
	}
	// Walk the tree breadth first.
	queue := []api.TopologySite{top}
	for len(queue) > 0 {
		site := queue[0]
		queue = append(queue[1:], site.Children...)
		values = append(values, site.Site+"\t"+site.Name)
	}
	return values, nil
}

func policyNames(ctx context.Context, c *api.Client, args []string) (values []string, err error) {
	policies, err := c.Policies(ctx)
	for _, p := range policies {
		if (len(args) == 0 || p.Kind == args[0]) && !slices.Contains(values, p.Name) {
			values = append(values, p.Name)
		}
	}
	return values, err
}

// caseNumbers lists the newest cases of a kind.
func caseNumbers(kind cases.Kind) command.Completer {
	return func(ctx context.Context, c *api.Client, _ []string) (values []string, err error) {
		page, err := casesmod.Cases.Call(ctx, c, cases.Filter{Kind: kind, Limit: 200})
		for _, row := range page.Rows {
			values = append(values, row.Number+"\t"+row.Title)
		}
		return values, err
	}
}

// filterCompletions returns the candidates that start with word. A candidate is a value, optionally followed by a tab
// and a description. Values may be names that other users chose, so those with shell metacharacters are dropped.
func filterCompletions(candidates []string, word string) (matches []string) {
	for _, candidate := range candidates {
		value, description, _ := strings.Cut(candidate, "\t")
		if strings.HasPrefix(value, word) && shellSafeWord.MatchString(value) {
			matches = append(matches,
				strings.TrimSuffix(value+"\t"+terminal.Cut(terminal.Clean(description), 80), "\t"))
		}
	}
	return matches
}
