//! `/approvals/{id}` before the request is opened: the changes that a cluster's gate has denied.

use governance::ids::RequestId;
use leptos::prelude::*;
use leptos_meta::Title;
use service::cluster_gates::{self, DraftView};
use words::view;

use crate::components::payload::{ChangeSummaryCard, LinkedSummary, PayloadViewer, RenderedPayload, ViewerOptions};
use crate::components::requests::badges::headline_from_parts;
use crate::components::requests::draft::{DRAFT_FORM_ID, carried_draft};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::form::{self, FormHandle};
use crate::kit::{Badge, Button, Card, Crumb, ErrorSummary, Field, Form, Notice, PageHeader, TextArea, Tone, Variant};
use crate::moment::Moment;
use crate::server_functions::cluster_gates::{DiscardDraft, SubmitDraft};
use crate::session::{system, viewer};
use crate::{AppError, actions, page};

const RELOAD_SECONDS: u16 = 2;

pub(super) struct DraftPageData {
    draft: DraftView,
    payload: RenderedPayload,
    moment: Moment,
}

pub(super) async fn load(id: RequestId) -> Result<Option<DraftPageData>, AppError> {
    let options = ViewerOptions::from_query(&format!("/approvals/{id}"), "", page::query);
    let viewer = viewer().await?;
    let Some(draft) = cluster_gates::show_draft(&system()?, &viewer.caller, id).await? else { return Ok(None) };
    let options =
        options.allowing_secrets(cluster_gates::can_reveal_draft_secrets(&system()?, &viewer.caller, id).await?);
    let (after, before) = draft.payload.sizes();
    let memory = system()?.memory().reserve_payload(after + before).await?;
    let (payload, draft) = memory.run(move || (RenderedPayload::new(&draft.payload, options), draft)).await?;
    Ok(Some(DraftPageData { draft, payload, moment: viewer.moment }))
}

pub(super) fn render(DraftPageData { draft, payload, moment }: DraftPageData) -> impl IntoView {
    let DraftView {
        id,
        actions,
        target,
        requester,
        changes,
        summary,
        needs,
        needs_reason,
        violations,
        expires_at,
        can_manage,
        ..
    } = draft;
    let known = actions::known();
    let definition = actions.first().and_then(|action| known.definition(*action));
    let title = definition.map_or_else(String::new, |first| headline_from_parts(first.action, &first.verb, &target));
    let name = reveal_hidden(&requester.name).0;
    let opens_by_itself = expires_at.is_none() && !needs_reason;
    if opens_by_itself {
        page::reload_after(RELOAD_SECONDS);
    }
    let state = match (opens_by_itself, can_manage) {
        (true, _) => t!(draft.opening).to_owned(),
        (false, true) if needs_reason => t!(draft.give_reason).to_owned(),
        (false, true) => t!(draft.submit_it).to_owned(),
        (false, false) => t!(draft.waits_for, name),
    };
    let form = (can_manage && !opens_by_itself).then(|| view! { <SubmitForm id count=changes.len() needs_reason /> });
    let freezes =
        violations.into_iter().map(|violation| view! { <Notice tone=Tone::Warn><p>{violation.message}</p></Notice> });
    let freezes: Vec<_> = freezes.collect();
    let summary = LinkedSummary::new(summary, &payload);
    let byline = t!(draft.byline, name);
    view! {
        <Title text=title.clone() />
        <div class="page">
            <div class="request">
                <div class="request-head">
                    <PageHeader title breadcrumb=vec![Crumb::new(t!(inbox.title), "/approvals")] badges=view! { <Badge large=true>{t!(draft.badge)}</Badge> }.into_any() />
                    <p class="row-meta">{byline}</p>
                </div>
                <Card title=t!(draft.title)>
                    <div class="grid gap-3">
                        <p>{state} " " {(!needs.is_empty()).then(|| t!(draft.needs, needs))}</p>
                        {freezes}
                        {form}
                        {expires_at.map(|at| view! { <p class="text-sm text-muted">{rich!(draft.expires, when = moment.relative_time(at))}</p> })}
                    </div>
                </Card>
                <ChangeSummaryCard summary />
                <Card title=t!(payload.title) id="payload" flush=true>
                    <PayloadViewer rendered=payload label=t!(payload.title) />
                </Card>
            </div>
        </div>
    }
}

#[component]
fn SubmitForm(id: RequestId, count: usize, needs_reason: bool) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<SubmitDraft>());
    let value = form.value("reason", &carried_draft());
    view! {
        <ErrorSummary errors={form::state_for::<DiscardDraft>().problems(&[])} />
        <Form action={form::action::<SubmitDraft>()} id=DRAFT_FORM_ID attr:data-draft=id.to_string()>
            <ErrorSummary errors=form.problems(&[("reason", t!(draft.reason))]) />
            <input type="hidden" name="id" value=id.to_string() />
            <input type="hidden" name="count" value=count.to_string() />
            <Field name="reason" label=t!(draft.reason) required=needs_reason error=form.error("reason")>
                <TextArea placeholder=t!(draft.reason_placeholder) value />
            </Field>
            <div class="actions">
                <Button variant=Variant::Primary>{t!(draft.submit)}</Button>
                <Button variant=Variant::DangerQuiet form="discard">{t!(draft.discard)}</Button>
            </div>
        </Form>
        <Form action={form::action::<DiscardDraft>()} id="discard" bare=true class="hidden">
            <input type="hidden" name="id" value=id.to_string() />
        </Form>
    }
}
