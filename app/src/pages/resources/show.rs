//! `/resources/{kind}/{id}`: the policies that apply to a resource, and its recent requests.

use governance::ids::MemberId;
use governance::policy::Scope;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use leptos_meta::Title;
use uuid::Uuid;
use words::view;

use super::data::{ResourcePageData, load};
use crate::components::policies::scope::{resource_path, scope_icon, scope_title};
use crate::components::policies::{BindForm, BindFormChoice, BindingChangeErrors, ChangeRequestNotice};
use crate::components::requests::row::RequestRow;
use crate::components::resources::{ResourceFacts, ScopeBindingsCard};
use crate::form::{self, FormHandle};
use crate::kit::{Badge, Card, Choice, Crumb, Disclosure, EmptyState, Glyph, LinkButton, Notice, PageHeader, Tone};
use crate::moment::Moment;
use crate::page;
use crate::server_functions::bindings::bind::Bind;

#[component]
pub fn ResourcePage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

fn render(data: ResourcePageData) -> impl IntoView {
    let ResourcePageData {
        resource: found,
        levels,
        unbound,
        frozen_by,
        recent_requests: recent,
        waiting,
        me,
        can_manage: manages,
        moment,
    } = data;
    let kind = found.kind;
    let next = resource_path(kind, found.id);
    let frozen = found.freeze.map(|freeze| {
        let reason = if freeze.reason.is_empty() { t!(resources.no_reason).to_owned() } else { freeze.reason };
        view! {
            <Notice tone=Tone::Info icon=Glyph::Snowflake title=t!(resources.frozen_title)>
                {rich!(resources.frozen_text, name = frozen_by.unwrap_or_default(), when = moment.ago(freeze.at), reason)}
            </Notice>
        }
    });
    let levels: Vec<_> = levels
        .into_iter()
        .map(|level| {
            let next = (manages && level.scope == kind).then(|| next.clone());
            view! { <ScopeBindingsCard level next /> }
        })
        .collect();
    let bind = manages.then(|| bind_form_card(kind, found.id, unbound, next.clone()));
    let calendar = (kind == Scope::Environment).then(|| {
        let href = format!("/calendar?environment={}", found.id);
        view! { <LinkButton href icon=Glyph::CalendarClock>{t!(schedules.calendar_title)}</LinkButton> }
    });
    let badges = view! { <Badge icon=scope_icon(kind)>{scope_title(kind)}</Badge> };
    view! {
        <Title text=t!(resources.title, name = found.name) />
        <div class="page">
            <PageHeader
                title=found.name.clone()
                description=t!(resources.description)
                breadcrumb=vec![Crumb::new(t!(policies.title), "/approval-policies")]
                badges=badges.into_any()
                actions=calendar.into_any()
            />
            {waiting.map(|request| view! { <ChangeRequestNotice request /> })}
            {frozen}
            <BindingChangeErrors />
            <div class="split">
                <div class="stack">
                    {levels}
                </div>
                <aside class="stack">
                    <ResourceFacts related=found.related properties=found.attributes settings=found.settings_path />
                    {bind}
                </aside>
            </div>
            <Card title=t!(resources.requests_title) flush=true>{recent_request_list(recent, me, moment)}</Card>
        </div>
    }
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

fn recent_request_list(recent: Vec<RequestView>, me: MemberId, moment: Moment) -> AnyView {
    if recent.is_empty() {
        return view! {
            <EmptyState icon=Glyph::Inbox title=t!(resources.no_requests_title) text=t!(resources.no_requests_text) />
        }
        .into_any();
    }
    let rows: Vec<_> = recent.into_iter().map(|request| view! { <RequestRow request me moment /> }).collect();
    view! { <ul class="rows">{rows}</ul> }.into_any()
}
