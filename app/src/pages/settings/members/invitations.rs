//! The part of Members that invites people and lists pending invitations.

use governance::wire::Ref;
use governance::wire::directory::{InvitationView, MemberView, OrgRoleView};
use leptos::prelude::*;
use service::System;
use service::accounts::invitations;
use service::directory::{members, org_roles, teams};
use service::page::PageRequest;
use words::view;

use crate::components::OneTimeSecretCard;
use crate::components::settings::{InvitationTable, MembershipFields};
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{
    Button, Card, CopyButton, Disclosure, ErrorSummary, Field, Form, Glyph, LinkButton, Notice, TextArea, Tone, Variant,
};
use crate::moment::Moment;
use crate::server_functions::invitations::{InviteMember, RevokeInvitation};
use crate::session::Viewer;
use crate::{AppError, form, page};

const LABELS: [(&str, &str); 3] =
    [("email", t!(invitations.emails)), ("orgRoles", t!(invitations.org_roles)), ("teams", t!(invitations.teams))];

/// With more pending invitations than this, their list is folded, so that the members stay in view.
const MAX_UNFOLDED: usize = 10;

pub(super) struct Invitations {
    pending: Vec<InvitationView>,
    /// `None` unless the viewer came to invite someone.
    form: Option<InviteFormData>,
    /// Whether invitation links are also sent by email.
    sends_email: bool,
    moment: Moment,
}

struct InviteFormData {
    teams: Vec<Ref>,
    /// The ids of the teams in which the first policy still lacks an approver, and to which no one is invited. A team can
    /// make its members approvers, so this is empty unless the viewer came to invite one.
    missing_teams: Vec<String>,
    roles: Vec<OrgRoleView>,
    /// The deactivated member whose email address the viewer just tried to invite.
    deactivated: Option<MemberView>,
}

impl Invitations {
    /// Needs `members.manage`. The form shows with `?invite=people` or `?invite=approver`.
    pub(super) async fn load(system: &System, viewer: &Viewer) -> Result<Self, AppError> {
        let pending = invitations::list(system, &viewer.caller).await?;
        let mut form = None;
        if page::query("invite").is_some() || form::state_for::<InviteMember>().refused.is_some() {
            form = Some(load_form(system, viewer, &pending).await?);
        }
        Ok(Self { pending, form, sends_email: system.mail_from().is_some(), moment: viewer.moment })
    }

    pub(super) fn has_form(&self) -> bool {
        self.form.is_some()
    }

    /// Shows the link of the invitation that was just created, the form, and the pending invitations.
    pub(super) fn render(self) -> AnyView {
        let Self { pending, form, sends_email: mail, moment } = self;
        let new_link = form::secret().map(|secret| link_card(secret, mail));
        let form = form.map(|InviteFormData { teams, missing_teams, roles, deactivated }| {
            view! { {deactivated.map(deactivated_notice)} <InviteCard teams team_ids=missing_teams roles mail /> }
        });
        let count = pending.len();
        let mut table = view! { <InvitationTable invitations=pending moment /> }.into_any();
        if count > MAX_UNFOLDED {
            table = view! { <Disclosure summary=t!(invitations.pending_count, count)>{table}</Disclosure> }.into_any();
        }
        let errors = form::state_for::<RevokeInvitation>().problems(&[]);
        view! { {new_link} <ErrorSummary title=t!(invitations.not_revoked) errors /> {form} {table} }.into_any()
    }
}

async fn load_form(system: &System, viewer: &Viewer, pending: &[InvitationView]) -> Result<InviteFormData, AppError> {
    let shortage = match page::query("invite").as_deref() {
        Some("approver") => service::home::setup_progress(system, &viewer.caller).await?.and_then(|one| one.shortage),
        _ => None,
    };
    let is_invited = |team: &Ref| pending.iter().any(|one| one.problem.is_none() && one.teams.contains(team));
    let missing_teams = shortage.iter().flat_map(|shortage| &shortage.teams).filter(|team| !is_invited(team));
    Ok(InviteFormData {
        missing_teams: missing_teams.map(|team| team.id.to_string()).collect(),
        teams: teams::choices(system, &viewer.caller).await?,
        roles: org_roles::list(system, &viewer.caller).await?,
        deactivated: find_deactivated_invitee(system, viewer).await?,
    })
}

/// Returns the deactivated member who has the email address that the form rejected, if any.
async fn find_deactivated_invitee(system: &System, viewer: &Viewer) -> Result<Option<MemberView>, AppError> {
    let form = form::state_for::<InviteMember>();
    if form.error("email").is_none() {
        return Ok(None);
    }
    let email = form.value("email", "").trim().to_lowercase();
    let found = members::list(
        system,
        &viewer.caller,
        &members::MemberFilter { text: Some(email.clone()), ..Default::default() },
        &PageRequest::default(),
    )
    .await?;
    Ok(found.items.into_iter().find(|member| !member.active && member.email == email))
}

fn deactivated_notice(member: MemberView) -> impl IntoView {
    view! {
        <Notice tone=Tone::Info title=t!(invitations.deactivated_title, name = member.name)>
            <a class="link" href=format!("/settings/members/{}", member.id)>{t!(invitations.reactivate)}</a>
        </Notice>
    }
}

/// `secret` is one link, or a line with an address and a link for each person.
fn link_card(secret: String, mail: bool) -> AnyView {
    if !secret.contains('\n') {
        let text = if mail { t!(invitations.link_text_by_email) } else { t!(invitations.link_text) };
        return view! { <OneTimeSecretCard title=t!(invitations.link_title) text secret copy=t!(invitations.copy_link) /> }.into_any();
    }
    let text = if mail { t!(invitations.links_text_by_email) } else { t!(invitations.links_text) };
    let links = secret.lines().filter_map(|line| line.rsplit_once(' ')).map(|(email, link)| {
        view! {
            <li class="grid gap-2">
                <div class="actions"><strong class="min-w-0 wrap-anywhere">{email.to_owned()}</strong> <CopyButton text=link.to_owned() label=t!(invitations.copy_link).to_owned() /></div>
                <code class="secret">{link.to_owned()}</code>
            </li>
        }
    });
    let links = links.collect_view();
    view! {
        <Card title=t!(invitations.links_title)>
            <div class="form"><Notice tone=Tone::Warn>{text}</Notice><ul class="form">{links}</ul></div>
        </Card>
    }
    .into_any()
}

/// The invitation form. `mail` is whether invitations are also emailed. The built-in role `member` is preselected, and
/// is also the default if no role is selected.
#[component]
fn InviteCard(teams: Vec<Ref>, team_ids: Vec<String>, roles: Vec<OrgRoleView>, mail: bool) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<InviteMember>());
    let default_roles = roles.iter().filter(|role| role.built_in && role.name == "member");
    let with_roles = default_roles.map(|role| role.id.to_string()).collect();
    let email = form.value("email", "");
    let description =
        if mail { t!(invitations.invite_description_by_email) } else { t!(invitations.invite_description) };
    view! {
        <Card title=t!(invitations.invite_title) description>
            <Form action={form::action::<InviteMember>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <IdempotencyKeyInput />
                <Field
                    name="email"
                    label=t!(invitations.emails)
                    hint=t!(invitations.email_hint)
                    required=true
                    error=form.error("email")
                >
                    <TextArea rows=2 value=email />
                </Field>
                <MembershipFields form role_ids=with_roles team_ids teams roles />
                <div class="actions">
                    <Button variant=Variant::Primary icon=Glyph::UserPlus>{t!(invitations.invite)}</Button>
                    <LinkButton href="/settings/members" variant=Variant::Ghost>{t!(invitations.close)}</LinkButton>
                </div>
            </Form>
        </Card>
    }
}
