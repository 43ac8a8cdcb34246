package policymod

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"fengsui/analyze/document/table"
	"fengsui/analyze/override"
	"fengsui/analyze/vuln/catalog"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rollouttext"
	"fengsui/node/site/policy/rulefile"
)

// compressAboveBytes is the size above which a policy's content is compressed before it is sent. It is not a size
// limit; the node enforces that itself.
const compressAboveBytes = 32 << 20

func policyIssueCommand() command.Command {
	return command.Command{
		Name: "policy issue",
		Args: "KIND NAME FILE… [--site SITE… | --all-sites] [--no-end] [--canary SITE…] [--share PERCENT…] " +
			"[--column HEADING=FIELD…] [--empty] [--shrink] [--widen] [--skip-refused] [--force] [--yes] [--json]",
		Summary: "issue a policy, such as a rule set, indicator list or block list, to the sites below",
		Help: `KIND is ruleset (Suricata rules), sigma (Sigma rules over logs and flows; files, or a folder with all its *.yml), scenario (behaviour over time),
business (descriptions of systems), model (of generated names), traits (of files), packs (mapping packs for logs), indicators (one per line, such as
"ip 203.0.113.7") or blocklist (addresses and prefixes, one per line; enforced by nodes that are allowed to). FILE "-" is standard input; files may
also come in a folder, a .tar.gz or a .zip; several files become one policy. A classification.config among rules is read. --skip-refused leaves out
the rules that the engine refuses. KIND overrides is local changes to rules: see "override add". Issuing the same NAME again replaces it everywhere by
a newer version. --site 440100 means that site and everything below it; without it a new policy is for everything below this site.
KIND catalog is vulnerability data: KEV, EPSS, NVD or CNNVD, which are condensed before they are signed, or the package of a warning.
A blocklist, a calendar or websites may also be a table (CSV, XLSX) or a loosely typed list, which is converted before it is signed. --column says
what a heading means, such as --column 攻击方=address; an empty FIELD leaves the column out.
An empty policy is refused, because it would remove everything that NAME held. If you mean that, give --empty and no FILE.
On a terminal a blocklist is confirmed first. You must confirm before a policy loses half of its entries or more, or any of its sites; in a script, give --shrink. Content that this node would
refuse, or rules over the cost limit, are not signed without --force.
Each site verifies, commits and applies it, and reports the result: ` + "`fengsui policy status`" + `.
` + termsHelp + `
    fengsui policy issue blocklist campaign-42 bad-addresses.txt --site 440100` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			r, err := parsePolicyRequest(f, args)
			if err != nil {
				return err
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			if err := confirmBlocks(ctx, f, c, r); err != nil {
				return err
			}
			if err := offerWaves(ctx, f, c, &r); err != nil {
				return err
			}
			var issued api.Policy
			confirmations := map[api.Code]*bool{api.CodeShrinks: &r.Shrink, api.CodeWidens: &r.Widen}
			err = issueWithPrompts(ctx, f, c, confirmations, func() (_ api.Policy, err error) {
				issued, err = c.IssuePolicy(ctx, r)
				return issued, err
			})
			if err == nil {
				noteInherited(f.Env, r, issued)
				f.Env.WarnOfDelivery(ctx, c, issued.Targets)
			}
			return err
		},
	}
}

// readFiles reads the files named after KIND and NAME into a request.
func readFiles(e command.Env, r *api.PolicyRequest, names []string) error {
	if kinds := policy.Kinds(); !slices.Contains(kinds, r.Kind) {
		return command.Usagef("unknown kind %q; kinds are %s", r.Kind, strings.Join(kinds, ", "))
	}
	inputs, err := readInputs(e, r.Kind, names)
	if err != nil || len(names) == 0 {
		return err
	}
	// Block lists, calendars and website lists may be given as tables, which the node must convert, so their files are
	// sent separately. The files of every other kind are joined into one body here.
	if !slices.Contains([]string{policy.KindBlocklist, policy.KindCalendar, policy.KindWebsites}, r.Kind) {
		r.Body, err = joinBody(e, r.Kind, names, inputs)
		return err
	}
	files, err := rulefile.Files(r.Kind, inputs) // the node converts them, as it does for the console
	for _, file := range files {
		// Each file may use an equal share of compressAboveBytes. Compress a larger file, unless it is an office
		// document, which is already compressed.
		if len(file.Content) > compressAboveBytes/len(files) && !rulefile.IsOOXMLOrODF(file.Content) {
			file.Content = Gzip(file.Content)
		}
		// The API accepts file names of at most 255 characters.
		r.Files = append(r.Files, api.PolicyFile{Name: fmt.Sprintf("%.255s", file.Name), Content: file.Content})
	}
	if len(r.Files) == 1 { // the node keeps a body as it is, if that is canonical
		r.Body = r.Files[0].Content
		r.Files = nil
	}
	return err
}

// joinBody joins files into the body of one policy.
func joinBody(e command.Env, kind string, names []string, inputs []rulefile.Input) ([]byte, error) {
	// A vulnerability catalog is first reduced to the data that nodes use. That is possible only if all its inputs are
	// plain files, not folders, archives or standard input. Otherwise the inputs are joined like those of any other
	// kind.
	isFolderOrArchive := func(in rulefile.Input) bool { return in.Content == nil || rulefile.IsArchive(in.Content) }
	if kind == policy.KindCatalog && !slices.ContainsFunc(inputs, isFolderOrArchive) && !slices.Contains(names, "-") {
		return compactCatalogBody(e, names) // compactCatalogBody reports the entries that could not be read
	}
	body, err := rulefile.Join(kind, inputs)
	if kind == policy.KindRuleset {
		if unknown := override.UnknownClassesInText(string(body)); len(unknown) > 0 {
			e.Notef("warning: these files do not define the classtype %.300s: priority 3 is used, unless another policy does; give a classification.config with the rules\n",
				strings.Join(unknown, ", "))
		}
	}
	// except for Sigma rules, a large body is sent with gzip
	if len(body) > compressAboveBytes && kind != policy.KindSigma {
		body = Gzip(body)
	}
	return body, err
}

// readInputs reads files, folders and standard input.
func readInputs(e command.Env, kind string, names []string) ([]rulefile.Input, error) {
	inputs := make([]rulefile.Input, len(names))
	for i, name := range names {
		var err error
		if name == "-" {
			inputs[i].Name = "standard-input"
			inputs[i].Content, err = command.ReadInput(e, name, rulefile.BytesMax)
		} else {
			inputs[i], err = rulefile.ReadPath(kind, name)
		}
		if err != nil {
			return nil, err
		}
	}
	return inputs, nil
}

// noteInherited says what a new version has taken over from the previous one.
func noteInherited(e command.Env, r api.PolicyRequest, issued api.Policy) {
	sites := slices.Concat(issued.Targets, issued.Terms.Tiers, issued.Terms.Labels)
	if len(sites) > 0 && len(r.Targets)+len(r.Terms.Tiers)+len(r.Terms.Labels) == 0 {
		e.Notef("as before, only for %s\n", strings.Join(sites, ", "))
	}
	if r.Terms.Until.IsZero() && !issued.Terms.Until.IsZero() {
		e.Notef("as before, until %s\n", command.FormatTime(issued.Terms.Until))
	}
}

// issueWithPrompts issues a policy. confirmations has the request's flag for each refusal that a user at a terminal may
// override. A script must pass that flag, because --yes does not imply it.
func issueWithPrompts(
	ctx context.Context, f *command.Flags, c *api.Client, confirmations map[api.Code]*bool, issue func() (api.Policy, error),
) error {
	e := f.Env
	p, err := issue()
	var refusal *api.Problem
	if in, ok := e.Stdin.(*os.File); ok && terminal.IsTerminal(in) {
		f.Env.Terminal = true // prompt even if the output goes to a pipe
	}
	for f.WillPrompt() && errors.As(err, &refusal) {
		isConfirmed := confirmations[refusal.Code]
		if isConfirmed == nil || *isConfirmed {
			break
		}
		if err := f.Confirm("%s", e.Message(refusal.Message)); err != nil {
			return err
		}
		*isConfirmed = true
		p, err = issue()
	}
	if err != nil {
		return err
	}
	f.Env.Terminal = e.Terminal
	PrintSkipped(e, p.Skipped)
	e.Notef("%s", formatRefused(f, p.ImportReport))
	e.Notef("%s", rollouttext.FormatSkipped(e, p.Issuer, p.SkippedBlocks))
	if *f.JSON {
		return errors.Join(command.PrintJSON(e.Stdout, p), OfferRetraction(ctx, f, c, p))
	}
	e.Printf("%s %s version %d issued by %s\n", p.Kind, p.Name, p.Version, p.Issuer)
	printConversionSummary(e, p.ImportReport, p.Table)
	return OfferRetraction(ctx, f, c, p)
}

// printConversionSummary prints how a table or a free-form list was converted to policy entries. report is nil if
// nothing was converted.
func printConversionSummary(e command.Env, report *api.PolicyImportReport, tableSummary *table.Summary) {
	if report == nil {
		return
	}
	e.Notef("rows read: %d; entries: %d; skipped: %d\n", report.Rows, report.Entries, report.Skipped)
	notes := report.Notes
	if tableSummary != nil {
		notes = slices.Concat(tableSummary.Notes(), notes)
	}
	for _, note := range notes {
		fmt.Fprintln(e.Stderr, " ", terminal.Clean(e.Message(note)))
	}
	if report.MoreNotes > 0 {
		e.Notef("  and %d more\n", report.MoreNotes)
	}
}

func policyRollbackCommand() command.Command {
	return command.Command{
		Name:    "policy rollback",
		Args:    "KIND NAME [--to VERSION] [--shrink] [--yes] [--json]",
		Summary: "roll a policy back to its previous content",
		Help: `Issues the content and the targets of an earlier version as the next one: versions never go backwards. Without --to it is the last version
that differs from the newest, so a second rollback undoes the first. Eight versions are kept, and those in force.
Only the issuer can do this. A roll-out in progress reverts at once to the version that the other sites still have.

    fengsui policy rollback ruleset base` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			// Without --to, the node chooses the last version that differs from the newest.
			to := f.Uint64("to", 0, "version whose content is wanted")
			shrink := f.Bool("shrink", false, "losing half of the entries or more is meant")
			c, err := f.ParseAndDial(args, 2, 2, "a kind and a name")
			if err != nil {
				return err
			}
			prompt := f.Sprintf("Policy %s %s will go back to its previous content and targets, at every site.",
				f.Args[0], f.Args[1])
			if *to != 0 {
				prompt = f.Sprintf(
					"Policy %s %s will go back to the content and targets of version %d, at every site.", f.Args[0],
					f.Args[1], *to)
			}
			if err := f.Confirm("%s", prompt); err != nil {
				return err
			}
			return issueWithPrompts(ctx, f, c, map[api.Code]*bool{api.CodeShrinks: shrink}, func() (api.Policy, error) {
				return RollbackPolicy.Call(ctx, c, RollbackPolicyInput{
					Kind: f.Args[0],
					Name: f.Args[1],
					Body: api.RollbackRequest{To: *to, Shrink: *shrink},
				})
			})
		},
	}
}

func policyDiffCommand() command.Command {
	return command.Command{
		Name:    "policy diff",
		Args:    "KIND NAME [--from VERSION] [--to VERSION] [--issuer SITE] [--json]",
		Summary: "show what changed between two versions of a policy",
		Help: `Shows removed and added lines, ignoring order and comments; the first 500 changes. Without versions it shows the last change.

    fengsui policy diff ruleset base` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			from := f.Uint64("from", 0, "the older version")
			to := f.Uint64("to", 0, "the newer version")
			issuer := f.String("issuer", "", "site that issued it")
			c, err := f.ParseAndDial(args, 2, 2, "a kind and a name")
			if err != nil {
				return err
			}
			d, err := PolicyChanges.Call(ctx, c, PolicyChangesInput{
				Kind:   f.Args[0],
				Name:   f.Args[1],
				Issuer: *issuer,
				From:   *from,
				To:     *to,
			})
			if err != nil {
				return err
			}
			if *f.JSON {
				// Declare that the output is a list, whose rows are in the JSON member "changes".
				f.Rows("changes")
				return command.PrintJSON(e.Stdout, d)
			}
			e.Notef("version %d to %d: %d added, %d changed, %d removed\n", d.From, d.To, d.Added, d.Changed, d.Removed)
			printChanges(e, d.Changes)
			return nil
		},
	}
}

func policyListCommand() command.Command {
	return command.Command{
		Name: "policy list", Args: "[--json]", Summary: "list this site's policies, own and received",
		Help: `The newest version of each, with how many nodes of the subtree are in which state.

    fengsui policy list` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			all, err := c.Policies(ctx)
			if err != nil {
				return err
			}
			// A trailing ">" aligns a column to the right. rollouttext.Terms describes the policy's targets, and
			// returns "" if it simply applies to all sites below.
			return command.PrintAll(f, all,
				[]string{"kind", "name", "version>", "issuer", "created", "targets", "states"},
				func(p api.Policy) []any {
					return []any{
						p.Kind,
						p.Name,
						p.Version,
						p.Issuer,
						command.FormatTime(p.Created),
						cmp.Or(rollouttext.Terms(e.Printer(), p), e.T("all below")),
						stateText(e, p),
					}
				})
		},
	}
}

// stateText formats the number of sites in each state, in a fixed order.
//
// "waiting" means that the version waits for its roll-out wave, its start time or another policy. "held" means that a
// user has pinned the site to another version. "ended" means that the policy was withdrawn, has expired, or is
// overridden by a nearer site. A node is "ahead" if it has reported a newer version of the policy than this site has.
func stateText(e command.Env, p api.Policy) string {
	var out []string
	for _, s := range []string{"applied", "refused", api.PolicyDeclined, "issued", "received", "waiting", "held", "ended", "unknown"} {
		if n := p.Sites[s]; n > 0 {
			out = append(out, e.Sprintf("%d %s", n, command.Word(s)))
		}
	}
	if n := p.States["ahead"]; n > 0 {
		out = append(out, e.Sprintf("nodes ahead: %d", n))
	}
	return strings.Join(out, e.T(", "))
}

// policyArgs parses KIND, NAME and the --issuer flag.
func policyArgs(e command.Env, args []string) (*command.Flags, *string, error) {
	f := command.NewFlags(e).ForNode()
	issuer := f.String("issuer", "", "site that issued it, where several have one of that name")
	return f, issuer, f.ParseArgs(args, 2, 2, "a kind and a name; `fengsui policy list` shows them")
}

func policyShowCommand() command.Command {
	return command.Command{
		Name: "policy show", Args: "KIND NAME [--issuer SITE] [--json]", Summary: "print a policy's text",
		Help: `The newest version, as it was issued.

    fengsui policy show blocklist campaign-42` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f, issuer, err := policyArgs(e, args)
			if err != nil {
				return err
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			p, err := c.Policy(ctx, *issuer, f.Args[0], f.Args[1])
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, p)
			}
			e.Notef("%s %s version %d issued by %s at %s, digest %s\n", p.Kind, p.Name, p.Version, p.Issuer,
				command.FormatTime(p.Created), p.Digest)
			_, err = e.Stdout.Write(p.Body)
			return err
		},
	}
}

// Gzip returns plain compressed with gzip.
func Gzip(plain []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write(plain) // writing to a bytes.Buffer never fails
	_ = w.Close()
	return b.Bytes()
}

// ReadCatalogs reads and joins files of vulnerability data.
func ReadCatalogs(ctx context.Context, e command.Env, names []string) (*catalog.Catalog, error) {
	merged := catalog.New()
	for _, name := range names {
		if err := command.WithInput(ctx, e, name, func(r io.Reader) error {
			// losses describes the entries that could not be read.
			losses, err := merged.Read(r)
			if len(losses) > 0 {
				e.Notef("%s:\n%s", name, command.LossLines(losses))
			}
			return err
		}); err != nil {
			return nil, err
		}
	}
	return merged, nil
}

// compactCatalogBody builds the body of a vulnerability catalog policy from files, keeping only the data that nodes
// use.
func compactCatalogBody(e command.Env, names []string) ([]byte, error) {
	merged, err := ReadCatalogs(context.Background(), e, names)
	switch {
	case err != nil:
		return nil, err
	// The files may hold a package instead of a general catalog. A package accompanies one security warning. It lists
	// vulnerabilities, with the rules and indicators that detect attacks on them.
	case len(merged.Packages) > 0 && len(names) > 1:
		return nil, command.Usagef("a warning's package must be issued as a separate document")
	case len(merged.Packages) > 0:
		return json.MarshalIndent(merged.Packages[0], "", "  ")
	}
	var b bytes.Buffer
	err = merged.Write(&b)
	return Gzip(b.Bytes()), err
}
