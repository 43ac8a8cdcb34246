package cloudmod

import (
	"cmp"
	"context"
	"slices"

	"fengsui/node/api"
	"fengsui/node/feature/assets/assettext"
	"fengsui/node/feature/cloud"
	"fengsui/node/module/command"
	"fengsui/node/soc/triage"
)

// cloudSetCommand returns the command "cloud set". Here and below, the two numbers passed to ForNode are the minimum
// and maximum number of arguments.
func cloudSetCommand() command.Command {
	return command.ForNode("cloud set", "FILE", 1, 1, "add or change a cloud tenant",
		`FILE is JSON, or - for standard input, which keeps the secret off the command line. The provider is alibaba, huawei or tencent; without one, only the
VPCs are known. The unit's users can see this tenant.
{"id": "school", "name": "教育局", "platform": "市政务云", "unit": "教育局", "provider": "huawei", "region": "cn-south-1", "project": "0a1b…",
 "key_id": "…", "secret": "…", "vpcs": [{"id": "vpc-portal", "vni": 7007}]}

    fengsui cloud set school.json`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				var t cloud.Tenant
				if err := command.ReadDocument(f, &t); err != nil {
					return err
				}
				all, err := Tenants.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				// An update must name the version that it replaces. If the file gives none for an existing tenant, use
				// the current version.
				if i := slices.IndexFunc(all, func(c cloud.TenantStatus) bool { return c.Tenant.ID == t.ID }); i >= 0 {
					t.Version = cmp.Or(t.Version, all[i].Tenant.Version)
				}
				return SaveTenant.Do(ctx, c, api.BodyOf(t))
			}
		})
}

func cloudListCommand() command.Command {
	return command.ForNode("cloud list", "[--json]", 0, 0,
		"list cloud tenants and the result of their last synchronisation",
		`Each tenant's cloud is read every five minutes, and when the tenant is changed.

    fengsui cloud list`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				all, err := Tenants.Call(ctx, c, api.NoInput{})
				return command.Present(f, all, err, func(all []cloud.TenantStatus) string {
					return tenantsText(assettext.For(f), all)
				})
			}
		})
}

func cloudRemoveCommand() command.Command {
	return command.ForNode("cloud remove", "ID [--yes]", 1, 1, "remove a cloud tenant and its key",
		`Its logs and alerts stay.

    fengsui cloud remove school`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm(
					"Cloud tenant %s and its key will be removed, and its cloud will not be read any more.",
					f.Args[0]); err != nil {
					return err
				}
				return RemoveTenant.Do(ctx, c, api.PathID{ID: f.Args[0]})
			}
		})
}

func cloudPostureCommand() command.Command {
	return command.ForNode("cloud posture",
		"[KEY] [--view boundary|in-vpc|inter-vpc|management] [--site SITE] [--json]", 0, 1,
		"summarise the last 24 hours by view, platform, tenant and VPC",
		`KEY is a platform, a tenant or a VPC, as shown in the first column.

    fengsui cloud posture 440106/school --view boundary`, func(f *command.Flags) command.Action {
			// A view is one of the four kinds of traffic that the usage text lists.
			view := f.String("view", "", "one of the four")
			site := f.String("site", "", "a site below")
			return func(ctx context.Context, c *api.Client) error {
				p, err := CloudPosture.Call(ctx, c, cloud.Filter{
					Scope: triage.Scope(*site),
					// This is the optional argument KEY, or "" if it is absent.
					Within: cmp.Or(f.Args...),
					View:   *view,
				})
				return command.Present(f, p, err, func(p cloud.Posture) string {
					return postureText(assettext.For(f), p)
				})
			}
		})
}

// tenantsText formats a list of cloud tenants. text translates the output into the user's language, including values of
// the type command.Word. A heading that ends in "…" marks the column that may be shortened to fit.
//
// A tenant's Platform is the name of its cloud, and its Provider is the vendor whose API is read.
func tenantsText(text assettext.Text, list []cloud.TenantStatus) string {
	return assettext.Table(text, list, []string{
		"id", "name", "platform", "provider", "read", "logs", "findings", "trouble…",
	}, func(c cloud.TenantStatus) []any {
		// Reading is the status of the last synchronisation with the tenant's cloud.
		tenant, lastSync := c.Tenant, c.Reading
		return []any{
			tenant.ID,
			tenant.Name,
			tenant.Platform,
			command.Word(tenant.Provider),
			assettext.FormatTime(lastSync.At),
			lastSync.AuditEvents,
			lastSync.Findings,
			text.Message(cmp.Or(lastSync.Errors["assets"], lastSync.Errors["logs"], lastSync.Errors["findings"])),
		}
	})
}

// postureText formats the statistics of clouds: one table each for views (kinds of traffic), platforms, tenants and
// VPCs. A last table lists the probes, the nodes that have seen traffic of the clouds.
func postureText(text assettext.Text, p cloud.Posture) string {
	if len(p.Tenants) == 0 {
		return text.T("no tenant is known here; enter one with: fengsui cloud set\n")
	}
	statsTable := func(heading string, rows []*cloud.Stats) string {
		return assettext.Table(text, rows, []string{
			heading, "machines", "public", "flows", "bytes", "critical", "high", "medium", "low",
		}, func(row *cloud.Stats) []any {
			key := row.Key
			if heading == "view" {
				key = text.T(key)
			}
			if row.SyncFailed {
				key += text.T(" (unread)")
			}
			// Instances counts the machines, and Public those with a public address.
			return []any{
				key, row.Instances, row.Public, row.Flows,
				row.Bytes, row.Alerts[0], row.Alerts[1], row.Alerts[2], row.Alerts[3],
			}
		}) + "\n"
	}
	// ZoneError explains why traffic cannot be attributed to the right VPCs.
	problems := text.Message(p.ZoneError)
	if p.Incomplete {
		problems += text.T(" not everything is counted")
	}
	return statsTable("view", p.Views) + statsTable("platform", p.Platforms) + statsTable("tenant", p.Tenants) +
		statsTable("vpc", p.VPCs) + text.T("Probes\n") +
		assettext.Table(text, p.Sensors, []string{"node", "last", "flows", "bytes"}, func(p *cloud.Probe) []any {
			return []any{p.Node, assettext.FormatTime(p.Last), p.Flows, p.Bytes}
		}) +
		text.Fields("trouble", problems)
}
