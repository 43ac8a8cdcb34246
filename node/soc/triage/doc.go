// Package triage gathers like alerts into groups, and keeps what people decide about them.
//
// A group is the alerts of one rule between one source and one target, raised at one site on one day. Its ID follows from just that, so every tier gives it the
// same name without being told, and nothing is written or looked up when an alert is raised. Groups are gathered when somebody looks: those of the last days from
// the ledger into memory, older ones by the event store.
//
// Groups that belong together are shown as an [Attack], which is derived as they are (analyze/correlate). So is what resembles a group at other
// sources: [Service.Similar].
//
// What people do is acts (cascade/acts carries them through the tree). How a group stands is derived from its acts alone, so sites that hold the same acts agree.
// An act is judged once, where it is entered, by what that site knew; none is ever removed, and undoing one is another.
//
// Blocks and suppressions are orders within acts. [Orders] keeps the site's policy documents equal to the orders that stand.
//
// It asks nobody's rights, and does not know where alerts lie: see [Alerts].
package triage
