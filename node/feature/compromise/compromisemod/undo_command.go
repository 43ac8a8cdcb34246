package compromisemod

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/soc/compromise"
)

var consequenceKinds = map[string]compromise.Text{
	kindBlock:     {ZH: "封禁", EN: "block"},
	kindIsolation: {ZH: "隔离", EN: "isolation"},
	kindIndicator: {ZH: "情报", EN: "indicator"},
	kindIncident:  {ZH: "事件", EN: "incident"},
	kindTicket:    {ZH: "工单", EN: "ticket"},
	kindSuspect:   {ZH: "可疑主机", EN: "suspect"},
	kindLead:      {ZH: "线索", EN: "lead"},
	kindWatch:     {ZH: "监视", EN: "watch"},
}

var consequenceFates = map[string]compromise.Text{
	fateUndo:      {ZH: "待撤销", EN: "to undo"},
	fateAutomatic: {ZH: "自动结束", EN: "ends by itself"},
	fateStays:     {ZH: "保留", EN: "stays"},
	fateElsewhere: {ZH: "由其他站点撤销", EN: "for another site"},
	fateNoRight:   {ZH: "无权撤销", EN: "not allowed"},
	fateUndone:    {ZH: "已撤销", EN: "undone"},
	fateFailed:    {ZH: "未能撤销", EN: "failed"},
}

// undoOptions holds the flags of "compromised act false".
type undoOptions struct {
	isWanted, isDryRun bool
	keep               command.List
}

func (o *undoOptions) isSet() bool { return o.isWanted || o.isDryRun || len(o.keep) > 0 }

// selectKeys returns the keys of what can be undone and is not to be kept.
func (o *undoOptions) selectKeys(items []VerdictConsequence) ([]string, error) {
	isMeant := func(item *VerdictConsequence, value string) bool {
		return value == item.Value || value == item.Key || value == item.Order
	}
	for _, value := range o.keep {
		if !slices.ContainsFunc(items, func(item VerdictConsequence) bool { return isMeant(&item, value) }) {
			return nil, command.Usagef("nothing that was derived from the verdict is called %q; see --dry-run", value)
		}
	}
	keys := []string{}
	for i := range items {
		item := &items[i]
		if item.Fate == fateUndo && !slices.ContainsFunc(o.keep, func(value string) bool { return isMeant(item, value) }) {
			keys = append(keys, item.Key)
		}
	}
	return keys, nil
}

// markFalse marks a verdict as false. It undoes what was derived from it if the options or the user at a terminal say
// so. Otherwise it calls decide, and names what remains.
func markFalse(ctx context.Context, c *api.Client, f *command.Flags, text string, o *undoOptions, decide func() error) error {
	p := newPrinter(f)
	preview, err := ListConsequences.Call(ctx, c, HostInput{ID: f.Args[1]})
	if o.isDryRun || err != nil && o.isSet() {
		return command.Present(f, preview, err, func(preview VerdictConsequences) string {
			return p.headline(&preview.Host) + p.consequences(preview.Items)
		})
	}
	if err != nil { // the caller may lack the right to read
		if err := decide(); err != nil {
			return err
		}
		f.Notef("what was derived from the verdict could not be listed, and stays: %v\n", err)
		return nil
	}
	keys, err := o.selectKeys(preview.Items)
	if err != nil {
		return err
	}
	isWanted := o.isWanted
	if !isWanted && len(keys) > 0 && f.WillPrompt() {
		f.Notef("%s", p.consequences(preview.Items))
		if isWanted, err = f.Offer(false, "Undo %d of these with the verdict?", len(keys)); err != nil {
			return err
		}
	}
	if isWanted {
		return undoVerdict(ctx, c, f, UndoInput{ID: string(preview.Host.ID), Body: VerdictUndoRequest{Keys: keys, Text: text}})
	}
	err = decide()
	if err == nil || preview.Host.State == compromise.FalsePositive {
		// decide may have lifted the isolation.
		if after, err := ListConsequences.Call(ctx, c, HostInput{ID: string(preview.Host.ID)}); err == nil {
			f.Notef("%s", p.remains(&after))
		}
	}
	return err
}

func undoVerdict(ctx context.Context, c *api.Client, f *command.Flags, input UndoInput) error {
	p := newPrinter(f)
	result, err := UndoVerdict.Call(ctx, c, input)
	err = command.Present(f, result, err, func(result VerdictUndoResult) string {
		return p.decision(result.HostDecisionResult) + p.consequences(result.Items)
	})
	if err == nil && slices.ContainsFunc(result.Items, func(item VerdictConsequence) bool { return item.Fate == fateFailed }) {
		return errors.New("the verdict is false, but not all that was derived from it could be undone")
	}
	return err
}

func (p printer) consequences(items []VerdictConsequence) string {
	if len(items) == 0 {
		return p.Sprintf("This site knows of nothing that was derived from the verdict.\n")
	}
	var b strings.Builder
	b.WriteString(p.Sprintf("Derived from the verdict:\n"))
	for _, item := range items {
		parts := []string{p.text(consequenceKinds[item.Kind]) + " " + item.Value, item.Site.String(), item.Order, item.Detail}
		parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
		fmt.Fprintf(&b, "  [%s] %s\n", p.text(consequenceFates[item.Fate]), command.OneLine(strings.Join(parts, " · ")))
		if item.Why != (compromise.Text{}) {
			fmt.Fprintf(&b, "      %s\n", p.text(item.Why))
		}
	}
	return b.String()
}

// remains lists what is still in force after a false verdict, and says how to undo it.
func (p printer) remains(c *VerdictConsequences) string {
	if len(c.Items) == 0 {
		return ""
	}
	text := p.consequences(c.Items)
	if slices.ContainsFunc(c.Items, func(item VerdictConsequence) bool { return item.Fate == fateUndo }) {
		text += p.Sprintf("To undo them: fengsui compromised act false %s --undo\n", c.Host.ID)
	}
	return text
}

// noteUnfinishedUndos names the false verdicts for which this site has something to undo.
func noteUnfinishedUndos(ctx context.Context, c *api.Client, f *command.Flags) {
	list, _ := ListUnfinishedUndos.Call(ctx, c, struct{}{}) // this is only a note
	for _, u := range list.Hosts {
		f.Notef("%s is a false positive, but %d orders, indicators or cases rest on it: fengsui compromised act false %s --undo\n",
			newPrinter(f).text(u.Host.Label()), u.Items, u.Host.ID)
	}
}
