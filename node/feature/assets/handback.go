package assets

import (
	"errors"
	"reflect"

	"fengsui/analyze/asset"
	"fengsui/node/storage/lwwstore"
)

// TakeBack updates this site's machine list after the site has lost data and has recovered it from its parent.
//
// The site keeps two collections. svc.ownMachines holds its machines in full. svc.replicated holds the copy that is
// sent to the parent, and is the one that was recovered. That copy lacks Names and Marks (identifiers such as MAC
// addresses), because they never leave the site. Each machine therefore keeps the names and marks that are known
// locally.
func (svc *Service) TakeBack() error {
	svc.writeMu.Lock()
	defer svc.writeMu.Unlock()
	localMachines := map[string]lwwstore.Item[*asset.Machine]{}
	// The empty key prefix selects all machines.
	if err := svc.ownMachines.Each(svc.cfg.Site, "", func(it lwwstore.Item[*asset.Machine]) bool {
		localMachines[it.Key] = it
		return true
	}); err != nil {
		return err
	}
	newer := map[string]*asset.Machine{}
	if err := svc.replicated.Each(svc.cfg.Site, "", func(it lwwstore.Item[*asset.Machine]) bool {
		old, had := localMachines[it.Key]
		if had {
			it.Value.Names = old.Value.Names
			it.Value.Marks = old.Value.Marks
		}
		if !had || (it.At.After(old.At) && !reflect.DeepEqual(it.Value, old.Value)) {
			newer[it.Key] = it.Value
		}
		delete(localMachines, it.Key)
		return true
	}); err != nil {
		return err
	}
	// The machines that remain in localMachines are missing from the replicated copy, so they are deleted here too.
	var forgotten []string
	for key := range localMachines {
		forgotten = append(forgotten, key)
	}
	return errors.Join(svc.ownMachines.PutAll(newer), svc.ownMachines.Delete(forgotten...))
}
