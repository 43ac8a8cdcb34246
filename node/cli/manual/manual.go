package manual

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"fengsui/internal/lazyregexp"
)

// utf8Header makes groff read a page as UTF-8.
const utf8Header = ".\\\" -*- coding: UTF-8 -*-\n"

var chineseHeadings = strings.NewReplacer("\n.SH NAME\n", "\n.SH 名称\n", "\n.SH SYNOPSIS\n", "\n.SH 概要\n",
	"\n.SH DESCRIPTION\n", "\n.SH 描述\n", "\n.SH SEE ALSO\n", "\n.SH 参见\n")

// Pages returns the man pages of a command and of all below it, by file name. It rewrites their plain Use, Short and
// Long as Markdown.
func Pages(version string, c *cobra.Command, chinese bool) (map[string]string, error) {
	pages := map[string]string{}
	for queue := []*cobra.Command{c}; len(queue) > 0; queue = queue[1:] {
		c := queue[0]
		if c.Hidden {
			continue
		}
		queue = append(queue, c.Commands()...)
		name, args, _ := strings.Cut(c.Use, " ")
		c.Use = strings.TrimSpace(name + " " + escapeMarkdown(args))
		c.Short = escapeMarkdown(c.Short)
		c.Long = helpToMarkdown(c.Long)
		c.DisableAutoGenTag = true
		c.DisableFlagsInUseLine = true
		// Add a help flag in order to hide it. Otherwise cobra adds and lists its own.
		c.Flags().Bool("help", false, "")
		var page bytes.Buffer
		if err := c.Flags().MarkHidden("help"); err != nil {
			return nil, err
		}
		if err := doc.GenMan(c, &doc.GenManHeader{Section: "1", Source: "Fengsui " + version}, &page); err != nil {
			return nil, fmt.Errorf("make the man page of %s: %w", c.CommandPath(), err)
		}
		text := buildDate.ReplaceAllString(page.String(), `$1""`)
		text = textLine.ReplaceAllStringFunc(text, groffEscapes.Replace)
		if chinese {
			text = chineseHeadings.Replace(text)
		}
		pages[strings.ReplaceAll(c.CommandPath(), " ", "-")+".1"] = utf8Header + text
	}
	return pages, nil
}

var (
	// matches the date in the title line, which is removed to keep builds reproducible
	buildDate = lazyregexp.New(`(?m)^(\.TH "[^"]*" "1" )"[^"]*"`)
	// textLine matches a line of text, as opposed to a groff request, which starts with a dot.
	textLine = lazyregexp.New(`(?m)^[^.\n].*$`)
	// groffEscapes escapes hyphens and quotes, which groff would otherwise typeset as other characters. This keeps
	// commands copied from a page runnable. The first two pairs leave existing escapes unchanged.
	groffEscapes    = strings.NewReplacer(`\\`, `\\`, `\-`, `\-`, "-", `\-`, "'", `\(aq`, "`", `\(ga`)
	markdownSpecial = lazyregexp.New("[\\\\`*_\\[\\]<>#|~&+!:-]")
	listNumber      = lazyregexp.New(`(?m)^(\d+)\.`)
)

// escapeMarkdown escapes the characters that Markdown interprets, and the dot of a leading number such as "1.".
func escapeMarkdown(text string) string {
	return listNumber.ReplaceAllString(markdownSpecial.ReplaceAllString(text, `\$0`), `$1\.`)
}

// helpToMarkdown converts help text to Markdown. Paragraphs with indented lines, which are examples and tables, keep
// their layout.
func helpToMarkdown(help string) string {
	var b strings.Builder
	for p := range strings.SplitSeq(help, "\n\n") {
		if strings.Contains("\n"+p, "\n  ") {
			fmt.Fprintf(&b, "~~~~\n%s\n~~~~\n\n", p)
		} else {
			b.WriteString(escapeMarkdown(p) + "\n\n")
		}
	}
	return b.String()
}

// Configuration returns the man page of the configuration file.
func Configuration(version, example string) string {
	escaped := strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "`", `\(ga`, "\n.", "\n\\&.").Replace(example)
	return utf8Header +
		fmt.Sprintf(".TH FENGSUI.YAML 5 \"\" \"Fengsui %s\"\n.nh\n.ad l\n.SH NAME\nfengsui.yaml \\- configuration of a node\n.SH DESCRIPTION\n.nf\n\\&%s\n.fi\n",
			version, escaped)
}
