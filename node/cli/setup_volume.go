package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/term"

	"fengsui/deploy/luks"
	"fengsui/node/feature/doctor"
	"fengsui/node/module/command"
)

// printEncryptionNote leads to the manual unless the data directory is known to be encrypted.
func (s *setup) printEncryptionNote() {
	if doctor.IsStoreEncrypted(s.dataDir) {
		return
	}
	s.printLine("未发现数据目录位于加密卷上，事件库中的告警和日志可能以明文落盘。加密步骤见 docs/zh/encrypted-volume.md。",
		"No encrypted volume was found under the data directory, "+
			"so stored alerts and logs may be readable from the disk: see docs/en/encrypted-volume.md.")
}

// createVolume puts the data directory on an encrypted volume, if the flags ask for one and it has none yet.
func (s *setup) createVolume(ctx context.Context) (err error) {
	v := &s.volume
	if v.Device == "" && v.KeyFile != "" {
		return command.Usagef("--encrypt-key needs --encrypt-disk")
	}
	if v.Device == "" || doctor.IsStoreEncrypted(s.dataDir) {
		return nil
	}
	v.MountPoint = s.dataDir
	if v.KeyFile != "" {
		if v.KeyFile, err = filepath.Abs(v.KeyFile); err != nil {
			return err
		}
	}
	if err := v.Check(ctx); err != nil {
		return err
	}
	if err := s.confirmFormat(ctx); err != nil {
		return err
	}
	if v.KeyFile == "" {
		if v.Passphrase, err = s.readPassphrase(); err != nil {
			return err
		}
	}
	if err := v.Create(ctx); err != nil {
		return err
	}
	s.printLine("已加密 %s 并挂载到 %s，开机时自动挂载。请妥善保管口令或密钥文件，丢失后数据无法恢复。",
		"Encrypted %s and mounted it at %s, also for each boot. Without its passphrase or key file, the data is lost.",
		v.Device, v.MountPoint)
	if !s.machine.IsRunning() {
		return nil
	}
	return s.machine.Systemctl(ctx, "daemon-reload")
}

func (s *setup) confirmFormat(ctx context.Context) error {
	device := s.volume.Device
	if s.acceptDefaults {
		return nil
	}
	if s.input == nil {
		return command.Usagef("%s will be formatted: confirm that with --yes", device)
	}
	answer, err := s.prompt(ctx, "将格式化 "+device+"。请再输入一遍磁盘名称以确认",
		device+" will be formatted. Type its name again to confirm", "", func(string) error { return nil })
	if err == nil && answer != device {
		return errors.New("the disk was not confirmed, and nothing was changed")
	}
	return err
}

func (s *setup) readPassphrase() ([]byte, error) {
	in, isFile := s.env.Stdin.(*os.File)
	if !isFile || !term.IsTerminal(int(in.Fd())) {
		return nil, command.Usagef("without a terminal, --encrypt-disk needs --encrypt-key")
	}
	var typed [2][]byte
	for i, label := range []string{s.localized("磁盘口令", "Passphrase of the disk"), s.localized("再输入一遍", "Once more")} {
		fmt.Fprintf(s.env.Stderr, "%s: ", label)
		var err error
		typed[i], err = term.ReadPassword(int(in.Fd()))
		fmt.Fprintln(s.env.Stderr)
		if err != nil {
			return nil, err
		}
	}
	if !bytes.Equal(typed[0], typed[1]) {
		return nil, errors.New("the two passphrases differ, and nothing was changed")
	}
	if len(typed[0]) < luks.MinKeyBytes {
		return nil, fmt.Errorf("the key of the disk needs at least %d characters", luks.MinKeyBytes)
	}
	return typed[0], nil
}
