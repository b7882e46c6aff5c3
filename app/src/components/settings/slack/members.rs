//! The members, by whether the Slack app reaches them.

use leptos::either::Either;
use leptos::prelude::*;
use service::slack::{MemberReach, Reach};
use words::view;

use crate::kit::{
    Badge, Button, Card, Cell, Column, EmptyState, Form, Glyph, Pagination, Row, Size, Tab, Table, Tabs, Tone,
};
use crate::server_functions::slack::{LookUpSlackUsers, UnlinkSlack};
use crate::status::to_sentence;
use crate::{form, page};

const PAGE_SIZE: usize = 50;

/// The values of the parameter `show`, with their labels. The first shows everyone.
const GROUPS: [(&str, &str); 4] = [
    ("all", t!(slack.group_all)),
    ("linked", t!(slack.state_linked)),
    ("unlinked", t!(slack.state_unlinked)),
    ("unreachable", t!(slack.state_unreachable)),
];

fn is_in(group: &str, reach: &Reach) -> bool {
    let own = match reach {
        Reach::Linked { problem: None, .. } => "linked",
        Reach::Found | Reach::Unchecked => "unlinked",
        Reach::Linked { .. } | Reach::Unverified | Reach::Unreachable(_) => "unreachable",
    };
    group == "all" || group == own
}

/// The group of members that the URL selects, and the number of them to skip.
#[derive(Clone, Copy, Debug)]
pub struct MemberFilter {
    group: &'static str,
    offset: usize,
}

impl MemberFilter {
    pub fn from_query() -> Self {
        let chosen = page::query("show").unwrap_or_default();
        let group = GROUPS.into_iter().map(|(key, _)| key).find(|key| *key == chosen).unwrap_or("all");
        Self { group, offset: page::query("from").and_then(|text| text.parse().ok()).unwrap_or_default() }
    }
}

#[component]
pub fn MembersCard(members: Vec<MemberReach>, filter: MemberFilter) -> impl IntoView {
    let MemberFilter { group, offset } = filter;
    let url = |group: &str, offset: usize| format!("/settings/slack?show={group}&from={offset}#members");
    let count = |group: &str| members.iter().filter(|member| is_in(group, &member.reach)).count();
    let tabs = GROUPS.map(|(key, label)| Tab::new(label, url(key, 0), key == group).count(count(key) as u64)).to_vec();
    let next = offset.saturating_add(PAGE_SIZE);
    let (first, next) = ((offset > 0).then(|| url(group, 0)), (next < count(group)).then(|| url(group, next)));
    let pages = (first.is_some() || next.is_some()).then(
        || view! { <Pagination newest=first older=next to_newest=t!(slack.first_page) to_older=t!(slack.next_page) /> },
    );
    let shown = members.into_iter().filter(|member| is_in(group, &member.reach)).skip(offset).take(PAGE_SIZE);
    let rows: Vec<_> = shown.map(|member| view! { <MemberRow member /> }).collect();
    let list = if rows.is_empty() {
        Either::Left(view! { <EmptyState icon=Glyph::Users title=t!(slack.no_members) /> })
    } else {
        let columns =
            vec![Column::text(t!(slack.member)), Column::text(t!(slack.state)), Column::actions(t!(slack.actions))];
        Either::Right(view! { <Table caption=t!(slack.members) columns>{rows}</Table> })
    };
    let look_up = view! {
        <Form action={form::action::<LookUpSlackUsers>()} bare=true>
            <Button size=Size::Small icon=Glyph::RefreshCw>{t!(slack.look_up)}</Button>
        </Form>
    };
    view! {
        <Card id="members" title=t!(slack.members) description=t!(slack.members_text) actions=look_up.into_any() flush=true>
            <div class="px-4"><Tabs label=t!(slack.groups) tabs /></div>
            {list}
        </Card>
        {pages}
    }
}

#[component]
fn MemberRow(member: MemberReach) -> impl IntoView {
    let MemberReach { id, name, email, reach } = member;
    let label = t!(slack.unlink_label, name);
    let unlink = matches!(reach, Reach::Linked { .. }).then(|| {
        view! {
            <Form action={form::action::<UnlinkSlack>()} bare=true>
                <input type="hidden" name="id" value=id.to_string() />
                <input type="hidden" name="settings" value="true" />
                <Button size=Size::Small attr:aria-label=label>{t!(slack.unlink)}</Button>
            </Form>
        }
    });
    let (tone, state, detail) = match reach {
        Reach::Linked { problem: Some(problem), .. } | Reach::Unreachable(problem) => {
            (Tone::Warn, t!(slack.state_unreachable), to_sentence(&problem.to_string()))
        }
        Reach::Linked { user, .. } => (Tone::Ok, t!(slack.state_linked), t!(slack.decides_as, user)),
        Reach::Found => (Tone::Neutral, t!(slack.state_unlinked), t!(slack.found).to_owned()),
        Reach::Unchecked => (Tone::Neutral, t!(slack.state_unchecked), t!(slack.unchecked).to_owned()),
        Reach::Unverified => (Tone::Warn, t!(slack.state_unreachable), t!(slack.unverified).to_owned()),
    };
    view! {
        <Row>
            <Cell><span class="cell-title">{name}</span><p class="text-sm break-all text-muted">{email}</p></Cell>
            <Cell label=t!(slack.state)><Badge tone>{state}</Badge><p class="text-sm text-muted">{detail}</p></Cell>
            <Cell>{unlink}</Cell>
        </Row>
    }
}
