package eventsmod

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/config"
	"fengsui/node/module/command"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs/cluster"
)

// storageKey is the secret of the key file of storage nodes. A storage node has no other key, so this one authenticates
// its manifests and encrypts its backups.
type storageKey []byte

func extractStorageKey(keyFile *tls.Config) (storageKey, error) {
	return x509.MarshalPKCS8PrivateKey(keyFile.Certificates[0].PrivateKey)
}

func (k storageKey) sign(text []byte) ([]byte, error) {
	sum := gmcrypto.HMACSM3(k, []byte("manifest "), text)
	return sum[:], nil
}

func (k storageKey) verify(text, signature []byte) error {
	want, err := k.sign(text)
	if err == nil && !hmac.Equal(want, signature) {
		return errors.New("the signature was not made with this key")
	}
	return err
}

func (k storageKey) newBackupSealer() (*gmcrypto.Sealer, error) {
	dataKey := gmcrypto.HMACSM3(k, []byte("backup"))
	return gmcrypto.NewSealer(dataKey[:gmcrypto.DataKeySize])
}

// backUpStorageNode copies the new events of the storage node in dir, as store backup does. It does not create
// backupRoot, which may be a share that is not mounted.
func backUpStorageNode(ctx context.Context, dir, backupRoot string, keyFile *tls.Config) error {
	key, err := extractStorageKey(keyFile)
	if err != nil {
		return err
	}
	sealer, err := key.newBackupSealer()
	if err != nil {
		return err
	}
	if _, err := os.Stat(backupRoot); err != nil {
		return fmt.Errorf("find the backup: %w", err)
	}
	return eachStorageIn(dir, func(s classStorage) error {
		backupDir := filepath.Join(backupRoot, s.class)
		_, err := maintenance.Backup(ctx, s.dir, backupDir, s.class, s.engine, sealfile.Vault{Sealer: sealer})
		return err
	})
}

// runStorageBackups backs a storage node up soon after its start, and then at an interval. It retries within the hour.
func runStorageBackups(ctx context.Context, every time.Duration, log *slog.Logger, backUp func() error) {
	for delay := min(every, time.Minute); task.Sleep(ctx, delay); {
		delay = every
		if err := backUp(); err == nil {
			log.Info("the events are backed up")
		} else if ctx.Err() == nil {
			log.Error("the events could not be backed up", "error", err)
			delay = min(every, time.Hour)
		}
	}
}

// signStorageNode signs the finished days of the storage node in dir, as a node does for its own store.
func signStorageNode(ctx context.Context, dir string, keyFile *tls.Config, now time.Time) error {
	key, err := extractStorageKey(keyFile)
	if err != nil {
		return err
	}
	for _, class := range storeClasses() {
		err = errors.Join(err, maintenance.SignDays(ctx, filepath.Join(dir, class), now, key.sign, key.verify))
	}
	return err
}

// storageNodeFlags make a command work on a storage node instead of a site's node.
type storageNodeFlags struct{ dir, keyFile *string }

func declareStorageNodeFlags(f *command.Flags) storageNodeFlags {
	return storageNodeFlags{
		dir:     f.String("dir", "", "directory of a storage node"),
		keyFile: f.String("key", "", "file from fengsui store key"),
	}
}

func (s storageNodeFlags) loadKey() (storageKey, error) {
	keyFile, err := cluster.LoadKey(cmp.Or(*s.keyFile, filepath.Join(*s.dir, "store.key")))
	if err != nil {
		return nil, err
	}
	return extractStorageKey(keyFile)
}

// checkHasStore keeps a mistyped --dir from passing as an empty store.
func (s storageNodeFlags) checkHasStore() error {
	if _, err := os.Stat(filepath.Join(*s.dir, "logs", "data")); err != nil && *s.dir != "" {
		return fmt.Errorf("%s is not the directory of a storage node", *s.dir)
	}
	return nil
}

// findStore returns the directory of the store that the flags select, its settings, and the sealer of its backups.
func (s storageNodeFlags) findStore(f *command.Flags) (string, config.Store, *gmcrypto.Sealer, error) {
	if *s.dir == "" {
		dir, cfg, cred, err := loadNodeIdentity(f)
		if err != nil {
			return "", config.Store{}, nil, err
		}
		return filepath.Join(dir, format.StoreDir), cfg.Store, cred.Sealer, nil
	}
	key, err := s.loadKey()
	if err != nil {
		return "", config.Store{}, nil, err
	}
	sealer, err := key.newBackupSealer()
	return *s.dir, config.Store{}, sealer, err
}

// verify implements store verify on a storage node, which has neither a journal nor counts.
func (s storageNodeFlags) verify(ctx context.Context, f *command.Flags, repair, strict bool) error {
	key, err := s.loadKey()
	if err = cmp.Or(s.checkHasStore(), err); err != nil {
		return err
	}
	if repair {
		if err := f.Confirm("Damaged parts of the store will be set aside."); err != nil {
			return err
		}
	}
	findings, lines, err := verifyStore(ctx, f.Env, *s.dir, key.verify, repair)
	if err != nil {
		return err
	}
	if *f.JSON {
		err = command.PrintJSON(f.Env.Stdout, map[string]any{"store": findings})
	} else {
		err = command.PrintPairs(f.Env.Stdout, lines...)
	}
	hasFailed := strict && hasUnsignedFinished(wal.Findings{}, findings)
	for _, found := range findings {
		hasFailed = hasFailed || len(found.Damaged)+len(found.BadManifests) > 0
	}
	if err == nil && hasFailed {
		return command.Exit(command.ExitFailed)
	}
	return err
}
