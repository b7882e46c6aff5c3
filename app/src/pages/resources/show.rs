//! `/resources/{kind}/{id}`: what runs on a resource, what each action there needs, and how that came to be.

use governance::ids::MemberId;
use governance::organization::resources::Freeze;
use governance::timing::start::EarliestStart;
use governance::timing::time::instant_in_words;
use governance::wire::Ref;
use governance::wire::requests::{RequestWithContext, ResourceRef};
use governance::{Mode, Permission, Scope, Timestamp};
use leptos::prelude::*;
use leptos_meta::Title;
use service::coverage::{PlaceCoverage, Release};
use uuid::Uuid;
use words::view;

use super::data::{ResourcePageData, load};
use super::lookup::ResourceDetails;
use crate::components::policies::scope::{resource_path, scope_icon, scope_title};
use crate::components::policies::{BindForm, BindFormChoice, BindingChangeErrors, ChangeHistory};
use crate::components::requests::row::RequestRow;
use crate::components::resources::releases::release_list;
use crate::components::resources::{
    ActionsCard, BindingsCard, EnvironmentFrame, ProjectFrame, RelatedResource, ResourceFacts, ResourceTab,
    frozen_label,
};
use crate::form::{self, FormHandle};
use crate::kit::{
    Badge, Card, Choice, Crumb, Disclosure, EmptyState, Fact, Facts, Glyph, LinkButton, PageHeader, Size,
};
use crate::moment::Moment;
use crate::page;
use crate::pages::environments::board_table;
use crate::pages::link::link;
use crate::server_functions::bindings::bind::Bind;

#[component]
pub fn ResourcePage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

fn render(data: ResourcePageData) -> AnyView {
    let ResourcePageData {
        resource,
        coverage,
        board,
        releases,
        frozen_by,
        can_change_freeze,
        history,
        recent_requests,
        waiting,
        viewer,
    } = data;
    let ResourceDetails {
        kind,
        id,
        name,
        project_name,
        is_production,
        attributes,
        mut related,
        freeze,
        settings_path,
        ..
    } = resource;
    let PlaceCoverage {
        actions,
        frozen,
        next_freeze,
        never_requested,
        hides_requests,
        bindings,
        unbound,
        schedules,
        ..
    } = coverage;
    let (path, moment, can_manage) = (resource_path(kind, id), viewer.moment, viewer.can(Permission::PoliciesManage));
    let is_environment = kind == Scope::Environment;
    let has_tabs = is_environment || kind == Scope::Project;
    let can_simulate = can_manage || viewer.can(Permission::RequestsOpen);

    let row = (!board.is_empty()).then(|| {
        let table = board_table(&board, false, moment);
        view! { <div id="board" data-live="" data-live-requests=""><Card flush=true>{table}</Card></div> }
    });
    let releases =
        (is_environment && (!releases.is_empty() || !hides_requests)).then(|| releases_card(&releases, moment));
    let unused =
        never_requested.then(|| view! { <Fact term=t!(resources.use_term)>{t!(resources.never_requested)}</Fact> });
    let freeze_form = can_change_freeze.then(|| format!("{settings_path}#freeze"));
    let freeze = freeze_state(frozen, freeze.zip(frozen_by), next_freeze, freeze_form, moment);
    let state =
        (is_environment || kind == Scope::Cluster).then(|| view! { <Card><Facts>{unused} {freeze}</Facts></Card> });
    if !schedules.is_empty() {
        related.push((t!(schedules.title), schedules.into_iter().map(schedule_link).collect()));
    }
    let unbound = unbound.into_iter().map(|policy| Choice::new(policy.id.to_string(), policy.name)).collect();
    let bind = can_manage.then(|| bind_form_card(kind, id, unbound, path.clone()));
    let (next, is_first_page) = (can_manage.then(|| path.clone()), page::query("after").is_none());
    let history = (!history.items.is_empty())
        .then(|| view! { <ChangeHistory path events=history is_first_page has_subjects=true moment /> });
    let me = viewer.caller.member;
    let private_note = if hides_requests && !recent_requests.is_empty() { t!(resources.private_text) } else { "" };
    let filter = (kind != Scope::Organization).then(|| id.to_string());
    let decided = link("/approvals", &[("view", Some("decided")), (kind.into_str(), filter.as_deref())]);
    let all_requests =
        view! { <LinkButton href=decided size=Size::Small>{t!(resources.view_decided)}</LinkButton> }.into_any();
    let content = view! {
        {waiting.notices()}
        <BindingChangeErrors />
        {row}
        <div class="split">
            <div class="stack">
                {releases}
                {state}
                <ActionsCard resource=ResourceRef { kind, id } actions is_production can_simulate />
                <BindingsCard bindings next />
                <Card title=t!(resources.requests_title) description=private_note actions=all_requests flush=true>{recent_request_list(recent_requests, hides_requests, me, moment)}</Card>
                {history}
            </div>
            <aside class="stack">
                <ResourceFacts related properties=attributes settings=(!has_tabs).then_some(settings_path) />
                {bind}
            </aside>
        </div>
    }
    .into_any();
    if is_environment {
        return view! { <EnvironmentFrame id name current=ResourceTab::Overview>{content}</EnvironmentFrame> }
            .into_any();
    }
    if let Some(project_name) = project_name {
        return view! { <ProjectFrame id slug=name name=project_name current=ResourceTab::Overview>{content}</ProjectFrame> }
            .into_any();
    }
    let badges = view! { <Badge icon=scope_icon(kind)>{scope_title(kind)}</Badge> }.into_any();
    view! {
        <Title text=name.clone() />
        <div class="page">
            <PageHeader title=name breadcrumb=vec![Crumb::new(t!(coverage.title), "/environments")] badges />
            {content}
        </div>
    }
    .into_any()
}

fn releases_card(releases: &[Release], moment: Moment) -> AnyView {
    let list = match releases.is_empty() {
        true => view! { <p class="card-body text-muted">{t!(board.no_releases)}</p> }.into_any(),
        false => release_list(releases, moment),
    };
    view! { <div id="releases" data-live="" data-live-requests=""><Card title=t!(board.releases_title) flush=true>{list}</Card></div> }
        .into_any()
}

/// `by_hand` is a freeze with the name of its author.
fn freeze_state(
    frozen: Option<EarliestStart>,
    by_hand: Option<(Freeze, String)>,
    next: Option<Timestamp>,
    form_url: Option<String>,
    moment: Moment,
) -> impl IntoView {
    let label = if by_hand.is_some() { t!(resources.unfreeze_link) } else { t!(resources.freeze_link) };
    let button = form_url.map(|href| view! { <LinkButton href size=Size::Small>{label}</LinkButton> });
    let value = match (frozen, next) {
        (Some(frozen), _) => {
            let by_hand = by_hand.map(|(freeze, name)| {
                let reason = if freeze.reason.is_empty() { t!(resources.no_reason).to_owned() } else { freeze.reason };
                view! { <p>{rich!(resources.frozen_text, name, when = moment.ago(freeze.at), reason)}</p> }
            });
            let schedules = frozen.reasons.iter().filter(|reason| reason.code == "window-closed");
            let schedules = schedules
                .map(|reason| view! { <p>{governance::support::letters::capital(&reason.message)}</p> })
                .collect_view();
            view! { {frozen_label(&frozen, moment)} <div class="text-sm text-muted">{by_hand} {schedules}</div> }
                .into_any()
        }
        (None, Some(at)) => {
            t!(resources.next_freeze, when = instant_in_words(at, moment.in_organization().zone)).into_any()
        }
        (None, None) => t!(resources.not_frozen).into_any(),
    };
    view! { <Fact term=t!(resources.freeze)><div class="flex flex-wrap items-center gap-3"><div>{value}</div>{button}</div></Fact> }
}

fn schedule_link((schedule, mode): (Ref, Mode)) -> RelatedResource {
    let name = if mode == Mode::Observe { schedule.name + t!(bindings.chip_test_mode) } else { schedule.name };
    RelatedResource { name, href: format!("/schedules/{}", schedule.id), glyph: Glyph::CalendarClock, frozen: false }
}

/// Renders the form that binds a policy to this resource. The form is collapsed unless it has errors.
fn bind_form_card(kind: Scope, id: Uuid, unbound: Vec<Choice>, next: String) -> AnyView {
    if unbound.is_empty() {
        return view! {
            <Card title=t!(resources.bind_title)>
                <p class="text-muted">
                    {t!(resources.nothing_to_bind, scope = kind)}
                    <a class="link" href="/approval-policies/new">{t!(resources.create_policy)}</a>
                </p>
            </Card>
        }
        .into_any();
    }
    let open = FormHandle::new(form::state_for::<Bind>()).is_refused();
    let choices = BindFormChoice::Policy { resource: id.to_string(), choices: unbound };
    view! {
        <Card>
            <Disclosure summary=t!(resources.bind_title) open><BindForm level=kind to_choose=choices next /></Disclosure>
        </Card>
    }
    .into_any()
}

fn recent_request_list(recent: Vec<RequestWithContext>, is_private: bool, me: MemberId, moment: Moment) -> AnyView {
    if recent.is_empty() {
        let (title, text) = match is_private {
            true => (t!(resources.private_title), t!(resources.private_text)),
            false => (t!(resources.no_requests_title), t!(resources.no_requests_text)),
        };
        return view! { <EmptyState icon=Glyph::Inbox title text /> }.into_any();
    }
    let rows: Vec<_> = recent.into_iter().map(|request| view! { <RequestRow request me moment /> }).collect();
    view! { <ul class="rows">{rows}</ul> }.into_any()
}
