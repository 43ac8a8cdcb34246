package stats

import (
	"context"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/paging"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats/daily"
)

// victimSample is an attack by which a victim can be identified.
type victimSample struct {
	day    daily.SiteDay
	attack daily.Attack
}

// describeParties lists the ranked attackers and victims, for which it reads the attacks once more. That also shows
// which days no longer have all of theirs.
func (t *tally) describeParties(ctx context.Context, out *Attacks, r *ranking) error {
	attackers, _ := r.attackers.Sort()
	victims, _ := r.victims.Sort()
	hitsByAttacker := map[addressKey]map[hostKey]int64{}
	for _, a := range attackers {
		hitsByAttacker[a.address] = map[hostKey]int64{}
	}
	isRankedVictim := map[addressKey]bool{}
	for _, v := range victims {
		isRankedVictim[v.address] = true
	}
	samples := map[hostKey]victimSample{}
	err := t.checkEachAttack(ctx, func(key daily.SiteDay, a *daily.Attack) {
		if !a.Victim.IsValid() || !t.isOutsideAttack(key, a) {
			return
		}
		victim := hostKey{key.Site, a.Victim.As16()}
		hits := hitsByAttacker[a.Attacker.As16()]
		if hits != nil {
			hits[victim] += a.Hits
		}
		if hits != nil || isRankedVictim[victim.address] {
			samples[victim] = victimSample{key, *a}
		}
	})
	if err != nil {
		return err
	}
	for _, a := range attackers {
		described, err := t.describeAttacker(a, hitsByAttacker[a.address], samples)
		if err != nil {
			return err
		}
		out.Attackers = append(out.Attackers, described)
	}
	out.Victims, err = t.nameVictims(victims, samples)
	return err
}

// checkEachAttack visits the attacks of the period, and marks the days that have fewer than their totals say.
func (t *tally) checkEachAttack(ctx context.Context, visit func(daily.SiteDay, *daily.Attack)) error {
	counts := map[daily.SiteDay]int64{}
	var current daily.SiteDay
	var count int64
	err := t.view.EachAttack(ctx, t.selectDays(), func(key daily.SiteDay, a *daily.Attack) {
		if key != current {
			counts[current] = count
			current = key
			count = 0
		}
		count++
		visit(key, a)
	})
	if err != nil {
		return err
	}
	counts[current] = count
	for key, facts := range t.days {
		if counts[key] >= facts.attacks {
			continue
		}
		// A false positive may have been stored since the totals were read.
		facts.attacks, err = t.rereadAttackTotal(ctx, key)
		if err != nil {
			return err
		}
		facts.lacksGroups = facts.lacksGroups || counts[key] < facts.attacks
		t.days[key] = facts
	}
	return nil
}

// rereadAttackTotal returns how many attacks the totals of a day have now. If they are gone, it returns the earlier
// number.
func (t *tally) rereadAttackTotal(ctx context.Context, key daily.SiteDay) (int64, error) {
	selection := daily.Selection{
		From:   key.Day.Start(),
		Until:  timeutil.Earlier(t.Until, (key.Day + 1).Start()),
		Covers: func(site identity.Site) bool { return site == key.Site },
	}
	count := t.days[key].attacks
	err := t.view.EachTotals(ctx, selection, func(_ daily.SiteDay, totals *daily.Totals) {
		count = totals.CountAttacks()
	})
	return count, err
}

func (t *tally) describeAttacker(a rankedAttacker, hits map[hostKey]int64, samples map[hostKey]victimSample) (Attacker, error) {
	address := a.address.toAddress().String()
	out := Attacker{
		Address:     address,
		Place:       t.Locate(address),
		Level:       int(a.level),
		Succeeded:   a.succeeded,
		Hits:        a.hits,
		VictimCount: len(hits),
		Block:       a.block,
		Outcome:     a.outcome,
	}
	top := paging.Top[rankedVictim]{Compare: compareVictims, Limit: namedVictimsMax}
	for victim, n := range hits {
		top.Offer(rankedVictim{victim, n})
	}
	victims, _ := top.Sort()
	named, err := t.nameVictims(victims, samples)
	for _, victim := range named {
		out.Victims = append(out.Victims, victim.Name)
	}
	return out, err
}

// nameVictims names hosts as the list of hosts does. A host of a site below is named with that site.
func (t *tally) nameVictims(victims []rankedVictim, samples map[hostKey]victimSample) (list []Value, _ error) {
	for _, v := range victims {
		sample := samples[v.hostKey]
		_, known, err := t.IdentifyHosts(sample.attack.BuildVictimGroup(sample.day))
		if err != nil {
			return nil, err
		}
		name := cases.Host{Address: v.address.toAddress().String(), Name: known.Name}.Label().ZH
		if v.site != t.Site {
			name = t.siteName(v.site) + " " + name
		}
		list = append(list, Value{Name: name, Count: v.hits})
	}
	return list, nil
}
