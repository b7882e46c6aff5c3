//! A member, in a list and alone.

use governance::erasure::is_erased;
use governance::wire::Ref;
use governance::wire::directory::MemberView;
use leptos::prelude::*;
use words::view;

use crate::components::accounts::VerifiedBadge;
use crate::kit::{Avatar, Badge, Card, Cell, Chip, Fact, Facts, Glyph, Row, Tone};
use crate::moment::Moment;

/// Beside the name of a member who is deactivated.
#[component]
pub fn MemberState(active: bool) -> impl IntoView {
    (!active).then(|| view! { <Badge icon=Glyph::Ban>{t!(members.deactivated)}</Badge> })
}

/// Their email address; an erased person has none.
fn address(email: String) -> String {
    if is_erased(&email) { t!(members.no_email).to_owned() } else { email }
}

/// A member as a row.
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
                            <MemberState active=member.active />
                            {member.duplicate_of.map(|_| view! { <Badge tone=Tone::Warn icon=Glyph::Copy>{t!(members.duplicate)}</Badge> })}
                        </div>
                        <p class="text-sm text-muted">{address(member.email)}</p>
                    </div>
                </div>
            </Cell>
            <Cell label=t!(members.teams)><Chips things=member.teams under="/settings/teams" /></Cell>
            <Cell label=t!(members.org_roles)><Chips things=member.org_roles under="/settings/org-roles" /></Cell>
        </Row>
    }
}

/// What is so about one member.
#[component]
pub fn MemberFacts(
    member: MemberView,
    /// Whether their email address is verified; absent where nothing can verify it.
    verified: Option<bool>,
    moment: Moment,
) -> impl IntoView {
    view! {
        <Card>
            <Facts>
                <Fact term=t!(members.email)>
                    {address(member.email)} " " {verified.map(|verified| view! { <VerifiedBadge verified /> })}
                </Fact>
                <Fact term=t!(members.org_roles)><Chips things=member.org_roles under="/settings/org-roles" /></Fact>
                <Fact term=t!(members.teams)><Chips things=member.teams under="/settings/teams" /></Fact>
                <Fact term=t!(members.joined)>{moment.ago(member.joined_at)}</Fact>
            </Facts>
        </Card>
    }
}

/// Things by name, each leading to its page.
#[component]
pub fn Chips(
    things: Vec<Ref>,
    /// The path that the pages lie under.
    under: &'static str,
) -> impl IntoView {
    if things.is_empty() {
        return view! { <span class="text-muted">{t!(settings.none)}</span> }.into_any();
    }
    let chips: Vec<_> = things
        .into_iter()
        .map(|thing| view! { <Chip href=format!("{under}/{}", thing.id)>{thing.name}</Chip> })
        .collect();
    view! { <div class="chips">{chips}</div> }.into_any()
}
