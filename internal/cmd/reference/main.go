// Command reference writes the pages of docs/reference from the program's help and its list of limits, in English and
// in Chinese.
package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"fengsui/capture/logs/transports"
	"fengsui/node/cli"
	"fengsui/node/cli/helpzh"
	"fengsui/node/config"
)

const outputDir = "docs/reference"

// language holds the fixed text of the pages in one language. The rest comes from the program's help.
type language struct {
	// code selects the language of the help. suffix ends the names of the generated files. example is the text of the
	// example configuration.
	code, suffix, example string
	// commandsIntro begins the commands page. sharedHeading is the title of its section on all commands.
	commandsIntro, sharedHeading string
	// configurationIntro begins the configuration page. variablesHeader is the header row of its tables of environment
	// variables.
	configurationIntro, variablesHeader string
}

func languages() []language {
	return []language{{
		code: "en", suffix: ".md", example: config.Example(),
		commandsIntro: "# Commands\n\n[中文](commands.zh-CN.md)\n\n`make generate` writes this page from the text " +
			"that `fengsui COMMAND --help` prints. " +
			"[The command line](../en/command-line.md) explains what all commands share.\n",
		sharedHeading: "For all commands",
		configurationIntro: "# Configuration\n\n[中文](configuration.zh-CN.md)\n\n`make generate` writes this page " +
			"from the text that `fengsui help config` prints. " +
			"`fengsui config check` checks a file.\n",
		variablesHeader: "| key | environment variable |",
	}, {
		code: "zh", suffix: ".zh-CN.md", example: helpzh.Example(),
		commandsIntro: "# 命令参考\n\n[English](commands.md)\n\n本页由 `make generate` 生成，内容与 `fengsui COMMAND --help` 的输出相同。" +
			"各命令的通用用法见[命令行](../zh/command-line.md)。\n",
		sharedHeading: "通用说明",
		configurationIntro: "# 配置参考\n\n[English](configuration.md)\n\n本页由 `make generate` 生成，内容与 `fengsui help config` 的输出相同。" +
			"可用 `fengsui config check` 检查配置文件。\n",
		variablesHeader: "| 配置项 | 环境变量 |",
	}}
}

func main() {
	if err := write(context.Background(), outputDir); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func write(ctx context.Context, dir string) error {
	for _, l := range languages() {
		for name, page := range map[string]string{
			"commands":      commandsPage(ctx, l),
			"configuration": configurationPage(l),
			"limits":        limitsPage(l),
		} {
			if err := writeIfChanged(filepath.Join(dir, name+l.suffix), page); err != nil {
				return err
			}
		}
	}
	return nil
}

// writeIfChanged leaves a current page alone, because the console is built again whenever a page is newer than it.
func writeIfChanged(path, text string) error {
	old, err := os.ReadFile(path)
	if err == nil && string(old) == text {
		return nil
	}
	return os.WriteFile(path, []byte(text), 0o644)
}

func commandsPage(ctx context.Context, l language) string {
	// The help has three levels of sections: tasks, groups of commands with the same noun, and commands. shared holds
	// the topics that apply to all commands.
	tasks, shared := cli.Help(ctx, l.code)
	var index, body strings.Builder
	for _, task := range tasks {
		fmt.Fprintf(&index, "\n| %s | |\n|---|---|\n", task.Title)
		fmt.Fprintf(&body, "\n## %s\n", task.Title)
		for _, group := range task.Sections {
			// A group has no heading of its own, so its index entry links to its first command.
			anchor := strings.ReplaceAll(group.Sections[0].Title, " ", "-")
			fmt.Fprintf(&index, "| [`%s`](#%s) | %s |\n", group.Title, anchor, group.Summary)
			for _, command := range group.Sections {
				fmt.Fprintf(&body, "\n### %s\n%s", command.Title,
					fencedBlock("text", command.Summary+"\n\n"+command.Text))
			}
		}
	}
	fmt.Fprintf(&body, "\n## %s\n", l.sharedHeading)
	for _, topic := range shared {
		fmt.Fprintf(&body, "\n### %s\n%s", topic.Title, fencedBlock("text", topic.Text))
	}
	return l.commandsIntro + index.String() + body.String()
}

// topLevelKey matches a top-level YAML key, with the comment that precedes it.
var topLevelKey = regexp.MustCompile(`(?m)^(?:#.*\n)*(\w+):`)

func configurationPage(l language) string {
	var b strings.Builder
	// Each top-level key gets a section. In a match m, m[0] is the offset at which the key's comment begins, and
	// m[2]:m[3] is the range of the key's name. The text before the first match goes into the introduction.
	matches := topLevelKey.FindAllStringSubmatchIndex(l.example, -1)
	b.WriteString(l.configurationIntro + fencedBlock("yaml", l.example[:matches[0][0]]))
	for i, m := range matches {
		key := l.example[m[2]:m[3]]
		end := len(l.example)
		if i+1 < len(matches) {
			end = matches[i+1][0]
		}
		fmt.Fprintf(&b, "\n## %s\n%s", key, fencedBlock("yaml", l.example[m[0]:end]))
		// List the environment variables of the section's keys. pendingHeader is written before the first of them and
		// is then emptied, so a section without variables gets no table.
		pendingHeader := "\n" + l.variablesHeader + "\n|---|---|\n"
		for _, k := range config.Keys(transports.All()) {
			if k.Env != "" && strings.HasPrefix(k.Path+".", key+".") {
				fmt.Fprintf(&b, "%s| `%s` | `%s` |\n", pendingHeader, k.Path, k.Env)
				pendingHeader = ""
			}
		}
	}
	return b.String()
}

func fencedBlock(kind, text string) string {
	return "\n```" + kind + "\n" + strings.TrimRight(text, "\n") + "\n```\n"
}
