package doctormod

import (
	"context"
	"errors"
	"os"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/module/command"
)

// profileFlags holds the flags with which "node support" takes profiles.
type profileFlags struct {
	env               command.Env
	heapFile, cpuFile *string
	seconds           *int
}

func addProfileFlags(f *command.Flags) profileFlags {
	flags := profileFlags{
		env:      f.Env,
		heapFile: f.String("heap-profile", "", "also write a heap profile of this node to this file"),
		cpuFile:  f.String("cpu-profile", "", "also write a CPU profile of this node to this file"),
		seconds:  f.Int("seconds", defaultProfileSeconds, "how long the CPU profile takes"),
	}
	f.SetKind(uservalue.Seconds, "seconds")
	return flags
}

// saveProfiles takes the profiles that the flags ask for. site is the value of --site.
func (p profileFlags) saveProfiles(ctx context.Context, c *api.Client, site string) error {
	switch {
	case *p.seconds < 1 || *p.seconds > maxProfileSeconds:
		return command.Usagef("--seconds wants 1 to %d", maxProfileSeconds)
	case site != "" && (*p.heapFile != "" || *p.cpuFile != ""):
		return command.Usagef("a profile cannot be taken with --site: run the command at that site")
	case *p.heapFile == "-" || *p.cpuFile == "-":
		return command.Usagef("a profile needs the name of a file")
	}
	if err := p.saveProfile(ctx, c, heapProfile, *p.heapFile); err != nil {
		return err
	}
	return p.saveProfile(ctx, c, cpuProfile, *p.cpuFile)
}

func (p profileFlags) saveProfile(ctx context.Context, c *api.Client, kind, name string) error {
	if name == "" {
		return nil
	}
	// Create the file first, so that nobody waits for a profile that cannot be saved.
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	request := RuntimeProfileRequest{Kind: kind, Seconds: *p.seconds}
	profile, err := TakeProfile.Call(ctx, c, api.BodyOf(request))
	if err == nil {
		_, err = file.Write(profile.Content)
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, os.Remove(name))
	}
	p.env.Notef("the profile is in %s\n", name)
	return nil
}
