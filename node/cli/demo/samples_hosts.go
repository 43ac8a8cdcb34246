package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/hosts"
	"fengsui/node/feature/hosts/hostsmod"
)

// hostFiles returns the files that an agent reads on a simulated server.
func hostFiles(permitRootLogin string) map[string]string {
	return map[string]string{
		"etc/os-release":      "ID=debian\nVERSION_ID=\"12\"\nPRETTY_NAME=\"Debian GNU/Linux 12\"\n",
		"etc/passwd":          "root:x:0:0::/root:/bin/sh\n",
		"etc/login.defs":      "PASS_MAX_DAYS 90\nUMASK 027\n",
		"etc/ssh/sshd_config": "PermitRootLogin " + permitRootLogin + "\nMaxAuthTries 4\n",
		"var/lib/dpkg/status": "Package: portal\nStatus: install ok installed\nArchitecture: all\nVersion: 2.4.1\n\n",
	}
}

// hosts enrols two real agents, each on a directory that simulates its server's file system. They accept no commands.
func (s *sampleLoader) hosts(ctx context.Context) error {
	c := s.provinceNode.Client()
	invitation, err := hostsmod.InviteHosts.Call(ctx, c,
		api.BodyOf(hostsmod.HostInvite{Group: "政务服务中心", Hosts: 2, Valid: time.Hour}))
	if err != nil {
		return err
	}
	if err := errors.Join(s.startAgent(ctx, invitation.Token, "portal-01", "yes"),
		s.startAgent(ctx, invitation.Token, "portal-02", "no")); err != nil {
		return err
	}
	// Announce a sample update for the hosts: version 2 of a file of web shell signatures.
	update := hosts.Notice{
		Kind:          "library",
		Name:          "webshell.db",
		TargetVersion: "2",
		Severity:      "medium",
		Note:          "网页后门特征库（演示）",
	}
	if _, err := hostsmod.AnnounceHostUpdate.Call(ctx, c, api.BodyOf(hostsmod.HostAnnounce{
		Notice:  update,
		Content: []byte("# no signatures\n"),
	})); err != nil {
		return err
	}
	return poll(ctx, func() (bool, error) {
		page, err := hostsmod.Hosts.Call(ctx, c, hosts.Filter{Limit: 2})
		return page.Total == 2, err
	})
}

func (s *sampleLoader) startAgent(ctx context.Context, token, name, permitRootLogin string) error {
	system := filepath.Join(s.lab.Dir, name)
	data := filepath.Join(s.lab.Dir, name+"-agent")
	for file, text := range hostFiles(permitRootLogin) {
		path := filepath.Join(system, file)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700),
			os.WriteFile(path, []byte(text), 0o600)); err != nil {
			return err
		}
	}
	// The invitation token is passed on standard input, which "-" selects.
	if _, err := s.lab.runBinary(ctx, token, "agent", "enrol", "-", "--name", name, "--data", data); err != nil {
		return err
	}
	// "--hear off" disables the monitoring of host activity through audit or eBPF.
	cmd := s.lab.command("agent", "run", "--data", data, "--system", system, "--hear", "off")
	// The spawner uses a long-lived OS thread, because a child is killed when the thread that started it exits.
	if err := s.lab.spawner.do(cmd.Start); err != nil {
		return fmt.Errorf("start the agent of %s: %w", name, err)
	}
	context.AfterFunc(s.demoCtx, func() { _ = cmd.Process.Kill() })
	s.running.Go(func() { _ = cmd.Wait() }) // an agent that ends early shows in the console
	return nil
}
