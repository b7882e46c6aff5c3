//! The policies of the demo organization: the first three presets, a policy for cluster commands, a policy for dangerous
//! changes, a policy for staging first, a policy in observe mode, and a schedule.

use chrono::TimeDelta;
use governance::authoring::policy_file::{BindingEntry, PolicyFile, ScheduleEntry};
use governance::organization::action::{ActionBody, ready_made};
use governance::policy::draft::{ApproversBody, ConditionsBody, QuorumBody};
use governance::policy::presets::presets;
use governance::policy::{Mode, PolicyBody, PromotionRule};
use governance::timing::schedule::{WindowBody, WindowKind};
use service::Error;
use service::policies::files::{self, ApplyOptions};

use super::scenario::SeedContext;

const CHANGE_REASON: &str = "Roll-out of the new change policy";

/// Creates and binds all policies in one operation. If they were applied one by one, the later policies would require
/// approval under the earlier ones.
pub async fn create_and_bind(world: &mut SeedContext) -> Result<(), Error> {
    let olivia = world.person("olivia")?.clone();
    let mut policies: Vec<PolicyBody> = presets().into_iter().take(3).map(|preset| preset.body).collect();
    // As in the editor, an example comes without a description.
    policies.iter_mut().for_each(|policy| policy.description.clear());
    policies.extend([cluster_command_policy(), dangerous_change_policy(), staging_first_policy(), trial_policy()]);
    let terraform = ready_made().into_iter().filter(|definition| definition.action.key() == "terraform.apply");
    let actions = Some(terraform.map(|definition| ActionBody::from(&definition)).collect());
    let file = PolicyFile { actions, policies, bindings: binding_entries(), schedules: Some(vec![weekend_freeze()]) };
    let options = ApplyOptions { reason: CHANGE_REASON.into(), ..ApplyOptions::default() };
    world.clock.advance(TimeDelta::minutes(3));
    files::apply(&world.system, &olivia, &file, &options, None).await.map(drop)
}

fn cluster_command_policy() -> PolicyBody {
    PolicyBody {
        name: "Cluster Command Policy".to_owned(),
        description: "Commands, raw manifests and deletions on a cluster need a tech lead and someone from SRE."
            .to_owned(),
        scope: "cluster".to_owned(),
        actions: ["command.execute", "manifest.apply", "resource.delete"].map(str::to_owned).to_vec(),
        approvers: Some(ApproversBody {
            teams: vec!["SRE".to_owned()],
            org_roles: vec!["tech-lead".to_owned()],
            ..ApproversBody::default()
        }),
        quorum: QuorumBody {
            required_team_ids: vec!["SRE".to_owned()],
            required_org_roles: vec!["tech-lead".to_owned()],
            ..QuorumBody::default()
        },
        conditions: ConditionsBody { require_reason: true, ..ConditionsBody::default() },
        ..PolicyBody::default()
    }
}

fn dangerous_change_policy() -> PolicyBody {
    PolicyBody {
        name: "Dangerous Terraform Plans".to_owned(),
        description: "Plans that destroy something or affect privileges need someone from security.".to_owned(),
        scope: "organization".to_owned(),
        actions: vec!["terraform.apply".to_owned()],
        quorum: QuorumBody { required_team_ids: vec!["security".to_owned()], ..QuorumBody::default() },
        conditions: ConditionsBody {
            changes: ["destroy", "privilege"].map(str::to_owned).to_vec(),
            ..ConditionsBody::default()
        },
        ..trial_policy()
    }
}

fn staging_first_policy() -> PolicyBody {
    PolicyBody {
        name: "Staging First".to_owned(),
        description: "A version reaches production only after it has run in staging for an hour.".to_owned(),
        scope: "environment".to_owned(),
        actions: vec!["promotion.execute".to_owned()],
        quorum: QuorumBody { min_approvals: 0, ..QuorumBody::default() },
        require_success_in: Some(PromotionRule { environments: vec!["staging".to_owned()], soak_minutes: Some(60) }),
        ..trial_policy()
    }
}

fn weekend_freeze() -> ScheduleEntry {
    let window = WindowBody {
        name: String::new(),
        kind: WindowKind::Deny,
        start: "2026-01-02T18:00".to_owned(),
        end: "2026-01-05T09:00".to_owned(),
        repeat: Some("FREQ=WEEKLY;BYDAY=FR".to_owned()),
        except: Vec::new(),
    };
    ScheduleEntry {
        name: "Weekend Freeze".to_owned(),
        description: "Nothing changes while the nightly reports run unattended.".to_owned(),
        windows: vec![window],
        ..ScheduleEntry::default()
    }
}

fn trial_policy() -> PolicyBody {
    PolicyBody {
        name: "Two-Team Review (trial)".to_owned(),
        description: "Requires approval from two teams. In test mode until the end of the quarter.".to_owned(),
        scope: "project".to_owned(),
        actions: ["release.deploy", "promotion.execute"].map(str::to_owned).to_vec(),
        quorum: QuorumBody { min_approvals: 2, min_distinct_teams: 2, ..QuorumBody::default() },
        ..PolicyBody::default()
    }
}

fn binding_entries() -> Vec<BindingEntry> {
    let policy = |name: &str| BindingEntry { policy: name.to_owned(), ..BindingEntry::default() };
    let gate = |environment: &str| BindingEntry {
        environment: Some(environment.to_owned()),
        ..policy("Production Deploy Gate")
    };
    let on_cluster =
        |cluster: &str| BindingEntry { cluster: Some(cluster.to_owned()), ..policy("Cluster Command Policy") };
    let on_weekends = |environment: &str, mode| BindingEntry {
        schedule: Some("Weekend Freeze".to_owned()),
        environment: Some(environment.to_owned()),
        mode,
        ..BindingEntry::default()
    };
    vec![
        on_weekends("data-pipeline/production", Mode::Enforce),
        on_weekends("api/production", Mode::Observe),
        BindingEntry { environment: Some("api/production".to_owned()), ..policy("Staging First") },
        gate("api/production"),
        gate("checkout/production"),
        BindingEntry { project: Some("checkout".to_owned()), ..policy("Production Release Approval") },
        BindingEntry { organization: Some(true), ..policy("Off-Hours Change Gate") },
        BindingEntry { organization: Some(true), ..policy("Dangerous Terraform Plans") },
        on_cluster("eu-1"),
        on_cluster("us-1"),
        BindingEntry {
            project: Some("data-pipeline".to_owned()),
            mode: Mode::Observe,
            ..policy("Two-Team Review (trial)")
        },
    ]
}
