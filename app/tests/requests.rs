//! Rendering tests for the inbox and the request page.

use crate::html::html;
use app::components::markdown::Markdown;
use app::components::payload::{PayloadCard, RenderedPayload, ViewerOptions};
use app::components::requests::changes_requested::find_change_request;
use app::components::requests::checks::{CheckFacts, Checks};
use app::components::requests::decision::DecisionCard;
use app::components::requests::outcome::OutcomeCard;
use app::components::requests::policies::PolicyList;
use app::components::requests::preview_result::RequestPreviewResult;
use app::components::requests::progress::ApprovalProgress;
use app::components::requests::row::RequestRow;
use app::components::requests::upcoming::NextReminderLine;
use app::form::FormState;
use app::moment::Moment;
use app::server_functions::requests::{GatePreview, PreviewedPolicy};
use app::session::AvailableFactors;
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::MemberId;
use governance::request::ReviewInput;
use governance::request::Verdict;
use governance::samples::{ANA, BO, DI, EL, SRE, facts, noon, request_input};
use governance::wire::Ref;
use governance::wire::delegations::Absence;
use governance::wire::events::EventView;
use governance::wire::requests::{
    PolicyProgress, RequestContext, RequestProgress, RequestRef, RequestView, RequestWithContext, UncountedApproval,
    UpcomingView, Viewer,
};
use governance::{Gate, Payload, Request, Violation};
use leptos::prelude::*;
use proptest::prelude::{prop_assert, prop_assert_eq, proptest};
use serde_json::json;
use uuid::Uuid;

fn moment() -> Moment {
    Moment { now: noon() + TimeDelta::minutes(12), zone: governance::timing::zone::Tz::UTC }
}

/// Returns the sample member El's request for production, as `member` sees it after `approvals`.
fn request_view_for(member: MemberId, approvals: &[MemberId]) -> RequestView {
    with_progress(member, approvals).view
}

fn render_checks(request: RequestWithContext, can_run: bool) -> String {
    let mut facts = CheckFacts::new(request, ANA, moment());
    facts.rights.can_run = can_run;
    html(|| view! { <Checks facts /> })
}

/// Like [`request_view_for`], with the progress in its context.
fn with_progress(member: MemberId, approvals: &[MemberId]) -> RequestWithContext {
    let facts = facts();
    let mut request = Request::open(request_input(), &facts, noon()).unwrap().request;
    for by in approvals {
        request = request
            .review(ReviewInput::new(*by, Verdict::Approve).with_comment("Read it."), &facts, noon())
            .unwrap()
            .request;
    }
    let viewer = Viewer { member, token: false };
    let view = RequestView::new(&request, None, &facts, viewer, "https://countersign.example", moment().now);
    let context =
        RequestContext { progress: RequestProgress::new(&request, None, &facts.roster), ..RequestContext::default() };
    RequestWithContext { view, context }
}

#[test]
fn earlier_request_for_changes_is_shown_once_the_author_of_a_later_one_approves() {
    let change_request = |sequence, by: MemberId| EventView {
        id: Uuid::nil(),
        sequence,
        at: noon(),
        actor: Some(Ref::new(by.0, "Someone")),
        token: None,
        kind: Some(EventKind::RequestCommented),
        subject: "#42".into(),
        request: None,
        session: None,
        resource: None,
        sentence: "requested changes".into(),
        text: None,
        prominent: false,
        detail: json!({ "changesRequested": true }),
        hash: String::new(),
    };
    let review = EventView { kind: Some(EventKind::RequestReviewed), detail: json!({}), ..change_request(3, BO) };
    let timeline = [change_request(1, ANA), change_request(2, BO), review];
    let named = |events| find_change_request(&request_view_for(EL, &[]), events).map(|event| event.sequence);
    assert_eq!(named(&timeline[..2]), Some(2));
    assert_eq!(named(&timeline), Some(1), "Bo approved, and Ana still waits");
}

#[test]
fn inbox_row_shows_action_target_requester_progress_and_eligibility() {
    let row = html(|| view! { <RequestRow request=with_progress(ANA, &[BO]) me=ANA moment=moment() /> });
    insta::assert_snapshot!(row);
}

#[test]
fn inbox_row_has_a_checkbox_only_in_bulk_mode_for_eligible_approvers() {
    let line = |me, choose| {
        html(|| view! { <RequestRow request=request_view_for(me, &[]) me moment=moment() selectable=choose /> })
    };
    let box_ = line(ANA, true);
    assert!(box_.contains(r#"type="checkbox" form="selection" name="request""#), "{box_}");
    assert!(box_.contains(r#"data-action="release.deploy" data-digest="sha256:"#), "{box_}");
    assert!(box_.contains("Select #42"), "{box_}");
    assert!(!line(ANA, false).contains("checkbox"));
    assert!(!line(EL, true).contains("checkbox"), "the requester cannot approve");
}

#[test]
fn inbox_row_warns_when_the_request_expires_soon() {
    let line = |hours| {
        let request = request_view_for(ANA, &[]);
        let at = Moment { now: request.expires_at.unwrap() - TimeDelta::hours(hours), ..moment() };
        html(|| view! { <RequestRow request me=ANA moment=at /> })
    };
    assert!(line(5).contains("Expires") && line(5).contains("in 5 hours"), "{}", line(5));
    assert!(!line(25).contains("Expires"));
}

#[test]
fn right_to_left_names_are_isolated_and_bidi_overrides_are_revealed() {
    let mut request = request_view_for(ANA, &[]);
    request.requester.name = "\u{5d3}\u{5e0}\u{5d4}\u{202e}".into();
    let row = html(|| view! { <RequestRow request me=ANA moment=moment() /> });
    assert!(row.contains("<bdi>\u{5d3}\u{5e0}\u{5d4}⟨U+202E⟩</bdi>"), "{row}");
    assert!(
        row.contains(r#"<bdi>api</bdi>"#) && row.contains(r#"<bdi class="row-environment">production</bdi>"#),
        "{row}"
    );
}

#[test]
fn inbox_row_explains_why_the_viewer_cannot_approve() {
    let line = |me, approvals: &[MemberId]| {
        html(|| view! { <RequestRow request=request_view_for(me, approvals) me moment=moment() /> })
    };
    let own = line(EL, &[]);
    assert!(own.contains("Your request"), "{own}");
    assert!(own.contains("You can't approve your own request."), "{own}");
    assert!(line(BO, &[BO]).contains("You approved"));
}

#[test]
fn policy_card_shows_why_it_applies_its_progress_and_approvers() {
    let request = request_view_for(ANA, &[BO]);
    let card = html(|| view! { <PolicyList policies=request.policies observed=request.observed pending=true /> });
    insta::assert_snapshot!(card);
}

#[test]
fn policy_card_of_many_explains_those_that_wait_and_names_all() {
    let waiting = request_view_for(ANA, &[BO]).policies.remove(0);
    let numbered =
        |number| PolicyProgress { name: format!("Gate {number}."), satisfied: number < 39, ..waiting.clone() };
    let card =
        html(|| view! { <PolicyList policies={(0..40).map(numbered).collect()} observed=Vec::new() pending=true /> });

    let (explained, named) = card.split_once("25 more policies").unwrap();
    assert!(explained.find("Gate 39.").unwrap() < explained.find("Gate 0.").unwrap(), "{card}");
    assert_eq!([explained, named].map(|part| part.matches(">Gate ").count()), [15, 25]);
}

#[test]
fn policy_card_warns_if_the_policy_is_unsatisfiable() {
    let mut facts = facts();
    facts.policies.policies[0].template.quorum.required_team_ids = [governance::samples::DATA, SRE].into();
    let request = Request::open(request_input(), &facts, noon()).unwrap().request;
    let viewer = Viewer { member: DI, token: false };
    let request = RequestView::new(&request, None, &facts, viewer, "", moment().now);
    let card = html(|| view! { <PolicyList policies=request.policies observed=request.observed pending=true /> });
    assert!(card.contains("Not enough people can approve this: needs 1 more member of data"), "{card}");
}

#[test]
fn superseded_request_with_full_quorum_needs_a_new_approval() {
    let needs_new_approval = |satisfied: bool, replaced: bool| {
        let mut request = with_progress(ANA, &[BO]);
        request.view.superseded_by = replaced.then_some(RequestRef { id: request.id, number: 43 });
        for policy in &mut request.view.policies {
            policy.satisfied = satisfied;
        }
        render_checks(request, false).contains("needs a new approval")
    };
    assert!(needs_new_approval(true, true));
    assert!(!needs_new_approval(false, true) && !needs_new_approval(true, false));
}

#[test]
fn policy_card_shows_who_can_complete_the_quorum() {
    let facts = facts();
    let request = Request::open(request_input(), &facts, noon()).unwrap().request;
    let viewer = Viewer { member: DI, token: false };
    let view =
        RequestView::new(&request, None, &facts, viewer, "", moment().now).with_finish(&request, DI, &facts.roster);
    let card = html(|| {
        view! { <PolicyList policies=view.policies observed=view.observed pending=true finish=view.finish /> }
    });
    assert!(card.contains("Can be completed by:") && card.contains("Ana, and one of Bo, Cy or Di"), "{card}");
}

#[test]
fn upcoming_reminder_or_escalation_is_shown_with_its_time() {
    let line = |team: Option<Ref>| {
        let upcoming = UpcomingView { at: noon() + TimeDelta::hours(4), team };
        html(|| view! { <NextReminderLine upcoming moment=moment() /> })
    };
    insta::assert_snapshot!(line(None));
    assert!(line(Some(Ref::new(SRE.0, "SRE"))).contains("Escalates to SRE"));
}

#[test]
fn enough_approvals_without_a_required_role_are_not_shown_as_done() {
    // Bo and Di give two approvals from two teams, including SRE. The required org role tech-lead is still missing.
    let request = with_progress(ANA, &[BO, DI]);
    let standing = ApprovalProgress::from_request(&request).unwrap();
    assert_eq!((standing.done, standing.total), (1, 2), "only one of the two brought it closer");
    assert_eq!((standing.met, standing.waiting), (vec!["SRE".to_owned()], vec!["tech-lead".to_owned()]));
    assert!(!request.policies[0].satisfied);
}

#[test]
fn what_is_missing_stands_above_warnings_and_notes() {
    let mut request = with_progress(ANA, &[BO]);
    request.context.co_requester = Some(Ref::new(DI.0, "Di"));
    request.context.warnings = vec!["You started this job.".to_owned()];
    let checks = render_checks(request, false);
    let positions = ["tech-lead", "You started this job.", "Di also counts"].map(|text| checks.find(text).unwrap());
    assert!(positions.is_sorted(), "{checks}");
}

#[test]
fn decision_card_shows_a_plain_form_or_why_the_viewer_cannot_review() {
    let card = |me, approvals: &[MemberId]| {
        html(|| view! { <DecisionCard request=request_view_for(me, approvals) me form=FormState::default() /> })
    };
    let form = card(ANA, &[]);
    assert!(form.contains(r#"action="/forms/requests/review""#) && form.contains(r#"method="post""#), "{form}");
    assert!(form.contains(r#"name="verdict" value="approve""#), "{form}");
    let own = card(EL, &[]);
    assert!(!own.contains("<form") && own.contains("You can't approve your own request"), "{own}");
    let approved = card(BO, &[BO]);
    assert!(approved.contains("Withdraw approval"), "{approved}");
}

#[test]
fn step_up_approval_offers_the_methods_the_viewer_has_set_up() {
    let card = |available: Option<AvailableFactors>| {
        html(
            || view! { <DecisionCard request=request_view_for(ANA, &[]) me=ANA form=FormState::default() step_up=available /> },
        )
    };
    let none = card(None);
    assert!(!none.contains(r#"name="code""#) && !none.contains("<passkey-step"), "{none}");
    let code = card(Some(AvailableFactors { code: true, passkey: false }));
    assert!(code.contains(r#"name="code""#) && !code.contains("<passkey-step"), "{code}");
    let passkey = card(Some(AvailableFactors { code: false, passkey: true }));
    assert!(!passkey.contains(r#"name="code""#) && passkey.contains(r#"only="approve""#), "{passkey}");
    let neither = card(Some(AvailableFactors::default()));
    assert!(neither.contains("Add a passkey or an authenticator app"), "{neither}");
}

#[test]
fn approved_request_shows_how_to_claim_it() {
    let request = request_view_for(EL, &[BO, ANA]);
    // Bo's approval counts for the team platform, and Ana's for the team SRE.
    let card = html(|| view! { <OutcomeCard request claimed_by=None can_open_requests=true moment=moment() /> });
    insta::assert_snapshot!(card);
}

#[test]
fn blocked_request_for_an_executor_says_that_the_executor_runs_it() {
    let executor = serde_json::from_value(json!({ "of": "project api", "host": "deploy.example.com" })).unwrap();
    let blocked_by = vec![Violation::newer_released(45)];
    let request = RequestView { blocked_by, executor, via_token: true, ..request_view_for(EL, &[BO, ANA]) };
    let card = html(|| view! { <OutcomeCard request claimed_by=None can_open_requests=true moment=moment() /> });
    assert!(card.contains("The executor of project api runs this") && !card.contains("pipeline"), "{card}");
}

#[test]
fn blocked_approved_request_shows_the_violation_instead_of_success() {
    let card = |violation, can_cancel| {
        let request = RequestView { blocked_by: vec![violation], can_cancel, ..request_view_for(EL, &[BO, ANA]) };
        let checks = render_checks(request.clone().into(), can_cancel);
        html(|| view! { <OutcomeCard request claimed_by=None can_open_requests=true moment=moment() /> }) + &checks
    };
    let gone = card(Violation::target_gone(), true);
    assert!(gone.contains("can&#39;t run now") || gone.contains("can't run now"), "{gone}");
    assert!(gone.contains("The target no longer exists."), "{gone}");
    assert!(!gone.contains("Allow this superseded request"), "{gone}");
    let allow = r#"action="/forms/requests/allow-older""#;
    assert!(card(Violation::newer_released(45), true).contains(allow));
    assert!(!card(Violation::newer_released(45), false).contains(allow), "only who can claim it can allow it");
}

#[test]
fn policy_card_shows_which_approvals_do_not_count_and_why() {
    let mut request = request_view_for(ANA, &[BO]);
    let uncounted = UncountedApproval { by: Ref::new(BO.0, "Bo"), reason: "is deactivated".into() };
    request.policies[0].uncounted = vec![uncounted];
    let card = html(|| view! { <PolicyList policies=request.policies observed=request.observed pending=true /> });
    assert!(card.contains("Bo approved, but is deactivated."), "{card}");
}

#[test]
fn policies_are_expanded_if_no_one_else_can_approve() {
    let is_expanded = |request| render_checks(request, false).contains(r#"<details id="check-policies" open"#);
    let mut request = with_progress(ANA, &[BO]);
    assert!(!is_expanded(request.clone()));
    request.view.policies[0].eligible.clear();
    assert!(is_expanded(request));
}

/// Renders the payload card with the display options in the URL query `query`.
pub(crate) fn render_payload_card(payload: &Payload, query: &str) -> String {
    let pairs: Vec<(&str, &str)> = query.split('&').filter_map(|pair| pair.split_once('=')).collect();
    let value = |key: &str| pairs.iter().find(|(k, _)| *k == key).map(|(_, value)| (*value).to_owned());
    let shown = RenderedPayload::new(payload, ViewerOptions::from_query("/approvals/1", "", value));
    let digest = payload.digest();
    html(|| view! { <PayloadCard rendered=Some(shown) digest download_url="/approvals/1/payload".to_owned() /> })
}

#[test]
fn purged_payload_shows_a_notice_and_its_digest() {
    let digest = text_payload("text/plain", "replicas: 3", None).digest();
    let card = |removed: &str| {
        html(|| view! { <PayloadCard rendered=None digest download_url=String::new() removed=removed.to_owned() /> })
    };
    let notice = "Removed on 3 May 2027 after 12 months. The digest stays.";
    let removed = card(notice);
    assert!(removed.contains(notice) && removed.contains(&digest.to_string()), "{removed}");
    assert!(card("").contains("No details were attached."));
}

#[test]
fn an_empty_payload_comes_with_a_warning() {
    for (text, is_warned) in [("", true), ("a", false)] {
        let payload = Payload::Text { media_type: "text/plain".into(), text: text.into(), before: None };
        assert_eq!(render_payload_card(&payload, "").contains("The payload is empty"), is_warned);
    }
}

/// Returns the text of the HTML, without tags or line breaks.
pub(crate) fn strip_tags(card: &str) -> String {
    let mut text = String::new();
    let mut inside = false;
    for c in card.replace('\n', "").chars() {
        match c {
            '<' => inside = true,
            '>' => inside = false,
            c if !inside => text.push(c),
            _ => {}
        }
    }
    text
}

pub(crate) fn text_payload(media_type: &str, text: &str, before: Option<&str>) -> Payload {
    Payload::Text { media_type: media_type.into(), text: text.into(), before: before.map(Into::into) }
}

#[test]
fn changed_payload_renders_as_unified_diff_split_diff_or_full_text() {
    let before = "name: api\nimage: api:1.4.1\n";
    let payload = text_payload("application/yaml", "name: api\nimage: api:1.4.2\u{202e}\n", Some(before));
    let unified = render_payload_card(&payload, "");
    insta::assert_snapshot!(unified);
    assert!(strip_tags(&unified).contains("1 character would be invisible"), "{unified}");
    let sides = render_payload_card(&payload, "diff=split");
    insta::assert_snapshot!("a_change_side_by_side", sides);
    let whole = render_payload_card(&payload, "as=whole");
    assert!(whole.contains(r##"<a id="L2" href="#L2" tabindex="-1">2</a>"##), "{whole}");
    assert!(strip_tags(&whole).contains("image: api:1.4.2⟨U+202E⟩"), "{whole}");
}

#[test]
fn json_is_formatted_highlighted_and_foldable() {
    let payload = text_payload("application/json", r#"{"a":{"b":[1,true]},"a":"x"}"#, None);
    insta::assert_snapshot!(render_payload_card(&payload, ""));
    let folded = render_payload_card(&payload, "fold=all");
    assert_eq!(folded.matches("<details open>").count(), 1, "all but the outermost fold: {folded}");
    assert_eq!(
        render_payload_card(&payload, "fold=all&line=4").matches("<details open>").count(),
        3,
        "what holds the line is open"
    );
    let sent = render_payload_card(&payload, "as=sent");
    assert!(strip_tags(&sent).contains(r#"{"a":{"b":[1,true]},"a":"x"}"#), "{sent}");
}

#[test]
fn reordered_json_keys_are_not_a_change() {
    let payload = text_payload("application/json", r#"{"b":1,"a":2}"#, Some(r#"{"a":2, "b":1}"#));
    let same = strip_tags(&render_payload_card(&payload, ""));
    assert!(same.contains("Nothing changes") && same.contains("the order of keys"), "{same}");
    assert!(strip_tags(&render_payload_card(&payload, "as=sent")).contains(r#"{"b":1,"a":2}"#));
    let other = text_payload("application/json", r#"{"b":1,"a":3}"#, Some(r#"{"a":2, "b":1}"#));
    assert!(
        render_payload_card(&other, "").contains(r#"<mark class="n">3</mark>"#),
        "{}",
        render_payload_card(&other, "")
    );
}

#[test]
fn patch_payload_is_rendered_as_a_diff() {
    let patch = "--- a/x.yaml\n+++ b/x.yaml\n@@ -3 +3 @@\n-image: api:1\n+image: api:2\n";
    for media_type in ["text/x-diff", "text/plain"] {
        let unified = render_payload_card(&text_payload(media_type, patch, None), "");
        assert!(unified.contains(r##"<a id="L5" href="#L5" tabindex="-1">3</a>"##), "{unified}");
        assert!(unified.contains(r#"<mark class="s">2</mark>"#), "{unified}");
        let sides = render_payload_card(&text_payload(media_type, patch, None), "diff=split");
        assert!(sides.contains("diff-sides"), "{sides}");
        let whole = render_payload_card(&text_payload(media_type, patch, None), "as=whole");
        assert!(strip_tags(&whole).contains("+image: api:2"), "{whole}");
    }
    let broken = render_payload_card(&text_payload("text/x-diff", "@@ -3 +3 @@\n-image", None), "");
    assert!(strip_tags(&broken).contains("@@ -3 +3 @@"), "{broken}");
}

#[test]
fn link_to_a_line_reveals_it_on_a_later_page_or_in_folded_or_omitted_lines() {
    let long: String = (1..=5_000).map(|line| format!("line {line}\n")).collect();
    let part = render_payload_card(&text_payload("text/plain", &long, None), "line=4321");
    assert!(part.contains(r##"class="line line-sought""##) && part.contains(r#"id="L4321""#), "{}", &part[..2_000]);
    assert!(strip_tags(&part).contains("Lines 4,001 to 4,400 of 5,000, part 11 of 13"));
    let after = long.replace("line 10\n", "line ten\n").replace("line 60\n", "line sixty\n");
    let payload = text_payload("text/plain", &after, Some(&long));
    let folded = render_payload_card(&payload, "line=A40");
    assert!(folded.contains(r#"<details open class="diff-folded">"#), "the fold that holds it is open");
    let gap = render_payload_card(&payload, "line=B4321");
    assert!(gap.contains(r#"id="B4321""#) && gap.contains("line-sought"), "the run that was left out is shown");
    let link = r#"href="/approvals/1?context=all&amp;line=A64#A64""#;
    assert!(render_payload_card(&payload, "").contains(link), "{}", render_payload_card(&payload, ""));
}

#[test]
fn large_payloads_give_bounded_pages_and_lose_no_characters() {
    // Twice the bytes of a part, and far beyond the limits for rows, depth and highlighting.
    const LARGE: usize = 128 * 1024;
    // Too many lines to diff, or too many bytes for a page even without markup.
    const HUGE: usize = 1024 * 1024;
    let keys: String = (0..10_000).map(|key| format!("\"key {key}\":{key},")).collect();
    let hostile: Vec<(&str, String)> = vec![
        ("application/json", format!("{{{keys}\"end\":0}}")),
        ("application/json", "[".repeat(LARGE)),
        ("application/json", format!("[{}0]", "1,".repeat(LARGE / 2))),
        ("application/yaml", "- ".repeat(LARGE / 2)),
        ("application/yaml", "a: {".repeat(LARGE / 4)),
        ("application/yaml", (0..600).map(|level| format!("{}a:\n", " ".repeat(level))).collect()),
        ("text/plain", "\u{202e}".repeat(LARGE / 3)),
        ("text/plain", "<".repeat(HUGE)),
        ("text/plain", "\n".repeat(HUGE)),
        ("text/x-diff", format!("@@ -1,{0} +1,0 @@\n{1}", LARGE / 3, "-a\n".repeat(LARGE / 3))),
    ];
    let check = |media_type: &str, content: String| {
        let label = format!("{media_type} {:?}", content.chars().take(8).collect::<String>());
        let first = render_payload_card(&text_payload(media_type, &content, None), "");
        assert!(first.len() < 1_500_000, "{label}: {} bytes", first.len());
        let changed = text_payload(media_type, &content, Some(&content.replacen('a', "b", 1)));
        let diff = render_payload_card(&changed, "diff=split");
        assert!(diff.len() < 1_500_000, "{label}: {} bytes", diff.len());
    };
    // In parallel, because this takes longer than all other tests together.
    std::thread::scope(|scope| {
        for (media_type, content) in hostile {
            scope.spawn(move || check(media_type, content));
        }
    });
    // The parts of one very long line add up to the whole line.
    let line: String = (0..60_000).map(|number| format!("{number},")).collect();
    let payload = text_payload("text/plain", &line, None);
    let mut read = String::new();
    let mut part = 0;
    loop {
        part += 1;
        let card = render_payload_card(&payload, &format!("part={part}"));
        let codes = card.split("<code>").skip(1).filter_map(|rest| rest.split("</code>").next());
        read.extend(codes);
        if !card.contains("Next part") {
            break;
        }
    }
    assert!(part > 3 && read == line, "{part} parts");
}

#[test]
fn user_text_is_rendered_as_a_safe_subset_of_markdown() {
    let written = "**Fix** the *checkout*: `api`\nhttps://ci.example/1, [here](https://ci.example/2)\n\n# Big\n\n> 1. one\n\n```\n<b>\n```\n\n<img src=x onerror=y> [no](javascript:alert) ![pic](https://x.example/p.png) a\u{200b}b";
    insta::assert_snapshot!(html(|| view! { <Markdown text=written /> }));
}

proptest! {
    /// No input produces a tag, attribute or URL scheme outside the allowlist.
    #[test]
    fn markdown_renders_only_allowed_tags(written in "([\\[\\]()<>!*_`#\"'=&:/ \n-]|https://|javascript:|data:|onclick=|<script>|<img src=x>|a|1\\.|\\PC){0,40}") {
        let shown = Owner::new().with(|| view! { <Markdown text=written /> }.to_html());
        for tag in shown.split('<').skip(1).filter(|tag| !tag.starts_with('/')) {
            let tag = tag.split('>').next().unwrap_or_default().trim_end_matches('/').trim();
            let (name, rest) = tag.split_once(' ').unwrap_or((tag, ""));
            let allowed = ["div", "p", "br", "strong", "em", "code", "pre", "ul", "ol", "li", "blockquote", "a", "hr", "!"];
            prop_assert!(allowed.contains(&name), "{tag} in {shown}");
            match name {
                "a" => {
                    let address = rest.split("href=\"").nth(1).and_then(|rest| rest.split('"').next()).unwrap_or_default();
                    let lower = address.to_lowercase();
                    prop_assert!(["http://", "https://", "mailto:"].iter().any(|s| lower.starts_with(s)), "{tag}");
                    prop_assert!(rest.contains("rel=\"noopener nofollow\""), "{tag}");
                    prop_assert_eq!(rest.matches('=').count() - address.matches('=').count(), 3, "{}", tag);
                }
                "ol" => prop_assert!(rest.is_empty() || rest.starts_with("start=\""), "{tag}"),
                "div" => prop_assert!(rest.is_empty() || rest == "class=\"markdown\"", "{tag}"),
                "code" => prop_assert!(rest.is_empty() || rest == "class=\"code-inline\"", "{tag}"),
                _ => prop_assert!(rest.is_empty(), "{tag}"),
            }
        }
    }
}

#[test]
fn delegate_sees_and_chooses_on_whose_behalf_they_review() {
    let card = |names: &[(MemberId, &str)]| {
        let mut request = request_view_for(ANA, &[]);
        request.can_approve.names = names.iter().map(|(id, name)| Ref::new(id.0, *name)).collect();
        let row = html(|| view! { <RequestRow request=request.clone() me=ANA moment=moment() /> });
        (html(|| view! { <DecisionCard request me=ANA form=FormState::default() /> }), row.contains("For Bo"))
    };
    let (own, marked) = card(&[]);
    assert!(!own.contains("onBehalfOf") && !marked, "{own}");
    let (both, marked) = card(&[(ANA, "Ana"), (BO, "Bo")]);
    assert!(both.contains("<select") && both.contains(r#"name="onBehalfOf""#) && !marked, "{both}");
    assert!(both.contains("For myself") && both.contains("For Bo"), "{both}");
    let (only, marked) = card(&[(BO, "Bo")]);
    assert!(!only.contains("<select") && only.contains(r#"name="onBehalfOf""#) && marked, "{only}");
    assert!(only.contains("You decide for Bo, who is away."), "{only}");
}

#[test]
fn request_preview_names_the_policies_and_approvers() {
    let policy = PreviewedPolicy {
        policy: Ref::new(uuid::Uuid::nil(), "Production Deploy Gate"),
        observed: false,
        quorum: "2 approvals from 2 different teams".into(),
        eligible: vec!["Ana".into(), "Bo".into()],
        away: vec![Absence {
            member: Ref::new(ANA.0, "Ana"),
            until: "2026-01-09".parse().unwrap(),
            delegate: Some(Ref::new(BO.0, "Bo")),
        }],
        infeasible: Vec::new(),
    };
    let others = vec![("Off-Hours doesn't apply".into(), "it is 12:00".into())];
    let preview = GatePreview {
        lacks_only_reason: false,
        gate: Gate::Pending,
        policies: vec![policy],
        finish: None,
        freezes: Vec::new(),
        violations: Vec::new(),
        unmatched_policies: others,
        executor_description: "You run it yourself.".into(),
    };
    let rendered = html(|| view! { <RequestPreviewResult preview /> });
    assert!(rendered.contains("1 policy applies.") && rendered.contains("Can approve: Ana, Bo."), "{rendered}");
    assert!(rendered.contains("Ana is away until 9 January 2026. Bo can approve for Ana."), "{rendered}");
    assert!(
        rendered.contains("Show 1 policy that doesn't apply") && rendered.contains("You run it yourself."),
        "{rendered}"
    );
}

#[test]
fn request_preview_names_the_policies_and_freezes_break_glass_skips() {
    let bypassed = |policies: Vec<PreviewedPolicy>, freezes: &[&str]| {
        let freezes = freezes.iter().map(|freeze| (*freeze).to_owned()).collect();
        let preview = GatePreview {
            lacks_only_reason: false,
            gate: Gate::Bypassed,
            policies,
            finish: None,
            freezes,
            violations: Vec::new(),
            unmatched_policies: Vec::new(),
            executor_description: String::new(),
        };
        html(|| view! { <RequestPreviewResult preview /> })
    };
    let frozen = "production is frozen: Quarter end";
    let alone = bypassed(Vec::new(), &[frozen]);
    assert!(alone.contains("skips a freeze. production is frozen: Quarter end."), "{alone}");
    let policy = || PreviewedPolicy {
        policy: Ref::new(uuid::Uuid::nil(), "Gate"),
        observed: false,
        quorum: "1 approval".into(),
        eligible: Vec::new(),
        away: Vec::new(),
        infeasible: Vec::new(),
    };
    assert!(bypassed(vec![policy(), policy()], &[]).contains("skips 2 policies."));
    assert!(bypassed(vec![policy()], &[frozen, frozen]).contains("skips 1 policy and 2 freezes."));
}
