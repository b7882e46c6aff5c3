//! Text search, which must give the same results on SQLite and PostgreSQL.

use crate::support::world_with_cast;
use governance::Place;
use governance::wire::requests::{OpenBody, TargetBody};
use serde_json::json;
use service::actions;
use service::page::PageRequest;
use service::requests::{self, RequestQuery};
use service::search::search;

#[tokio::test]
async fn search_matches_non_ascii_letters_and_treats_wildcards_literally() {
    let (world, cast) = world_with_cast().await;
    let reasons = ["Ölçüm servisini güncelle", "ÄRGER mit 100% CPU", "Fix a_b", "C:\\temp", "Οδόστρωμα προσθήκη"];
    for reason in reasons {
        let target = TargetBody { project: Some("api".into()), environment: Some("staging".into()), cluster: None };
        let body = OpenBody { action: "release.deploy".into(), target, reason: reason.into(), ..OpenBody::default() };
        requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap();
    }
    let found = async |text: &str| {
        let filter = RequestQuery { text: Some(text.into()), ..RequestQuery::default() };
        let page = requests::list(&world.system, &cast.el, &filter, &PageRequest::default()).await.unwrap();
        page.items.into_iter().map(|request| request.reason).collect::<Vec<_>>()
    };
    for (text, reason) in [
        ("Ölçüm", reasons[0]),
        ("güncelle", reasons[0]),
        ("o\u{308}lçu\u{308}m", reasons[0]),
        ("ÄRGER", reasons[1]),
        ("a\u{308}rger", reasons[1]),
        ("100%", reasons[1]),
        ("cpu", reasons[1]),
        ("FIX A_B", reasons[2]),
        ("c:\\TEMP", reasons[3]),
        ("ΠΡΟΣ", reasons[4]),
        ("ΟΔΌΣ", reasons[4]),
    ] {
        assert_eq!(found(text).await, [reason], "{text}");
    }
    for nothing in ["_CPU", "a%b", "Ölcüm"] {
        assert!(found(nothing).await.is_empty(), "{nothing}");
    }
}

#[tokio::test]
async fn global_search_finds_requests_teams_members_and_resources() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let open = async |environment: &str, reason: &str| {
        let target = TargetBody { project: Some("api".into()), environment: Some(environment.into()), cluster: None };
        let body = OpenBody { action: "release.deploy".into(), target, reason: reason.into(), ..OpenBody::default() };
        requests::open(system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.number
    };
    let first = open("staging", "Retry failed webhooks").await;
    let numbers = async |text: &str| {
        let found = search(system, &cast.ana, text).await.unwrap();
        found.requests.into_iter().map(|request| request.number).collect::<Vec<_>>()
    };
    assert_eq!(numbers("webhook retry").await, [first]);
    // Requests opened since the last search are found too, newest first.
    let second = open("production", "More retries for webhooks").await;
    assert_eq!(numbers("webhooks").await, [second, first]);
    assert_eq!(numbers("api production").await, [second]);
    assert_eq!(numbers(&format!("#{first}")).await, [first]);
    assert!(numbers("nothing like it").await.is_empty() && numbers(" ").await.is_empty());

    let found = search(system, &cast.ana, "s").await.unwrap();
    assert_eq!(found.teams.iter().map(|(_, name)| name.as_str()).collect::<Vec<_>>(), ["security", "SRE"]);
    let found = search(system, &cast.ana, "BO@example").await.unwrap();
    assert_eq!(found.members.iter().map(|member| member.id).collect::<Vec<_>>(), [cast.bo.member]);
    let found = search(system, &cast.ana, "eu-1").await.unwrap();
    assert_eq!(found.places, [(Place::Cluster(cast.eu_1), "eu-1".to_owned())]);

    let zoe = world.other_owner().await;
    assert_eq!(search(system, &zoe, "webhooks").await.unwrap(), Default::default());
    assert_eq!(search(system, &zoe, &format!("#{first}")).await.unwrap(), Default::default());
}

#[tokio::test]
async fn list_filter_and_global_search_find_the_same_requests() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let action = json!({ "key": "dns.change", "name": "Records", "verb": "Repoint" });
    actions::create(system, &cast.di, &serde_json::from_value(action).unwrap()).await.unwrap();
    let open = async |action: &str, environment: &str, reason: String| {
        let target = TargetBody { project: Some("api".into()), environment: Some(environment.into()), cluster: None };
        let body = OpenBody { action: action.into(), target, reason, ..OpenBody::default() };
        requests::open(system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.number
    };
    let deploy = open("release.deploy", "production", format!("{}Refs OPS-4711", "A long message. ".repeat(40))).await;
    let dns = open("dns.change", "staging", "Move to İstanbul".into()).await;
    for (text, numbers) in [
        ("ops-4711", &[deploy][..]),
        ("api/production", &[deploy]),
        ("Deploy production", &[deploy]),
        ("dns.change", &[dns]),
        ("repoint", &[dns]),
        ("istanbul", &[dns]),
        ("api", &[dns, deploy]),
        ("deploy staging", &[]),
    ] {
        let filter = RequestQuery { text: Some(text.into()), ..RequestQuery::default() };
        let listed = requests::list(system, &cast.ana, &filter, &PageRequest::default()).await.unwrap().items;
        let found = search(system, &cast.ana, text).await.unwrap().requests;
        assert_eq!(listed.iter().map(|request| request.number).collect::<Vec<_>>(), numbers, "list: {text}");
        assert_eq!(found.iter().map(|request| request.number).collect::<Vec<_>>(), numbers, "search: {text}");
    }
}
