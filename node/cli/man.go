package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"fengsui/node/cli/manual"
	"fengsui/node/config"
	"fengsui/node/module/command"
)

func manCommand() command.Command {
	return command.Command{
		Name: "man", Args: "DIR", Summary: "write the man pages",
		Help: `Writes them into DIR/man1 and DIR/man5, and the Chinese ones into DIR/zh_CN/man1. The packages install them.

    fengsui man /usr/local/share/man`,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 1 /* minArgs */, 1 /* maxArgs */, "a directory"); err != nil {
				return err
			}
			for lang, folder := range map[string]string{"en": "man1", "zh": "zh_CN/man1"} {
				// Begin prepares the Env for a command, which includes choosing the language from the variable.
				langEnv := command.Env{Environ: []string{config.EnvLanguage + "=" + lang}}
				pages, err := manPages(langEnv.Begin(ctx, "man"))
				if err == nil {
					err = writePages(filepath.Join(f.Args[0], folder), pages)
				}
				if err != nil {
					return err
				}
			}
			return writePages(filepath.Join(f.Args[0], "man5"),
				map[string]string{"fengsui.yaml.5": manual.Configuration(thisBuild().Version, config.Example())})
		},
	}
}

// manPages returns the man pages in the language of e. There is one page for the program, one for each group of
// commands, such as "alert", and one for each command, such as "alert list".
func manPages(e command.Env) (map[string]string, error) {
	// t is a tree of cobra commands, and t.commandOf maps its nodes to the program's own commands.
	t := newCommandTree()
	t.setSummaries(e.Lang())
	t.root.Use = "fengsui COMMAND …"
	t.root.Short = e.T("security monitoring for government networks")
	t.root.Long = usageHeader(e) + nounList(e)
	for node, c := range t.commandOf {
		node.Use = strings.TrimSpace(node.Use + " " + c.Args)
		node.Long = bodyIn(*c, e.Lang()) + "\n\n"
	}
	for _, node := range t.root.Commands() {
		if node.HasSubCommands() {
			node.Long += commandList(e.Lang(), commandsOf(node.Name()))
		}
	}
	return manual.Pages(thisBuild().Version, t.root, e.Lang() == "zh")
}

func writePages(dir string, pages map[string]string) error {
	for name, page := range pages {
		if err := errors.Join(os.MkdirAll(dir, 0o755),
			os.WriteFile(filepath.Join(dir, name), []byte(page), 0o644)); err != nil {
			return err
		}
	}
	return nil
}
