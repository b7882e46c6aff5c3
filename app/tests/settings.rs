//! Rendering tests for the settings pages.

use crate::html::html;
use app::Refused;
use app::components::settings::actions::{HeadlineExample, ReadyActions};
use app::components::settings::{Destructive, EnvironmentFields, EnvironmentsCard, FreezeCard, SameNames, TokenRow};
use app::form::{self, Filled, Flash, Refusal, Typed};
use app::moment::Moment;
use app::server_functions::environments::CreateEnvironment;
use chrono::TimeDelta;
use governance::action::{ActionBody, Actions};
use governance::labels::Labels;
use governance::resources::Freeze;
use governance::samples::{ANA, BO, noon};
use governance::wire::Ref;
use governance::wire::directory::{EnvironmentView, ProjectView, TokenScope, TokenView};
use leptos::prelude::*;
use uuid::Uuid;

fn moment() -> Moment {
    Moment { now: noon() + TimeDelta::hours(3), zone: governance::zone::Tz::UTC }
}

fn production(freeze: Option<Freeze>) -> EnvironmentView {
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
    }
}

fn freeze_card(freeze: Option<Freeze>, form: Filled, may: bool) -> String {
    let environment = production(freeze);
    html(|| view! { <FreezeCard environment frozen_by="Bo" form=Typed::new(form) may moment=moment() /> })
}

#[test]
fn a_frozen_environment_says_who_froze_it_and_why() {
    let freeze = Freeze { at: noon(), by: BO, reason: "Quarter-end close".into() };
    insta::assert_snapshot!(freeze_card(Some(freeze), Filled::default(), true));
}

#[test]
fn who_may_not_freeze_finds_no_form() {
    assert!(!freeze_card(None, Filled::default(), false).contains("<form"));
}

#[test]
fn a_freeze_that_was_refused_says_why_and_keeps_the_reason() {
    let refused = Refused { details: vec!["Guard requires a reason".into()], ..Refused::new(422, "policy violations") };
    let card =
        freeze_card(None, Filled { values: vec![("reason".into(), "because".into())], refused: Some(refused) }, true);
    for part in ["The environment wasn't frozen", "policy violations", "Guard requires a reason", ">because<"] {
        assert!(card.contains(part), "{part} is missing in {card}");
    }
}

#[test]
fn a_destructive_step_asks_first_and_its_button_names_what_it_does() {
    let card = html(|| {
        view! {
            <Destructive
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
fn a_token_that_ended_can_be_neither_revoked_nor_rotated() {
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
    let row = |token, reader| html(|| view! { <TokenRow token reader moment=moment() /> });
    let (mine, anothers) = (row(token(false, 30), BO), row(token(false, 30), ANA));
    assert!(mine.contains("Revoke token") && mine.contains("Rotate secret"), "{mine}");
    assert!(mine.contains("The previous secret is valid until"), "{mine}");
    assert!(mine.contains("Not used since the rotation."), "{mine}");
    let used = row(TokenView { previous_used_at: Some(noon()), ..token(false, 30) }, BO);
    assert!(used.contains("Last used ") && !used.contains("Not used"), "{used}");
    assert!(anothers.contains("Revoke token") && !anothers.contains("Rotate secret"), "{anothers}");
    let (revoked, expired) = (row(token(true, 30), BO), row(token(false, 0), BO));
    assert!(revoked.contains("Revoked") && !revoked.contains("<form"), "{revoked}");
    assert!(expired.contains("Expired") && !expired.contains("<form"), "{expired}");
}

#[test]
fn things_with_the_same_name_are_listed_for_renaming() {
    let things = [("Café", "/teams/1"), ("CAFE\u{301}", "/teams/2"), ("Bar", "/teams/3")];
    let things = things.map(|(name, page)| (name.to_owned(), page.to_owned())).to_vec();
    let told = html(move || view! { <SameNames kind="teams" things /> });
    for part in ["2 teams have the same name. Rename one", "/teams/1", "/teams/2"] {
        assert!(told.contains(part), "{part} is missing in {told}");
    }
    assert!(!told.contains("/teams/3"), "{told}");
}

#[test]
fn an_action_shows_how_requests_read_on_a_target_that_it_can_have() {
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
fn a_ready_made_action_is_offered_until_the_organization_has_it() {
    let offered = |known: Actions| html(move || view! { <ReadyActions known /> });
    let apply = ActionBody { key: "terraform.apply".into(), ..ActionBody::default() }.check().unwrap();
    let (none, one) = (offered(Actions::default()), offered(Actions::new([apply])));
    assert_eq!((none.matches("<form").count(), one.matches("<form").count()), (7, 6), "{none}");
    assert!(none.contains(r#"value="terraform.apply""#) && !one.contains(r#"value="terraform.apply""#), "{one}");
}

#[test]
fn other_names_stand_one_per_line() {
    let aliases = vec!["prod/eu".to_owned(), "review/login".to_owned()];
    let form = html(move || {
        view! { <EnvironmentFields form=Typed::new(Filled::default()) aliases clusters=Vec::new() /> }
    });
    assert!(form.contains("prod/eu\nreview/login"), "{form}");
}

#[test]
fn labels_stand_one_per_line_and_those_of_the_cluster_are_named() {
    let EnvironmentView { labels, inherited_labels: inherited, .. } = production(None);
    let form = html(move || {
        view! { <EnvironmentFields form=Typed::new(Filled::default()) labels inherited clusters=Vec::new() /> }
    });
    for part in ["team: payments</textarea>", "From the cluster: tier: critical."] {
        assert!(form.contains(part), "{part} is missing in {form}");
    }
}

#[test]
fn what_is_wrong_with_a_new_environment_leads_to_its_own_fields_and_not_to_those_of_the_project() {
    let project = ProjectView {
        id: Uuid::from_u128(1),
        slug: "api".into(),
        name: "API".into(),
        environments: Vec::new(),
        aliases: Vec::new(),
    };
    let refusal = Refusal {
        form: form::action::<CreateEnvironment>().to_owned(),
        values: Vec::new(),
        refused: Refused::invalid().field("aliases", "Is taken."),
    };
    let card = html(move || {
        provide_context(Flash { refusal: Some(refusal), ..Flash::default() });
        view! { <EnvironmentsCard project clusters=Vec::new() may=true /> }
    });
    assert!(card.contains(r##"href="#new-aliases""##) && card.contains(r#"id="new-aliases""#), "{card}");
}
