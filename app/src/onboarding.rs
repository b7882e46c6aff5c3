//! The steps that lead a new organization to its first approval. The home page lists them, and confirmations link to
//! the next one.

use governance::Permission;
use governance::wire::Ref;
use governance::wire::directory::InvitationView;
use service::accounts::invitations;
use service::home::{self, ApproverShortage, SetupProgress};

use crate::AppError;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::session::{Viewer, system};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetupStep {
    pub is_done: bool,
    /// Whether only others can finish the step, by accepting their invitations.
    pub is_waiting: bool,
    pub title: String,
    pub description: String,
    /// The pages for this step that the viewer can use. The first is the usual way.
    pub links: Vec<StepLink>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepLink {
    pub href: String,
    pub label: String,
}

/// Returns the steps, or `None` after the first approval or if the viewer can't do the setup.
pub async fn load_steps(viewer: &Viewer) -> Result<Option<Vec<SetupStep>>, AppError> {
    let system = system()?;
    let Some(progress) = home::setup_progress(&system, &viewer.caller).await? else { return Ok(None) };
    let invited = match progress.has_approvers {
        true => Vec::new(),
        false => open_invitations(viewer).await?.into_iter().map(|invitation| invitation.teams).collect(),
    };
    // A project's form and the import can have created the account that a pipeline needs.
    let has_account = !service::service_accounts::names(&system, &viewer.caller).await?.is_empty();
    let account_url = if has_account { "/settings/service-accounts" } else { NEW_ACCOUNT_URL };
    let to_enforce = match progress.is_protected {
        true => None,
        false => home::policy_to_enforce(&system, &viewer.caller).await?,
    };
    let has_request = viewer.counts.pending > 0;
    Ok(Some(steps(&progress, to_enforce.as_ref(), &invited, has_request, account_url, |needed| viewer.can(needed))))
}

/// Returns the invitations that can still be accepted, or none if the viewer can't see them.
pub async fn open_invitations(viewer: &Viewer) -> Result<Vec<InvitationView>, AppError> {
    if !viewer.can(Permission::MembersManage) {
        return Ok(Vec::new());
    }
    let mut all = invitations::list(&system()?, &viewer.caller).await?;
    all.retain(|invitation| invitation.expires_at > viewer.moment.now);
    Ok(all)
}

/// Returns the first step that the viewer can work on now.
pub fn next_step(steps: &[SetupStep]) -> Option<&SetupStep> {
    steps.iter().find(|step| !step.is_done && !step.is_waiting && !step.links.is_empty())
}

/// The invitation form, with the teams selected that the first policy lacks.
pub(crate) const INVITE_APPROVER_URL: &str = "/settings/members?invite=approver";

const NEW_ACCOUNT_URL: &str = "/settings/service-accounts/new";

/// The pages whose forms can finish a step.
const SETUP_PAGES: [&str; 6] = [
    "/environments",
    "/settings/projects",
    "/settings/clusters",
    "/approval-policies",
    "/settings/members",
    "/settings/teams",
];

/// Returns the link to offer with a confirmation on the page at `path`. Errors give `None`, because the page matters more.
pub async fn link_after_confirmation(viewer: &Viewer, path: &str) -> Option<StepLink> {
    SETUP_PAGES.iter().find(|page| path.starts_with(*page))?;
    let steps = load_steps(viewer).await.ok()??;
    let step = next_step(&steps)?;
    let label = t!(home.next_step, step = step.title);
    step.links.first().map(|link| StepLink { href: link.href.clone(), label })
}

/// `invited` holds the teams of each open invitation.
fn steps(
    progress: &SetupProgress,
    to_enforce: Option<&Ref>,
    invited: &[Vec<Ref>],
    has_request: bool,
    account_url: &str,
    can: impl Fn(Permission) -> bool,
) -> Vec<SetupStep> {
    use Permission as P;
    let link = |href: &str, label: &str, needed: &[Permission]| {
        needed.iter().all(|needed| can(*needed)).then(|| StepLink { href: href.to_owned(), label: label.to_owned() })
    };
    let step = |is_done, title: &str, description: &str, links: &[Option<StepLink>]| SetupStep {
        is_done,
        is_waiting: false,
        title: title.to_owned(),
        description: description.to_owned(),
        links: links.iter().flatten().cloned().collect(),
    };
    let policy = match to_enforce {
        Some(policy) => step(
            false,
            &t!(home.enforce_title, policy = reveal_hidden(&policy.name).0),
            t!(home.enforce_text),
            &[link(&format!("/approval-policies/{}", policy.id), t!(home.view_policy_link), &[P::PoliciesManage])],
        ),
        None => step(
            progress.is_protected,
            t!(home.policy_title),
            t!(home.policy_text),
            &[link("/approval-policies/new", t!(home.policy_link), &[P::PoliciesManage])],
        ),
    };
    let invite = link(INVITE_APPROVER_URL, t!(home.invite_link), &[P::MembersManage]);
    let approvers = match &progress.shortage {
        None => step(progress.has_approvers, t!(home.invite_title), t!(home.invite_text), &[invite]),
        Some(shortage) => {
            let to_invite = shortage.missing.saturating_sub(invited.len());
            let to_fill = shortage.teams.iter().find(|team| !invited.iter().flatten().any(|one| one.id == team.id));
            let invitations_help = shortage.missing > 0 || !shortage.teams.is_empty();
            let is_waiting = invitations_help && to_invite == 0 && to_fill.is_none();
            let title = match (to_invite, to_fill) {
                _ if is_waiting => t!(home.wait_title).to_owned(),
                (0, Some(team)) => t!(home.add_to_team_title, team = reveal_hidden(&team.name).0),
                (0, None) => t!(home.add_approvers_title).to_owned(),
                (count, _) => t!(home.invite_more_title, count),
            };
            let mut description = describe_shortage(shortage);
            if !invited.is_empty() {
                description = format!("{description} {}", t!(home.invitations_open, count = invited.len()));
            }
            let team = to_fill.and_then(|team| {
                link(&format!("/settings/teams/{}", team.id), t!(home.team_link), &[P::MembersManage])
            });
            let policy = link(&format!("/approval-policies/{}", shortage.policy.id), t!(home.view_policy_link), &[]);
            let links = if to_invite > 0 || is_waiting { [invite, policy] } else { [team.or(policy), invite] };
            SetupStep { is_waiting, ..step(false, &title, &description, &links) }
        }
    };
    let pipeline = link(account_url, t!(home.pipeline_link), &[P::MembersManage, P::TokensManage]);
    vec![
        step(
            progress.has_target,
            t!(home.project_title),
            t!(home.project_text),
            &[
                link("/settings/projects/new", t!(home.project_link), &[P::ResourcesManage]),
                link("/settings/projects/import", t!(projects.import_link), &[P::ResourcesManage]),
            ],
        ),
        policy,
        approvers,
        step(
            has_request,
            t!(home.request_title),
            t!(home.request_text),
            &[pipeline, link("/requests/new", t!(home.request_link), &[P::RequestsOpen])],
        ),
        step(
            false,
            t!(home.approval_title),
            t!(home.approval_text),
            &[link("/approvals?view=pending", t!(home.approval_link), &[]).filter(|_| has_request)],
        ),
    ]
}

fn describe_shortage(shortage: &ApproverShortage) -> String {
    let policy = reveal_hidden(&shortage.policy.name).0;
    let teams: Vec<String> = shortage.teams.iter().map(|team| reveal_hidden(&team.name).0).collect();
    match (shortage.missing > 0 && shortage.is_open, teams.is_empty()) {
        (true, true) => t!(home.shortage, policy, count = shortage.required),
        (true, false) => {
            t!(home.shortage_with_teams, policy, count = shortage.required, teams = teams.join(t!(home.team_separator)))
        }
        (false, _) => t!(home.shortage_reasons, policy, reasons = shortage.reasons.join("; ")),
    }
}

#[cfg(test)]
mod tests {
    use service::home::SetupProgress;
    use uuid::Uuid;

    use super::*;

    fn lacking(missing: usize, teams: &[&str]) -> SetupProgress {
        let shortage = ApproverShortage {
            policy: Ref::new(Uuid::nil(), "Production"),
            required: 2,
            missing,
            teams: teams.iter().map(|team| Ref::new(Uuid::nil(), *team)).collect(),
            is_open: true,
            reasons: vec!["needs 1 more member of SRE".to_owned()],
        };
        SetupProgress { has_target: true, is_protected: true, has_approvers: false, shortage: Some(shortage) }
    }

    fn next(progress: &SetupProgress, invited: usize) -> SetupStep {
        next_step(&steps(progress, None, &vec![Vec::new(); invited], false, NEW_ACCOUNT_URL, |_| true)).unwrap().clone()
    }

    #[test]
    fn missing_approvers_are_counted_until_enough_are_invited() {
        let step = next(&lacking(1, &[]), 0);
        assert_eq!(step.title, "Invite 1 more approver");
        assert_eq!(step.description, "Production needs 2 approvals, and you can't approve your own requests.");
        assert_eq!(next(&lacking(2, &[]), 1).title, "Invite 1 more approver");
        assert!(next(&lacking(2, &[]), 1).description.ends_with("1 invitation isn't accepted yet."));
        assert_eq!(next(&lacking(2, &[]), 2).links[0].href, "/settings/service-accounts/new");
    }

    #[test]
    fn missing_team_member_leads_to_the_team() {
        let step = next(&lacking(0, &["SRE"]), 0);
        assert_eq!(step.title, "Add someone else to SRE");
        assert!(step.links[0].href.starts_with("/settings/teams/"), "{step:?}");
    }

    #[test]
    fn only_an_invitation_to_the_team_fills_it() {
        let progress = lacking(0, &["SRE"]);
        assert_eq!(next(&progress, 1).title, "Add someone else to SRE");
        let step = &steps(&progress, None, &[vec![Ref::new(Uuid::nil(), "SRE")]], false, NEW_ACCOUNT_URL, |_| true)[2];
        assert_eq!((step.is_waiting, step.title.as_str()), (true, "Wait for the invited approvers to join"));
    }
}
