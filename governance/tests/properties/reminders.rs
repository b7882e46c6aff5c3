//! Property tests that each reminder is sent at most once and never early.

use crate::properties::config;
use crate::properties::histories::{HistoryRun, any_history};
use crate::properties::oracle;
use crate::properties::policies::with_all_members;
use crate::properties::world::{TEAMS, any_policy, any_roster};
use governance::StateName;
use governance::ids::MemberId;
use governance::organization::action::Actions;
use governance::policy::reminders::Stage;
use governance::policy::{Escalation, PolicyBody, Reminders};
use governance::request::{DueReminder, ReminderStage};
use proptest::collection::vec;
use proptest::prelude::*;
use std::collections::BTreeSet;

/// Generates valid reminder settings.
fn any_reminders() -> impl Strategy<Value = Option<Reminders>> {
    let escalation = prop::option::of((1u32..48, prop::sample::select(&TEAMS[..])));
    (prop::option::of(1u32..24), escalation).prop_map(|(remind_after, escalation)| {
        let after = remind_after.unwrap_or(0);
        let escalation = escalation.map(|(later, to)| Escalation { after: after + later, to });
        (remind_after.is_some() || escalation.is_some()).then_some(Reminders { remind_after, escalation })
    })
}

/// Returns one stage (reminder or escalation) for each policy that the due reminder is for.
fn reminder_stages(step: &DueReminder) -> Vec<ReminderStage> {
    let (policies, stage) = match step {
        DueReminder::Remind { policies } => (policies, Stage::Reminder),
        DueReminder::Escalate { policies, .. } => (policies, Stage::Escalation),
    };
    policies.iter().map(|policy| ReminderStage { policy: policy.id, version: policy.version, stage }).collect()
}

fn check_due_reminders(run: &HistoryRun, already_sent: &mut BTreeSet<ReminderStage>) -> Result<(), TestCaseError> {
    let (request, roster) = (&run.request, &run.world.facts.roster);
    let steps = request.due_reminders(roster, run.now);
    prop_assert!(steps.is_empty() || request.state_at(run.now) == StateName::Pending);
    prop_assert!(
        steps.is_empty() || request.next_reminder_check().is_some_and(|next| next <= run.now),
        "it would not be found"
    );
    let approvals: Vec<MemberId> = request.approvals().map(|approval| approval.of).collect();
    let all: Vec<ReminderStage> = steps.iter().flat_map(reminder_stages).collect();
    prop_assert_eq!(all.iter().collect::<BTreeSet<_>>().len(), all.len());
    for reminded in all {
        prop_assert!(!already_sent.contains(&reminded), "{:?} was told before", reminded);
        let matched = request.enforced().find(|matched| matched.policy.id == reminded.policy).unwrap();
        prop_assert!(!oracle::satisfied(&matched.policy, &approvals, Some(request.requester), roster));
        let stages = matched.policy.template.reminders.as_ref().unwrap().stages();
        let after = stages.filter(|(stage, _)| *stage == reminded.stage).map(|(_, after)| after).next().unwrap();
        prop_assert!(run.now - request.pending_since() >= after, "{:?} before its time", reminded);
    }
    already_sent.extend(request.reminded.keys());
    Ok(())
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn reminders_are_never_early_repeated_or_sent_when_not_needed(
        (mut world, steps) in any_history(),
        reminders in vec(any_reminders(), 3),
    ) {
        for (policy, reminders) in world.facts.policies.policies.iter_mut().zip(reminders) {
            policy.template.reminders = reminders;
        }
        let Some((mut run, _)) = HistoryRun::open(world) else { return Ok(()) };
        let mut already_sent = BTreeSet::new();
        check_due_reminders(&run, &mut already_sent)?;
        for step in steps {
            run.apply(step);
            let still_recorded = already_sent.iter().all(|reminded| run.request.reminded.contains_key(reminded));
            prop_assert!(still_recorded, "what was told is forgotten");
            check_due_reminders(&run, &mut already_sent)?;
            if let Some(outcome) = run.request.clone().remind(&run.world.facts.roster, run.now) {
                let (was, is) = (run.request, outcome.request);
                let without_new_reminders = governance::Request { reminded: was.reminded.clone(), ..is.clone() };
                prop_assert_eq!(&without_new_reminders, &was, "nothing else changes");
                prop_assert!(is.reminded.len() > was.reminded.len());
                run.request = is;
            }
            check_due_reminders(&run, &mut already_sent)?;
        }
    }

    #[test]
    fn reminders_round_trip_through_the_editor(policy in any_policy(0), reminders in any_reminders(), roster in any_roster()) {
        let roster = with_all_members(&roster);
        let template = governance::Template { reminders, ..policy.template };
        prop_assert_eq!(PolicyBody::from_template(&template, &roster).check(&roster, &Actions::default()), Ok(template));
    }
}
