package assetsmod

import (
	"cmp"
	"context"
	"net/netip"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/hostmap"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/assets"
	"fengsui/node/feature/assets/assettext"
	"fengsui/node/module/command"
)

// Routes of host links and separations. A link says that an IP address and a name or hardware address belong to the
// same host. A separation is a user's decision that they do not, and overrides the link until it is removed.
const (
	RouteHostLinks   = api.Prefix + "/host-links"
	RouteSeparations = api.Prefix + "/separations"
)

// HostLinksInput is the input of [HostLinks].
type HostLinksInput struct {
	Host string    `query:"host" format:"host" required:"true" maxLength:"256" doc:"an address or a name"`
	At   time.Time `query:"at" doc:"the host that had the address at this time; now without it"`
}

// HostLinks explains why certain addresses and names are considered to belong to one host.
var HostLinks = api.Endpoint[HostLinksInput, assets.HostExplanation]{
	Method:  "GET",
	Path:    RouteHostLinks,
	ID:      "host-links",
	Need:    user.RightViewSite,
	Summary: "The addresses and names of a host of this site, with their sources",
}

// Separations lists the separations.
var Separations = api.Endpoint[api.NoInput, []*assets.Separation]{
	Method:  "GET",
	Path:    RouteSeparations,
	ID:      "separations",
	Need:    user.RightViewSite,
	Summary: "Names and hardware addresses that people have separated from addresses",
}

// Separate stores a separation.
var Separate = api.Endpoint[api.Body[assets.Separation], *assets.Separation]{
	Method:  "POST",
	Path:    RouteSeparations,
	ID:      "save-separation",
	Need:    user.RightTriage,
	Summary: "Separate a name or a hardware address from an address",
}

// RemoveSeparation deletes a separation, so that the links that it overrode apply again.
var RemoveSeparation = api.Endpoint[api.PathID, struct{}]{
	Method:  "DELETE",
	Path:    RouteSeparations + "/{id}",
	ID:      "remove-separation",
	Need:    user.RightTriage,
	Summary: "Take a separation back",
}

func linkRoutes(r *api.Router, svc *assets.Service) {
	handleInventory(r, svc, HostLinks,
		func(_ context.Context, service *assets.Service, in *HostLinksInput) (assets.HostExplanation, error) {
			subject, err := parseSubject(service.Hosts, in)
			if err != nil {
				return assets.HostExplanation{}, err
			}
			return service.Hosts.Explain(subject)
		})
	handleInventory(r, svc, Separations,
		func(_ context.Context, service *assets.Service, _ *api.NoInput) ([]*assets.Separation, error) {
			return service.Hosts.Separations()
		})
	handleInventory(r, svc, Separate,
		func(
			ctx context.Context, service *assets.Service, in *api.Body[assets.Separation],
		) (*assets.Separation, error) {
			return service.Hosts.Separate(ctx, in.Body)
		})
	handleInventory(r, svc, RemoveSeparation,
		func(ctx context.Context, service *assets.Service, in *api.PathID) (struct{}, error) {
			return struct{}{}, service.Hosts.RemoveSeparation(ctx, in.ID)
		})
}

// parseSubject identifies the requested host, either by the IP address that it had at in.At or by its name.
func parseSubject(hosts hostmap.Model, in *HostLinksInput) (hostmap.Subject, error) {
	if address, err := netip.ParseAddr(in.Host); err == nil {
		return hosts.SubjectAt(address, cmp.Or(in.At, time.Now())), nil
	}
	name := hostmap.FullName(in.Host)
	if name == "" {
		return hostmap.Subject{}, api.Problemf(api.CodeBadRequest, "", "%.64q is not the name of a host", in.Host)
	}
	// A name that a renamed host has given up still finds that host, unless another has taken it.
	subject := hosts.SubjectOf(hostmap.Reference{Name: name, At: cmp.Or(in.At, time.Now())})
	if len(hosts.Identify(subject).Links) == 0 {
		subject.Since = time.Time{}
	}
	return subject, nil
}

func assetLinksCommand() command.Command {
	// The numbers are the minimum and maximum count of positional arguments.
	return command.ForNode("asset links", "IP|NAME [--at TIME] [--json]", 1, 1,
		"show which addresses and names belong to one host, and why",
		`--at selects the host that had the address at an earlier time, such as 36h or 2026-03-12T08:00:00+08:00.

    fengsui asset links 10.106.8.77`, func(f *command.Flags) command.Action {
			at := f.Time("at", uservalue.PastTime, "an earlier time")
			return func(ctx context.Context, c *api.Client) error {
				explanation, err := HostLinks.Call(ctx, c, HostLinksInput{Host: f.Args[0], At: *at})
				return command.Present(f, explanation, err, assettext.For(f).HostLinks)
			}
		})
}

func assetSeparateCommand() command.Command {
	return command.ForNode("asset separate", "IP NAME|MAC [--json]", 2, 2,
		"separate a name or a hardware address from an address",
		`Use it when two machines are shown as one. It holds until "asset separations --remove" takes it back.

    fengsui asset separate 10.106.8.77 pc-0312`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				address, err := parseAddress(f.Args[0])
				if err != nil {
					return err
				}
				separation := assets.Separation{Address: address, MAC: hostmap.HardwareAddress(f.Args[1])}
				if separation.MAC == "" { // the argument is not a hardware address
					separation.Name = f.Args[1]
				}
				saved, err := Separate.Call(ctx, c, api.BodyOf(separation))
				return command.Present(f, saved, err, func(s *assets.Separation) string {
					return assettext.For(f).Separations([]*assets.Separation{s})
				})
			}
		})
}

func assetSeparationsCommand() command.Command {
	return command.ForNode("asset separations", "[--remove ID] [--json]", 0, 0,
		"list the separations, or take one back",
		`When a separation is taken back, the links that it has hidden count again.

    fengsui asset separations`, func(f *command.Flags) command.Action {
			id := f.String("remove", "", "a separation")
			return func(ctx context.Context, c *api.Client) error {
				if *id != "" {
					return RemoveSeparation.Do(ctx, c, api.PathID{ID: *id})
				}
				all, err := Separations.Call(ctx, c, api.NoInput{})
				return command.Present(f, all, err, assettext.For(f).Separations)
			}
		})
}
