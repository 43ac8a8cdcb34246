package regionmapmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/soc/regionmap"
)

func commands() []command.Command {
	// 105 is the position of these commands in the help text.
	return command.WithOrder(105, mapLoadCommand(), mapShowCommand(), mapRemoveCommand())
}

func mapLoadCommand() command.Command {
	// The two numbers that ForNode takes are the minimum and maximum count of positional arguments.
	return command.ForNode("map load", "FILE [--review NUMBER]", 1, 1, "load the map of the site's subdivisions",
		`FILE is GeoJSON in degrees, with a name and an adcode for each subdivision. It replaces the map loaded before.
The console shows the review number in the map's corner. It is required, unless the file has it as "review".

    fengsui map load guangzhou.geojson --review '粤S(2026)001号'`, func(f *command.Flags) command.Action {
			review := f.String("review", "", "the map's official review number")
			return func(ctx context.Context, c *api.Client) error {
				content, err := command.ReadInput(f.Env, f.Args[0], regionmap.MaxFileBytes)
				if err != nil {
					return err
				}
				loaded, err := LoadMap.Call(ctx, c, api.BodyOf(MapFile{Content: content, Review: *review}))
				return command.Present(f, loaded, err, func(m regionmap.Map) string { return describeMap(f, m) })
			}
		})
}

func mapShowCommand() command.Command {
	return command.ForNode("map show", "", 0, 0, "show the loaded map's review number and areas",
		`A site below is marked in the area that has its code.

    fengsui map show`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				stored, err := GetMap.Call(ctx, c, api.NoInput{})
				return command.Present(f, stored, err, func(m regionmap.Map) string { return describeMap(f, m) })
			}
		})
}

func describeMap(f *command.Flags, m regionmap.Map) string {
	if len(m.Areas) == 0 {
		return f.T("no map is loaded") + "\n"
	}
	text := f.Sprintf("%d areas, review number %s", len(m.Areas), m.Review) + "\n"
	for _, area := range m.Areas {
		text += area.Code + "  " + area.Name + "\n"
	}
	return text
}

func mapRemoveCommand() command.Command {
	return command.ForNode("map remove", "[--yes]", 0, 0, "remove the loaded map",
		`The console then shows its built-in map if it has one, and otherwise a diagram of the sites.

    fengsui map remove`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm("The site's map will be removed."); err != nil {
					return err
				}
				return RemoveMap.Do(ctx, c, api.NoInput{})
			}
		})
}
