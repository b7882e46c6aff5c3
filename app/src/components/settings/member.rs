//! Shows a member as a table row or as a details card.

use governance::reporting::erasure::is_erased;
use governance::wire::Ref;
use governance::wire::directory::MemberView;
use leptos::prelude::*;
use words::view;

use crate::components::accounts::VerifiedBadge;
use crate::kit::{Avatar, Badge, Card, Cell, Chip, Fact, Facts, Glyph, Row, Tone};
use crate::moment::Moment;

/// A badge for a deactivated member. Renders nothing for an active member.
#[component]
pub fn DeactivatedBadge(active: bool) -> impl IntoView {
    (!active).then(|| view! { <Badge icon=Glyph::Ban>{t!(members.deactivated)}</Badge> })
}

/// Returns the email address, or a placeholder if the member's data was erased.
fn display_email(email: String) -> String {
    if is_erased(&email) { t!(members.no_email).to_owned() } else { email }
}

#[component]
pub fn MemberRow(member: MemberView) -> impl IntoView {
    view! {
        <Row>
            <Cell>
                <div class="flex items-center gap-2.5">
                    <Avatar name=member.name.clone() />
                    <div class="min-w-0">
                        <div class="flex flex-wrap items-center gap-x-2 gap-y-0.5">
                            <a class="cell-title" href=format!("/settings/members/{}", member.id)>{member.name}</a>
                            <DeactivatedBadge active=member.active />
                            {member.duplicate_of.map(|_| view! { <Badge tone=Tone::Warn icon=Glyph::Copy>{t!(members.duplicate)}</Badge> })}
                            {member.counts_as.map(|_| view! { <Badge tone=Tone::Warn>{t!(members.unconfirmed)}</Badge> })}
                        </div>
                        <p class="text-sm text-muted">{display_email(member.email)}</p>
                    </div>
                </div>
            </Cell>
            <Cell label=t!(members.teams)><LinkChips items=member.teams base_path="/settings/teams" /></Cell>
            <Cell label=t!(members.org_roles)><LinkChips items=member.org_roles base_path="/settings/org-roles" /></Cell>
        </Row>
    }
}

/// Lists a member's email address, org roles, teams and join date.
#[component]
pub fn MemberFacts(
    member: MemberView,
    /// Whether the email address is verified. `None` if the server can't verify addresses.
    verified: Option<bool>,
    moment: Moment,
) -> impl IntoView {
    view! {
        <Card>
            <Facts>
                <Fact term=t!(members.email)>
                    {display_email(member.email)} " " {verified.map(|verified| view! { <VerifiedBadge verified /> })}
                </Fact>
                <Fact term=t!(members.org_roles)><LinkChips items=member.org_roles base_path="/settings/org-roles" /></Fact>
                <Fact term=t!(members.teams)><LinkChips items=member.teams base_path="/settings/teams" /></Fact>
                <Fact term=t!(members.joined)>{moment.ago(member.joined_at)}</Fact>
            </Facts>
        </Card>
    }
}

/// Shows items, such as teams or roles, as chips that link to their pages.
#[component]
pub fn LinkChips(
    items: Vec<Ref>,
    /// Each chip links to `<base_path>/<id>`.
    base_path: &'static str,
) -> impl IntoView {
    if items.is_empty() {
        return view! { <span class="text-muted">{t!(settings.none)}</span> }.into_any();
    }
    let chips: Vec<_> = items
        .into_iter()
        .map(|item| view! { <Chip href=format!("{base_path}/{}", item.id)>{item.name}</Chip> })
        .collect();
    view! { <div class="chips">{chips}</div> }.into_any()
}
