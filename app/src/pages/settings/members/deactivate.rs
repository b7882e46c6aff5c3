//! `/settings/members/{id}/deactivate`: confirms a member's deactivation.

use governance::Permission;
use governance::authoring::impact::{ExpiringRequest, Impact, ReopenedRequest};
use governance::ids::MemberId;
use governance::wire::directory::{MemberView, TokenView};
use leptos::prelude::*;
use service::directory::{duplicates, members};
use service::service_accounts;
use words::view;

use super::show::can_deactivate;
use crate::components::settings::{ImpactWarning, SeenTokens, SettingsFrame, SettingsSection};
use crate::kit::{Button, Card, Crumb, ErrorSummary, Form, FormFooter, LinkButton, Notice, Tone, Variant};
use crate::pages::settings::require_permission;
use crate::server_functions::members::DeactivateMember;
use crate::session::{Viewer, system};
use crate::{AppError, form, page};

struct DeactivationPageData {
    viewer: Viewer,
    member: MemberView,
    /// The email addresses of the member's active duplicates.
    duplicates: Vec<String>,
    /// The policies and requests that the deactivation would block.
    impact: Impact,
    reopened: Vec<ReopenedRequest>,
    expiring: Vec<ExpiringRequest>,
    tokens: Vec<TokenView>,
}

/// Asks whether to deactivate a member, and shows what that would block, reopen or expire. It's a separate page because
/// the analysis reads all members and open requests.
#[component]
pub fn DeactivateMemberPage() -> impl IntoView {
    page::load_in_frame(load(), |deactivation| deactivation.map(render))
}

/// Redirects to the member's page and returns `None` if the member is inactive or the viewer can't deactivate them.
async fn load() -> Result<Option<DeactivationPageData>, AppError> {
    let id: MemberId = page::param("id")?;
    let (system, viewer) = (system()?, require_permission(Permission::MembersManage).await?);
    let member = members::show(&system, &viewer.caller, id).await?;
    if !member.active || !can_deactivate(&viewer, &member) {
        page::redirect(&format!("/settings/members/{id}"));
        return Ok(None);
    }
    let impact = members::impact_of_deactivation(&system, &viewer.caller, id).await?;
    let reopened = members::reopened_by_deactivation(&system, &viewer.caller, id).await?;
    let expiring = members::expired_by_deactivation(&system, &viewer.caller, id).await?;
    let duplicates = duplicates::list(&system, &viewer.caller).await?.into_iter();
    let duplicates = duplicates.filter(|other| other.duplicate_of.as_ref().is_some_and(|counted| counted.id == id.0));
    let duplicates = duplicates.map(|other| other.email).collect();
    let tokens = service_accounts::tokens_seen_by(&system, &viewer.caller, id).await?;
    Ok(Some(DeactivationPageData { viewer, member, duplicates, impact, reopened, expiring, tokens }))
}

fn render(deactivation: DeactivationPageData) -> impl IntoView {
    let DeactivationPageData { viewer, member, duplicates, impact, reopened, expiring, tokens } = deactivation;
    let posted = form::state_for::<DeactivateMember>();
    let errors = posted.problems(&[]);
    let outdated = posted.impact().is_some().then(|| {
        view! { <Notice tone=Tone::Warn live=true><p>{t!(members.deactivation_changed)}</p></Notice> }
    });
    let title = t!(members.deactivate_question, name = member.name);
    let confirm = if impact.blocks() { t!(members.deactivate_anyway) } else { t!(members.deactivate_title) };
    let (id, href) = (member.id.to_string(), format!("/settings/members/{}", member.id));
    let can_rotate = viewer.can(Permission::TokensManage);
    let between = vec![Crumb::new(member.name, href.clone())];
    view! {
        <SettingsFrame viewer section=SettingsSection::Members title parent_crumbs=between>
            <ErrorSummary title=t!(members.not_deactivated) errors />
            {outdated}
            <SeenTokens tokens can_rotate />
            <Card>
                <Form action={form::action::<DeactivateMember>()}>
                    <p>{t!(members.deactivate_text)}</p>
                    {(!duplicates.is_empty()).then(|| view! { <p>{t!(members.deactivates_duplicates, emails = duplicates.join(", "))}</p> })}
                    <input type="hidden" name="id" value=id />
                    <ImpactWarning impact reopened expiring />
                    <FormFooter>
                        <Button variant=Variant::Danger>{confirm}</Button>
                        <LinkButton href variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                    </FormFooter>
                </Form>
            </Card>
        </SettingsFrame>
    }
}
