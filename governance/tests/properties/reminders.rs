//! Property tests that each reminder is sent at most once and never early.

use crate::config;
use crate::lives::{Life, any_course};
use crate::oracle;
use crate::policies::complete;
use crate::world::{TEAMS, any_policy, any_roster};
use governance::StateName;
use governance::action::Actions;
use governance::ids::MemberId;
use governance::policy::reminders::Stage;
use governance::policy::{Escalation, PolicyBody, Reminders};
use governance::request::{ReminderStage, Step};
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

/// Returns the step's stage for each of its policies.
fn reminded(step: &Step) -> Vec<ReminderStage> {
    let (policies, stage) = match step {
        Step::Remind { policies } => (policies, Stage::Reminder),
        Step::Escalate { policies, .. } => (policies, Stage::Escalation),
    };
    policies.iter().map(|policy| ReminderStage { policy: policy.id, version: policy.version, stage }).collect()
}

fn check(life: &Life, before: &mut BTreeSet<ReminderStage>) -> Result<(), TestCaseError> {
    let (request, roster) = (&life.request, &life.world.facts.roster);
    let steps = request.due(roster, life.now);
    prop_assert!(steps.is_empty() || request.state_at(life.now) == StateName::Pending);
    prop_assert!(steps.is_empty() || request.next_look().is_some_and(|next| next <= life.now), "it would not be found");
    let approvals: Vec<MemberId> = request.approvals().map(|approval| approval.of).collect();
    let all: Vec<ReminderStage> = steps.iter().flat_map(reminded).collect();
    prop_assert_eq!(all.iter().collect::<BTreeSet<_>>().len(), all.len());
    for reminded in all {
        prop_assert!(!before.contains(&reminded), "{:?} was told before", reminded);
        let matched = request.enforced().find(|matched| matched.policy.id == reminded.policy).unwrap();
        prop_assert!(!oracle::satisfied(&matched.policy, &approvals, Some(request.requester), roster));
        let stages = matched.policy.template.reminders.as_ref().unwrap().stages();
        let after = stages.filter(|(stage, _)| *stage == reminded.stage).map(|(_, after)| after).next().unwrap();
        prop_assert!(life.now - request.pending_since() >= after, "{:?} before its time", reminded);
    }
    before.extend(request.reminded.keys());
    Ok(())
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn nothing_is_told_before_its_time_or_twice_or_of_what_is_satisfied_or_not_pending(
        (mut world, acts) in any_course(),
        reminders in vec(any_reminders(), 3),
    ) {
        for (policy, reminders) in world.facts.policies.policies.iter_mut().zip(reminders) {
            policy.template.reminders = reminders;
        }
        let Some((mut life, _)) = Life::begin(world) else { return Ok(()) };
        let mut before = BTreeSet::new();
        check(&life, &mut before)?;
        for act in acts {
            life.live(act);
            let kept = before.iter().all(|reminded| life.request.reminded.contains_key(reminded));
            prop_assert!(kept, "what was told is forgotten");
            check(&life, &mut before)?;
            if let Some(outcome) = life.request.clone().remind(&life.world.facts.roster, life.now) {
                let (was, is) = (life.request, outcome.request);
                let besides = governance::Request { reminded: was.reminded.clone(), ..is.clone() };
                prop_assert_eq!(&besides, &was, "nothing else changes");
                prop_assert!(is.reminded.len() > was.reminded.len());
                life.request = is;
            }
            check(&life, &mut before)?;
        }
    }

    #[test]
    fn reminders_are_saved_as_they_were_read(policy in any_policy(0), reminders in any_reminders(), roster in any_roster()) {
        let roster = complete(&roster);
        let template = governance::Template { reminders, ..policy.template };
        prop_assert_eq!(PolicyBody::of(&template, &roster).check(&roster, &Actions::default()), Ok(template));
    }
}
