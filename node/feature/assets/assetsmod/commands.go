package assetsmod

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/asset"
	"fengsui/analyze/document/uservalue"
	"fengsui/internal/chinatime"
	"fengsui/node/api"
	"fengsui/node/feature/assets"
	"fengsui/node/feature/assets/assettext"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/infra/beijing"
	"fengsui/node/module/command"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/triage"
)

func assetListCommand() command.Command {
	// The two numbers given to ForNode are the minimum and maximum number of arguments; -1 means no limit.
	return command.ForNode("asset list",
		"[WORD…] [--only WHICH] [--zone ZONE] [--site SITE] [--limit N] [--offset N] [--json]", 0, -1,
		"list registered and discovered assets",
		`Searches entries, addresses, names, ports and software. --only takes exposed, targeted (vulnerable and attacked), unclaimed, shadow, unseen,
important, cii, overdue or unapproved.

    fengsui asset list 3389/tcp --only shadow`, func(f *command.Flags) command.Action {
			// Some values of --only need explaining:
			//   - "unclaimed" assets belong to no unit (organisation) or are not registered.
			//   - "shadow" assets offer services but are not registered; "unseen" ones are registered but not found.
			//   - "cii" is critical information infrastructure.
			//   - "overdue" assets have an entry that has not been changed or reviewed for a month.
			//   - "unapproved" assets have no valid record in the site's list of machines admitted to its network.
			only := f.String("only", "", "which assets")
			zone := f.String("zone", "", "of the network")
			site := f.String("site", "", "a site below")
			limit := f.Int("limit", 100, "how many")
			offset := f.Int("offset", 0, "how many to pass over")
			return func(ctx context.Context, c *api.Client) error {
				// In the JSON output, the list is the member "rows".
				f.Rows("rows")
				found, err := Inventory.Call(ctx, c, assets.Filter{
					Scope:  triage.Scope(*site),
					Text:   strings.Join(f.Args, " "),
					Only:   *only,
					Zone:   *zone,
					Limit:  *limit,
					Offset: *offset,
				})
				return command.Present(f, found, err, assettext.For(f).List)
			}
		})
}

func assetShowCommand() command.Command {
	return command.ForNode("asset show", "IP [--site SITE] [--json]", 1, 1,
		"show what is known about an internal or external address", `Times are Beijing time.

    fengsui asset show 10.106.8.11`, func(f *command.Flags) command.Action {
			site := f.String("site", "", "a site below")
			return func(ctx context.Context, c *api.Client) error {
				profile, err := AddressProfile.Call(ctx, c, AddressProfileInput{
					IP:    f.Args[0],
					Scope: triage.Scope(*site),
				})
				if err != nil {
					return err
				}
				page := assettext.Address{Profile: profile}
				// The profile supplies queries instead of events. The client runs them, so that the user's rights,
				// masking and audit apply.
				searches := profile.Searches
				// query searches the last 24 hours of a store. If top names a field, the result holds the most frequent
				// values of that field instead of events. A failure only marks the page as incomplete.
				query := func(store, expr, top string) api.QueryResult {
					found, err := c.Query(ctx, api.QueryRequest{
						Expr:  expr,
						Store: store,
						Top:   top,
						Scope: searches.Scope,
						Since: time.Now().Add(-24 * time.Hour),
						Limit: 20,
					})
					if err != nil {
						page.IncompleteReason = err.Error()
					} else if !found.Complete {
						page.IncompleteReason = "not every event store has answered"
					}
					return found
				}
				page.Logins = slices.Concat(query("logs", searches.Logins, "").Events,
					query("events", searches.Logins, "").Events)
				page.Peers = query("events", searches.OutgoingFlows, "destination.ip").Top
				return command.Present(f, page, nil, assettext.For(f).Address)
			}
		})
}

func assetClaimCommand() command.Command {
	return command.ForNode("asset claim",
		"IP --type TEXT --system TEXT --place TEXT --owner NAME [--name TEXT] [--unit UNIT] [--importance GRADE] [--json]",
		1, 1,
		"register a discovered machine in the directory",
		`Without --name it keeps its discovered name, or its address. Without --unit it belongs to the unit whose network it is in.

    fengsui asset claim 10.106.8.77 --name 考勤机 --type 服务器 --system 考勤 --place 三楼机房 --owner 何俊杰`,
		func(f *command.Flags) command.Action {
			var a directory.Asset
			for name, to := range map[string]*string{
				"name":       &a.Name,
				"type":       &a.Type,
				"system":     &a.System,
				"place":      &a.Place,
				"owner":      &a.Owner,
				"unit":       &a.Unit,
				"importance": &a.Importance,
			} {
				f.StringVar(to, name, "", "of the asset")
			}
			return func(ctx context.Context, c *api.Client) error {
				a.IP = f.Args[0]
				saved, err := Claim.Call(ctx, c, api.BodyOf(a))
				return command.Present(f, saved, err, func(a *directory.Asset) string {
					return f.Sprintf("%s is registered as %s\n", a.IP, a.Name)
				})
			}
		})
}

func assetForgetCommand() command.Command {
	return command.ForNode("asset forget", "IP [--yes]", 1, 1, "remove a discovered machine until it is found again",
		`Its entry in the directory stays.

    fengsui asset forget 10.106.8.77`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm(
					"The discovered services and the history of %s will be removed. Its entry in the directory stays.",
					f.Args[0]); err != nil {
					return err
				}
				return ForgetMachine.Do(ctx, c, ForgetMachineInput{IP: f.Args[0]})
			}
		})
}

func assetAuthoriseCommand() command.Command {
	return command.ForNode("asset authorise",
		"TARGET… --reference TEXT --by NAME [--until DAY] [--purpose LIST] [--exclude TARGET]… [--hours 22:00-06:00] [--rate N] [--json]",
		1, -1,
		"file an owner's authorisation to probe networks or hosts",
		`A target is a network, an address, a host name or *.domain. --reference names the written authorisation, and --by its signer. It lasts 30 days unless
--until gives its last day. --purpose takes a comma-separated list of "inventory", "weaknesses" (vulnerabilities) and "data". Hours are Beijing time; the
rate is probes per second.

    fengsui asset authorise 10.106.0.0/16 --exclude 10.106.30.0/24 --reference 天政数函12号 --by 何俊杰 --hours 22:00-06:00`,
		func(f *command.Flags) command.Action {
			var p scanpermit.Permit
			f.StringVar(&p.Reference, "reference", "", "the written authorisation")
			f.StringVar(&p.GrantedBy, "by", "", "who has signed it")
			f.StringVar(&p.Hours, "hours", "", "of the day")
			f.SetKind(uservalue.ClockRange, "hours")
			f.IntVar(&p.Rate, "rate", 0, "probes a second")
			f.Var((*command.List)(&p.Exclude), "exclude", "what is never probed")
			f.SetKind(uservalue.Hosts, "exclude")
			until := f.Time("until", uservalue.Expiry, "its last day")
			purposes := f.String("purpose", scanpermit.Inventory, "purposes")
			return func(ctx context.Context, c *api.Client) error {
				// The authorisation lasts until the end of its last day, which defaults to 30 days from now.
				year, month, day := time.Now().In(chinatime.Zone()).Date()
				p.Until = cmp.Or(*until, time.Date(year, month, day+31, 0, 0, 0, 0, chinatime.Zone()))
				if beijing.Format(p.Until, time.TimeOnly) == "00:00:00" { // lists show the last day, not the one after it
					p.Until = p.Until.Add(-time.Second)
				}
				p.Targets = f.Args
				p.Purposes = strings.Split(*purposes, ",")
				saved, err := Authorise.Call(ctx, c, api.BodyOf(p))
				return command.Present(f, saved, err, func(p *scanpermit.Permit) string {
					return assettext.For(f).Authorisations([]*scanpermit.Permit{p})
				})
			}
		})
}

func assetAuthorisationsCommand() command.Command {
	return command.ForNode("asset authorisations", "[--withdraw ID] [--yes] [--json]", 0, 0,
		"list the authorisations on file, or withdraw one",
		`When an authorisation is withdrawn, its probes stop at once.

    fengsui asset authorisations`, func(f *command.Flags) command.Action {
			id := f.String("withdraw", "", "an authorisation")
			return func(ctx context.Context, c *api.Client) error {
				if *id != "" {
					if err := f.Confirm(
						"Authorisation %s will be withdrawn, and the scans that depend on it will stop at once.",
						*id); err != nil {
						return err
					}
					return WithdrawAuthorisation.Do(ctx, c, api.PathID{ID: *id})
				}
				all, err := Authorisations.Call(ctx, c, api.NoInput{})
				return command.Present(f, all, err, assettext.For(f).Authorisations)
			}
		})
}

func assetScanCommand() command.Command {
	return command.ForNode("asset scan", "NETWORK… [--ports LIST] [--every HOURS] [--nmap] [--wait] [--json]", 1, -1,
		"scan authorised networks for machines and services",
		`A scan needs an authorisation on file, and keeps to its hours, rate and exclusions. --every repeats it. Scanning the same networks and ports again is
another round of the same scan.

    fengsui asset scan 10.106.8.0/24 --ports common,8000-8100 --every 168`, func(f *command.Flags) command.Action {
			ports := f.String("ports", string(asset.CommonPorts), "TCP ports")
			every := f.Int("every", 0, "hours between rounds")
			f.SetKind(uservalue.Hours, "every")
			nmap := f.Bool("nmap", false, "through nmap")
			wait := f.Bool("wait", false, "until the round has ended")
			return func(ctx context.Context, c *api.Client) error {
				scan, err := SaveScan.Call(ctx, c, api.BodyOf(assets.Scan{
					Targets:       f.Args,
					Ports:         asset.Ports(*ports),
					IntervalHours: *every,
					Nmap:          *nmap,
				}))
				if err != nil {
					return err
				}
				p, err := followScan(ctx, f.Env, c, scan.ID, *wait)
				if err == nil && p.Round.State == assets.Failed {
					err = fmt.Errorf("the scan has failed: %s", p.Round.Reason)
				}
				return command.Present(f, p, err, func(p assets.Progress) string {
					return assettext.For(f).Scans([]assets.Progress{p})
				})
			}
		})
}

// followScan returns the progress of a scan. If wait is set, it displays the progress until the current round (one run
// of the scan) has ended.
func followScan(ctx context.Context, e command.Env, c *api.Client, id string, wait bool) (assets.Progress, error) {
	progress := e.Progress()
	defer progress.Done()
	for {
		all, err := Scans.Call(ctx, c, api.NoInput{})
		i := slices.IndexFunc(all, func(p assets.Progress) bool { return p.Scan.ID == id })
		if i < 0 {
			return assets.Progress{}, cmp.Or(err, fmt.Errorf("somebody has removed the scan %s", id))
		}
		if !wait || !all[i].Round.Ended.IsZero() {
			return all[i], nil
		}
		// If an unfinished round is waiting, Reason says why.
		if r := all[i].Round; r.Reason != "" {
			progress.Show("%s …", e.Message(r.Reason))
		} else {
			progress.Count("addresses scanned", int64(r.Processed), int64(r.Total))
		}
		select {
		// After cancellation, the next Scans.Call fails, which ends the loop.
		case <-ctx.Done():
		case <-time.After(time.Second / 4):
		}
	}
}

func assetScansCommand() command.Command {
	return command.ForNode("asset scans", "[--remove ID] [--json]", 0, 0, "show the progress of scans, or end one",
		`Removing a scan keeps its results.

    fengsui asset scans`, func(f *command.Flags) command.Action {
			id := f.String("remove", "", "a scan")
			return func(ctx context.Context, c *api.Client) error {
				if *id != "" {
					return RemoveScan.Do(ctx, c, api.PathID{ID: *id})
				}
				all, err := Scans.Call(ctx, c, api.NoInput{})
				return command.Present(f, all, err, assettext.For(f).Scans)
			}
		})
}
