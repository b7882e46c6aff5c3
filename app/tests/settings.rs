//! Rendering tests for the settings pages.

use crate::html::html;
use app::AppError;
use app::components::settings::actions::{HeadlineExample, ReadyMadeActions};
use app::components::settings::{
    DestructiveActionCard, DuplicateNamesNotice, EnvironmentFields, EnvironmentsCard, FreezeCard, TokenRow,
};
use app::form::{self, FormHandle, FormState, RefusedForm, SessionFlash};
use app::moment::Moment;
use app::server_functions::environments::CreateEnvironment;
use chrono::TimeDelta;
use governance::organization::action::{ActionBody, Actions};
use governance::organization::labels::Labels;
use governance::organization::resources::Freeze;
use governance::samples::{ANA, BO, noon};
use governance::wire::Ref;
use governance::wire::directory::ProjectView;
use governance::wire::directory::{EnvironmentView, TokenScope, TokenView};
use leptos::prelude::*;
use uuid::Uuid;

fn moment() -> Moment {
    Moment { now: noon() + TimeDelta::hours(3), zone: governance::timing::zone::Tz::UTC }
}

fn production_environment(freeze: Option<Freeze>) -> EnvironmentView {
    let project = Ref::new(Uuid::from_u128(1), "api");
    EnvironmentView {
        id: Uuid::from_u128(2),
        project,
        name: "production".into(),
        cluster: None,
        freeze,
        aliases: Vec::new(),
        labels: Labels::from([("team".into(), "payments".into())]),
        inherited_labels: Labels::from([("tier".into(), "critical".into())]),
        counts_as: None,
    }
}

fn render_freeze_card(freeze: Option<Freeze>, form: FormState, can_change: bool) -> String {
    let environment = production_environment(freeze);
    html(|| view! { <FreezeCard environment frozen_by="Bo" form=FormHandle::new(form) can_change moment=moment() /> })
}

#[test]
fn frozen_environment_shows_who_froze_it_and_why() {
    let freeze = Freeze { at: noon(), by: BO, reason: "Quarter-end close".into() };
    insta::assert_snapshot!(render_freeze_card(Some(freeze), FormState::default(), true));
}

#[test]
fn freeze_form_is_hidden_without_permission() {
    assert!(!render_freeze_card(None, FormState::default(), false).contains("<form"));
}

#[test]
fn refused_freeze_shows_the_error_and_keeps_the_reason() {
    let refused =
        AppError { details: vec!["Guard requires a reason".into()], ..AppError::new(422, "policy violations") };
    let card = render_freeze_card(
        None,
        FormState { values: vec![("reason".into(), "because".into())], refused: Some(refused) },
        true,
    );
    for part in ["The environment wasn't frozen", "policy violations", "Guard requires a reason", ">because<"] {
        assert!(card.contains(part), "{part} is missing in {card}");
    }
}

#[test]
fn destructive_action_asks_for_confirmation_with_a_descriptive_button() {
    let card = html(|| {
        view! {
            <DestructiveActionCard
                id="delete"
                title="Delete team"
                text="Its members stay."
                question="Delete the team SRE?"
                action="/forms/teams/delete"
                target="7"
            />
        }
    });
    insta::assert_snapshot!(card);
}

#[test]
fn revoked_or_expired_token_cannot_be_revoked_or_rotated() {
    let token = |revoked: bool, days: i64| TokenView {
        id: Uuid::from_u128(3),
        name: "ci".into(),
        prefix: "csn_1234".into(),
        owner: Ref::new(BO.0, "Bo"),
        scopes: vec![TokenScope::RequestsOpen],
        created_at: noon(),
        expires_at: Some(noon() + TimeDelta::days(days)),
        last_used_at: None,
        previous_until: Some(noon() + TimeDelta::days(29)),
        previous_used_at: None,
        revoked_at: revoked.then(noon),
        pipeline: None,
    };
    let row = |token, reader| html(|| view! { <TokenRow token current_user=reader moment=moment() /> });
    let (as_owner, as_other_member) = (row(token(false, 30), BO), row(token(false, 30), ANA));
    assert!(as_owner.contains("Revoke token") && as_owner.contains("Rotate secret"), "{as_owner}");
    assert!(as_owner.contains("The previous secret is valid until"), "{as_owner}");
    assert!(as_owner.contains("Not used since the rotation."), "{as_owner}");
    let used = row(TokenView { previous_used_at: Some(noon()), ..token(false, 30) }, BO);
    assert!(used.contains("Last used ") && !used.contains("Not used"), "{used}");
    assert!(
        as_other_member.contains("Revoke token") && !as_other_member.contains("Rotate secret"),
        "{as_other_member}"
    );
    let (revoked, expired) = (row(token(true, 30), BO), row(token(false, 0), BO));
    assert!(revoked.contains("Revoked") && !revoked.contains("<form"), "{revoked}");
    assert!(expired.contains("Expired") && !expired.contains("<form"), "{expired}");
}

#[test]
fn duplicate_names_are_listed_for_renaming() {
    let things = [("Café", "/teams/1"), ("CAFE\u{301}", "/teams/2"), ("Bar", "/teams/3")];
    let things = things.map(|(name, page)| (name.to_owned(), page.to_owned())).to_vec();
    let rendered = html(move || view! { <DuplicateNamesNotice kind="teams" items=things /> });
    for part in ["2 teams have the same name. Rename one", "/teams/1", "/teams/2"] {
        assert!(rendered.contains(part), "{part} is missing in {rendered}");
    }
    assert!(!rendered.contains("/teams/3"), "{rendered}");
}

#[test]
fn action_form_shows_an_example_headline_with_a_valid_target() {
    let example = |key: &str, targets: &[&str]| {
        let targets = targets.iter().map(|target| (*target).to_owned()).collect();
        let verb = "Change DNS records of".to_owned();
        let action = ActionBody { key: key.to_owned(), verb, targets, ..ActionBody::default() };
        html(move || view! { <HeadlineExample action /> })
    };
    assert!(example("dns.change", &["project"]).contains("Change DNS records of api<"));
    assert!(example("dns.change", &[]).contains("Change DNS records of api / production<"));
    assert!(example("", &[]).contains("Enter a key"));
}

#[test]
fn preset_action_is_offered_until_the_organization_has_it() {
    let offered = |known: Actions| html(move || view! { <ReadyMadeActions existing=known /> });
    let apply = ActionBody { key: "terraform.apply".into(), ..ActionBody::default() }.check().unwrap();
    let (none, one) = (offered(Actions::default()), offered(Actions::new([apply])));
    assert_eq!((none.matches("<form").count(), one.matches("<form").count()), (7, 6), "{none}");
    assert!(none.contains(r#"value="terraform.apply""#) && !one.contains(r#"value="terraform.apply""#), "{one}");
}

#[test]
fn aliases_are_shown_one_per_line() {
    let aliases = vec!["prod/eu".to_owned(), "review/login".to_owned()];
    let form = html(move || {
        view! { <EnvironmentFields form=FormHandle::new(FormState::default()) aliases clusters=Vec::new() /> }
    });
    assert!(form.contains("prod/eu\nreview/login"), "{form}");
}

#[test]
fn labels_are_shown_one_per_line_with_those_inherited_from_the_cluster() {
    let EnvironmentView { labels, inherited_labels: inherited, .. } = production_environment(None);
    let form = html(move || {
        view! { <EnvironmentFields form=FormHandle::new(FormState::default()) labels inherited clusters=Vec::new() /> }
    });
    for part in ["team: payments</textarea>", "From the cluster: tier: critical."] {
        assert!(form.contains(part), "{part} is missing in {form}");
    }
}

#[test]
fn new_environment_errors_link_to_its_own_fields_not_the_projects() {
    let project = ProjectView {
        id: Default::default(),
        slug: String::new(),
        name: String::new(),
        environments: Vec::new(),
        aliases: Vec::new(),
    };
    let refusal = RefusedForm {
        form: form::action::<CreateEnvironment>().to_owned(),
        values: Vec::new(),
        refused: AppError::invalid().field("aliases", "Is taken."),
    };
    let card = html(move || {
        provide_context(SessionFlash { refusal: Some(refusal), ..SessionFlash::default() });
        view! { <EnvironmentsCard project clusters=Vec::new() can_add=true /> }
    });
    assert!(card.contains(r##"href="#new-aliases""##) && card.contains(r#"id="new-aliases""#), "{card}");
}
