//! The page of a break-glass session: its details, bypassed requests, timeline and review.

use std::collections::BTreeMap;

use governance::delivery::credentials::IssuedCredentials;
use governance::event::{EventDetail, EventKind};
use governance::ids::{BreakGlassSessionId, MemberId, RequestId};
use governance::timing::time::{duration_in_words, length_in_words};
use governance::wire::break_glass::{Debt, SessionState, SessionView, StatedPeriod};
use governance::wire::events::EventView;
use governance::wire::requests::RequestView;
use governance::{Action, Permission, StateName};
use leptos::prelude::*;
use leptos_meta::Title;
use service::break_glass::{self, AlertedMember, FollowUpOwner, SessionDetails};
use service::{notifications, requests};
use words::view;

use crate::actions;
use crate::components::break_glass::{
    BypassedList, EndSessionForm, FollowUps, ReviewBadge, ReviewForm, SessionActionButtons, SessionBadge,
    UNSENT_REVIEW_ID, UnsentReview, hidden_bypasses, was_ended_by_holder,
};
use crate::components::events::EventItem;
use crate::components::markdown::Markdown;
use crate::components::plain_text::PlainText;
use crate::components::requests::access::{is_access, role_line};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::is_in_request_form;
use crate::components::requests::row::RequestRow;
use crate::form::{self, FormState};
use crate::kit::{
    Badge, Button, Card, Code, Crumb, Dialog, EmptyState, Fact, Facts, Glyph, LinkButton, Notice, PageHeader, Person,
    Timeline, TimelineItem, Tone, Variant,
};
use crate::moment::Moment;
use crate::server_functions::break_glass::{FinishFollowUp, RevokeSession};
use crate::session::{caller, system, viewer};
use crate::{AppError, page};

/// The ID of the dialog that confirms ending the session.
const REVOKE_DIALOG_ID: &str = "revoke";

struct SessionPageData {
    session_details: SessionDetails,
    bypassed: Vec<RequestView>,
    /// The tokens of those among them that gave a person a role.
    roles: BTreeMap<RequestId, IssuedCredentials>,
    /// The requests that the viewer can let through with this session.
    waiting: Vec<RequestView>,
    recorded_later: Option<StatedPeriod>,
    me: MemberId,
    can_read_audit: bool,
    can_open_requests: bool,
    /// Whether to show the confirmation for ending the session on the page itself (`?end`).
    confirm_end: bool,
    moment: Moment,
}

/// `/break-glass/{id}`
#[component]
pub fn SessionPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let id: BreakGlassSessionId = page::param("id")?;
            let system = system()?;
            if page::is_user_visit() {
                notifications::mark_session_alerts_read(&system, &caller().await?, id).await?;
            }
            let viewer = viewer().await?;
            let caller = &viewer.caller;
            let session_details = break_glass::details(&system, caller, id).await?;
            let bypassed = match session_details.bypassed.as_slice() {
                [] => Vec::new(),
                ids => requests::show_all(&system, caller, ids).await?,
            };
            let mut roles = BTreeMap::new();
            for request in bypassed.iter().filter(|request| is_access(request) && request.claim.is_some()) {
                let issued = requests::show_with_context(&system, caller, request.id).await?.context.role;
                roles.extend(issued.map(|issued| (request.id, issued)));
            }
            let is_mine = viewer.active_break_glass.mine.as_ref().is_some_and(|mine| mine.id == id);
            let waiting = if is_mine { break_glass::waiting_requests(&system, caller).await? } else { Vec::new() };
            let recorded_later = session_details.session.recorded_later.clone();
            let ending = session_details.session.can_revoke && page::query("end").is_some();
            Ok::<_, AppError>(SessionPageData {
                session_details,
                bypassed,
                roles,
                waiting,
                recorded_later,
                me: caller.member,
                can_read_audit: viewer.can(Permission::AuditRead),
                can_open_requests: viewer.can(Permission::RequestsOpen),
                confirm_end: ending,
                moment: viewer.moment,
            })
        },
        render_page,
    )
}

fn render_page(data: SessionPageData) -> impl IntoView {
    let SessionPageData {
        session_details,
        bypassed,
        roles,
        waiting,
        recorded_later,
        me,
        can_read_audit,
        can_open_requests,
        confirm_end: ending,
        moment,
    } = data;
    let SessionDetails { session, timeline, told, owners, .. } = session_details;
    let title = t!(break_glass_session.title, name = reveal_hidden(&session.holder.name).0);
    let active = session.state == SessionState::Active;
    let is_recorded = recorded_later.is_some();
    let state = match is_recorded {
        true => view! { <Badge tone=Tone::Warn icon=Glyph::Clock large=true>{t!(break_glass_record.badge)}</Badge> }
            .into_any(),
        false => {
            view! { <SessionBadge state=session.state by_holder=was_ended_by_holder(&session) large=true /> }.into_any()
        }
    };
    let add_url = format!("/break-glass/{}/add", session.id);
    let add = (active && session.holder.id == me.0)
        .then(|| view! { <LinkButton href=add_url>{t!(break_glass_add.button)}</LinkButton> });
    let skipped = match is_recorded {
        true => view! { <Notice tone=Tone::Warn><p>{t!(break_glass_record.notice)}</p></Notice> }.into_any(),
        false => {
            let hidden = hidden_bypasses(&session);
            view! { <BypassedRequestsCard requests=bypassed.clone() roles hidden me moment /> }.into_any()
        }
    };
    let badges = view! {
        {state}
        <ReviewBadge review_status=session.debt justified=session.review.as_ref().map(|review| review.justified) large=true />
    };
    let expiring_requests: Vec<RequestView> =
        bypassed.iter().filter(|request| request.state == StateName::Approved).cloned().collect();
    let review_link = session.can_review.then(|| {
        view! { <LinkButton href="#session-review" variant=Variant::Primary icon=Glyph::Eye>{t!(break_glass_session.review_button)}</LinkButton> }
    });
    let end = (session.can_revoke && ending)
        .then(|| view! { <RevokeCard session=session.clone() expiring_requests=expiring_requests.clone() me /> });
    let dialog = (session.can_revoke && !ending)
        .then(|| view! { <RevokeDialog session=session.clone() expiring_requests me /> });
    let revoke = (session.can_revoke && !ending).then(|| {
        view! { <Button opens=REVOKE_DIALOG_ID variant=Variant::DangerQuiet icon=Glyph::X>{t!(break_glass_session.end_button)}</Button> }
    });
    let hazard = active.then(|| {
        // The holder's bar already says that the session is active.
        if session.holder.id == me.0 && can_open_requests && session.actions.iter().copied().any(is_in_request_form) {
            let session = session.clone();
            return view! {
                <Card title=t!(break_glass_session.act_title) description=t!(break_glass_session.act_text)><SessionActionButtons session /></Card>
            }
            .into_any();
        }
        let ends = moment.relative_time(session.ends_at);
        view! {
            <Notice tone=Tone::Hazard title=t!(break_glass_session.active_title)>
                <p>{rich!(break_glass_session.active_text, when = ends)}</p>
            </Notice>
        }
        .into_any()
    });
    let end_item = unrecorded_end_item(&session, &timeline, moment);
    let refusals = [form::state_for::<RevokeSession>(), form::state_for::<FinishFollowUp>()];
    let review_live_key = if session.can_review { "review" } else { "" };
    let review = view! {
        <div id="session-review" data-live=review_live_key data-live-unsaid=format!("#{UNSENT_REVIEW_ID}")>
            <SessionReviewCard session=session.clone() owners moment />
        </div>
    };
    // The review form needs room, so it goes in the main column.
    let (wide, beside) = if session.can_review { (Some(review), None) } else { (None, Some(review)) };
    view! {
        <Title text=title.clone() />
        <div class="page">
            <div id="session-head" data-live="" data-live-sessions="">
                <PageHeader title breadcrumb=vec![Crumb::new(t!(break_glass.title), "/break-glass")] badges=badges.into_any() actions=view! { {review_link} {add} {revoke} }.into_any() />
            </div>
            {refusals.into_iter().filter_map(refusal_notice).collect_view()}
            <div id="session-hazard" data-live="">{hazard}</div>
            {end}
            <div id="session-waiting" data-live=""><WaitingRequestsCard requests=waiting me moment /></div>
            <div class="split">
                <div class="stack">
                    <div id="session-facts" data-live=""><SessionFacts session=session.clone() recorded_later can_read_audit moment /></div>
                    <div id="session-bypassed" data-live="">{skipped}</div>
                    <Card title=t!(break_glass_session.timeline_title)>
                        <div id="timeline" data-live=""><Timeline>
                            {dedup_request_refs(timeline).into_iter().map(|event| view! { <EventItem event moment in_session=true /> }).collect_view()}
                            {end_item}
                        </Timeline></div>
                    </Card>
                    {wide}
                </div>
                <aside class="stack" aria-label=t!(break_glass_session.aside_label)>
                    {beside}
                    <div id="session-told" data-live=""><NotifiedMembersCard told /></div>
                </aside>
            </div>
            <div id="dialogs" data-live="">{dialog}</div>
        </div>
    }
}

/// Removes the request reference from an event if the previous event has the same one.
fn dedup_request_refs(mut timeline: Vec<EventView>) -> Vec<EventView> {
    let mut last = None;
    for event in &mut timeline {
        let request = event.request.as_ref().map(|request| request.id);
        if request.is_some() && request == last {
            event.request = None;
        }
        last = request;
    }
    timeline
}

/// Returns a timeline item for the end of a session that has expired, if no event records that yet.
fn unrecorded_end_item(session: &SessionView, timeline: &[EventView], moment: Moment) -> Option<AnyView> {
    let ended_at = session.ended_at?;
    let is_end = |kind| matches!(kind, EventKind::BreakGlassRevoked | EventKind::BreakGlassExpired);
    if timeline.iter().filter_map(|event| event.kind).any(is_end) {
        return None;
    }
    let text = EventDetail::BreakGlassExpired { seconds: session.seconds }.sentence();
    let sentence = view! { <strong>"Countersign"</strong> " " {text} }.into_any();
    let time = moment.full_date(ended_at);
    Some(view! { <TimelineItem icon=Glyph::Hourglass sentence time /> }.into_any())
}

#[component]
fn SessionFacts(
    session: SessionView,
    recorded_later: Option<StatedPeriod>,
    can_read_audit: bool,
    moment: Moment,
) -> impl IntoView {
    let actions = session.actions.iter().copied();
    let actions: Vec<_> = actions
        .map(|action| {
            let key = matches!(action, Action::Custom(_)).then(|| view! { " " <Code>{action.to_string()}</Code> });
            view! { <li>{actions::name(action)} {key}</li> }
        })
        .collect();
    let tokens: Vec<String> = session.tokens.iter().map(|token| reveal_hidden(&token.name).0).collect();
    let ended = session.ended_at.map(|at| match &session.revoked_by {
        Some(_) if was_ended_by_holder(&session) => {
            view! { {rich!(break_glass_session.ended_early, when = moment.full_and_relative(at))} }.into_any()
        }
        Some(by) => {
            view! { {t!(break_glass_session.ended_by, name = reveal_hidden(&by.name).0)} {moment.full_and_relative(at)} }.into_any()
        }
        None => view! { {rich!(break_glass_session.expired, when = moment.full_and_relative(at))} }.into_any(),
    });
    let audit_link = can_read_audit.then(|| {
        view! { <p><a class="link" href=format!("/audit?session={}", session.id)>{t!(break_glass_session.view_in_audit)}</a></p> }
    });
    let revoke_reason = session.revoked_because.clone();
    let length = chrono::TimeDelta::seconds(session.seconds);
    let duration = if ended.is_some() { duration_in_words(length) } else { length_in_words(length) };
    let course = match recorded_later {
        Some(stated) => view! {
            <Fact term=t!(break_glass_record.stated_term)>{rich!(break_glass_record.stated, from = moment.full_date(stated.from), until = moment.full_date(stated.until))}</Fact>
            <Fact term=t!(break_glass_record.recorded_term)>{moment.full_and_relative(session.started_at)}</Fact>
        }
        .into_any(),
        None => view! {
            <Fact term=t!(break_glass_session.tokens_term)>{if tokens.is_empty() { t!(break_glass_session.no_tokens).to_owned() } else { tokens.join(", ") }}</Fact>
            <Fact term=t!(break_glass_session.request_term)><a class="link" href=format!("/approvals/{}", session.request)>{t!(break_glass_session.view_request)}</a></Fact>
            <Fact term=t!(break_glass_session.started_term)>{moment.full_and_relative(session.started_at)}</Fact>
            <Fact term=if ended.is_some() { t!(break_glass_session.ended_term) } else { t!(break_glass_session.ends_term) }>
                {ended.unwrap_or_else(|| moment.full_and_relative(session.ends_at))}
                {(!revoke_reason.is_empty()).then(|| view! { <div class="quote"><Markdown text=revoke_reason.clone() /></div> })}
            </Fact>
            <Fact term=t!(break_glass_session.duration_term)>{duration}</Fact>
        }
        .into_any(),
    };
    view! {
        <Card>
            <Facts>
                <Fact term=t!(break_glass_session.person_term)><Person name=session.holder.name /></Fact>
                <Fact term=t!(break_glass_session.reason_term)><div class="quote"><PlainText text=session.reason /></div></Fact>
                <Fact term=t!(break_glass_session.actions_term)><ul>{actions}</ul></Fact>
                <Fact term=t!(break_glass_session.where_term)>{reveal_hidden(&session.scope_description).0}</Fact>
                {course}
                <Fact term=t!(break_glass_session.id_term)><Code>{session.id.to_string()}</Code> {audit_link}</Fact>
            </Facts>
        </Card>
    }
}

#[component]
fn WaitingRequestsCard(requests: Vec<RequestView>, me: MemberId, moment: Moment) -> impl IntoView {
    let rows = Vec::from_iter(requests.into_iter().map(|request| view! { <RequestRow request me moment /> }));
    (!rows.is_empty()).then(|| {
        view! {
            <Card title=t!(break_glass_session.waiting_title) description=t!(break_glass_session.waiting_text) flush=true>
                <ul class="rows">{rows}</ul>
            </Card>
        }
    })
}

#[component]
fn BypassedRequestsCard(
    requests: Vec<RequestView>,
    roles: BTreeMap<RequestId, IssuedCredentials>,
    hidden: u64,
    me: MemberId,
    moment: Moment,
) -> impl IntoView {
    let description = if hidden > 0 { t!(break_glass_session.private_requests, count = hidden) } else { String::new() };
    let content = if requests.is_empty() && hidden == 0 {
        view! { <EmptyState icon=Glyph::ShieldCheck title=t!(break_glass_session.nothing_skipped_title) text=t!(break_glass_session.nothing_skipped_text) /> }
            .into_any()
    } else {
        let row = |request: RequestView| {
            let bypassed = request.bypass.clone().map(|bypass| bypass.bypassed).unwrap_or_default();
            let role = role_line(&request, roles.get(&request.id), moment);
            view! {
                <RequestRow request me moment />
                {role.map(|line| view! { <li class="bypassed-what">{line}</li> })}
                <li class="bypassed-what"><p>{t!(break_glass_session.skipped_label)}</p> <BypassedList bypassed /></li>
            }
        };
        view! { <ul class="rows">{requests.into_iter().map(row).collect_view()}</ul> }.into_any()
    };
    view! { <Card title=t!(break_glass_session.skipped_title) description flush=true>{content}</Card> }
}

#[component]
fn SessionReviewCard(session: SessionView, owners: Vec<FollowUpOwner>, moment: Moment) -> impl IntoView {
    let due = session
        .review_due
        .map(|due| view! { {rich!(break_glass_session.review_due, when = moment.full_and_relative(due))} });
    let content = match (session.debt, session.review.clone()) {
        (_, Some(review)) => {
            let (tone, verdict) = if review.justified {
                (Tone::Ok, t!(break_glass.justified))
            } else {
                (Tone::Danger, t!(break_glass.not_justified))
            };
            let follow_ups = review.follow_ups.clone();
            view! {
                <div class="grid gap-3">
                    <UnsentReview />
                    <Notice tone title=verdict><p>{t!(break_glass_session.reviewed_by, name = reveal_hidden(&review.by.name).0)} {moment.full_and_relative(review.at)}</p></Notice>
                    <div class="quote"><Markdown text=review.account /></div>
                    {if follow_ups.is_empty() {
                        view! { <p class="text-muted">{t!(break_glass_session.no_follow_ups)}</p> }.into_any()
                    } else {
                        view! { <h3 class="font-medium">{t!(break_glass_session.follow_ups_title)}</h3> <FollowUps follow_ups moment /> }.into_any()
                    }}
                </div>
            }
            .into_any()
        }
        (Debt::None, None) => view! { <p class="text-muted">{t!(break_glass_session.review_later)}</p> }.into_any(),
        (_, None) if session.can_review => view! {
            <p class="mb-3">{rich!(break_glass_session.you_can_review, due)}</p>
            <ReviewForm session=session.id owners />
        }
        .into_any(),
        (_, None) => view! { <p>{rich!(break_glass_session.others_must_review, due)}</p> }.into_any(),
    };
    view! { <Card title=t!(break_glass_session.review_title)>{content}</Card> }
}

#[component]
fn NotifiedMembersCard(told: Vec<AlertedMember>) -> impl IntoView {
    let item = |told: AlertedMember| {
        let read_status = match (told.read, told.alerts) {
            (read, alerts) if read == alerts => t!(break_glass_session.all_read).to_owned(),
            (0, _) => t!(break_glass_session.none_read).to_owned(),
            (read, alerts) => t!(break_glass_session.some_read, read, total = alerts),
        };
        view! { <li class="told"><Person name=told.member.name /> <span class="text-muted text-sm">{read_status}</span></li> }
    };
    let content = if told.is_empty() {
        view! { <p class="text-muted">{t!(break_glass_session.no_one_notified)}</p> }.into_any()
    } else {
        view! { <ul class="grid gap-2">{told.into_iter().map(item).collect_view()}</ul> }.into_any()
    };
    view! { <Card title=t!(break_glass_session.notified_title)>{content}</Card> }
}

#[component]
fn RevokeDialog(session: SessionView, expiring_requests: Vec<RequestView>, me: MemberId) -> impl IntoView {
    let keep = view! { <Button closes=REVOKE_DIALOG_ID variant=Variant::Ghost>{t!(break_glass_session.keep_session)}</Button> }
        .into_any();
    view! {
        <Dialog id=REVOKE_DIALOG_ID title=t!(break_glass_session.end_title)><EndSessionForm session expiring=expiring_requests me cancel=keep /></Dialog>
    }
}

/// The confirmation of [`RevokeDialog`] as a card on the page. Users who end a session from another page are sent here
/// if that would make approvals expire.
#[component]
fn RevokeCard(session: SessionView, expiring_requests: Vec<RequestView>, me: MemberId) -> impl IntoView {
    let href = format!("/break-glass/{}", session.id);
    let keep = view! { <LinkButton href variant=Variant::Ghost>{t!(break_glass_session.keep_session)}</LinkButton> }
        .into_any();
    view! {
        <Card title=t!(break_glass_session.end_title) id="end"><div class="form"><EndSessionForm session expiring=expiring_requests me cancel=keep /></div></Card>
    }
}

/// Renders the error notice of a refused action on the session.
fn refusal_notice(form: FormState) -> Option<impl IntoView> {
    let refused = form.refused?;
    Some(view! { <Notice tone=Tone::Danger live=true title=refused.message /> })
}
