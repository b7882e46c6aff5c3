//! The demo organization's seed data, which must give every page something to show.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::site::site;
use governance::Gate;
use governance::request::{StateName, Verdict};
use governance::wire::break_glass::Debt;
use governance::wire::requests::ReviewBody;
use server::demo;
use service::accounts::login;
use service::break_glass::{self};
use service::page::PageRequest;
use service::requests::{self, RequestQuery};
use service::{audit, directory, policies, tokens};

#[tokio::test]
async fn the_demo_has_people_policies_and_requests_in_every_state() {
    let site = site().await;
    let demo = demo::seed(&site.system).await.unwrap();
    let system = &site.system;
    let token = tokens::authenticate(system, &demo.token).await.unwrap();
    assert!(token.token.is_some());

    let mut waiting = Vec::new();
    let mut owner = None;
    let mut sees_private = Vec::new();
    for offered in &demo.logins.0 {
        let address = [127, 0, 0, 1].into();
        let signed_in = login::login(system, &offered.email, &offered.password.clone().into(), address).await.unwrap();
        let caller = login::caller(system, signed_in.login, None).await.unwrap();
        waiting.push((offered.role.clone(), requests::counts(system, &caller).await.unwrap().waiting_for_me));
        let private = RequestQuery { text: Some("batched inserts".into()), ..RequestQuery::default() };
        sees_private
            .push(!requests::list(system, &caller, &private, &PageRequest::first()).await.unwrap().items.is_empty());
        owner.get_or_insert(caller);
    }
    let owner = owner.unwrap();
    assert_eq!(sees_private, [true, true, true, false, true, false, true], "Sofia and Ethan are outsiders");
    for (role, waiting) in waiting {
        assert_eq!(role == "Auditor", waiting == 0, "{waiting} wait for {role}");
    }

    let all = PageRequest { after: None, limit: Some(200) };
    let requests = requests::list(system, &owner, &RequestQuery::default(), &all).await.unwrap().items;
    assert!(requests.len() >= 30, "{}", requests.len());
    let states: BTreeSet<StateName> = requests.iter().map(|request| request.state).collect();
    assert_eq!(states, StateName::ALL.into_iter().collect());
    assert!(requests.iter().any(|request| request.stale));
    assert!(requests.iter().any(|request| !request.observed.is_empty()));
    assert!(requests.iter().any(|request| request.resubmission_of.is_some()));

    let mut pending = requests.iter().filter(|request| request.state == StateName::Pending);
    assert_eq!(pending.next().unwrap().reason, "Encrypt the orders database");
    let release = requests::show_with_context(system, &owner, pending.next().unwrap().id).await.unwrap().context;
    let comparison = release.comparison.unwrap();
    assert_eq!((comparison.gist().as_str(), comparison.unchanged_dangers.len()), ("image api:1.4.1 → api:1.5.0", 1));
    assert!(comparison.compare_url.is_some() && release.origin.unwrap().run_url.is_some());
    assert_eq!(release.runs_elsewhere[0].environment, "staging");

    let board = service::coverage::board(system, &owner, &Default::default()).await.unwrap();
    let cells = || board.rows.iter().flat_map(|row| &row.cells);
    assert!(cells().filter_map(|cell| cell.deployed.as_ref()).all(|release| release.version.is_some()));
    let on_their_way = BTreeSet::from_iter(cells().flat_map(|cell| &cell.lines).map(|release| release.state));
    assert_eq!(on_their_way, [StateName::Pending, StateName::Executing, StateName::Failed].into());

    assert_eq!(directory::members::list(system, &owner, &Default::default(), &all).await.unwrap().items.len(), 12);
    assert_eq!(directory::teams::list(system, &owner).await.unwrap().len(), 4);
    assert_eq!(directory::projects::list(system, &owner).await.unwrap().len(), 3);
    assert_eq!(policies::list(system, &owner, false, &all).await.unwrap().items.len(), 7);
    assert_eq!(service::schedules::list(system, &owner).await.unwrap().len(), 1);
    assert!(requests.iter().any(|request| request.artifact.is_some() && request.state == StateName::Pending));
    let frozen = directory::environments::list(system, &owner).await.unwrap();
    assert_eq!(frozen.iter().filter(|environment| environment.freeze.is_some()).count(), 1);

    let sessions = break_glass::list(system, &owner, &Default::default(), &all).await.unwrap().items;
    let debts: BTreeSet<&str> = sessions
        .iter()
        .map(|session| match session.debt {
            Debt::Reviewed => "reviewed",
            Debt::Overdue => "overdue",
            _ => "owed",
        })
        .collect();
    assert_eq!((sessions.len(), debts), (4, BTreeSet::from(["reviewed", "overdue", "owed"])));
    assert!(requests.iter().any(|request| request.gate == Gate::Bypassed));

    let events = audit::list(system, &owner, &audit::AuditFilter::default(), &PageRequest { limit: Some(100), ..all })
        .await
        .unwrap();
    assert!(events.next.is_some(), "more than one page");
    let mut times: Vec<_> = events.items.iter().map(|event| event.at).collect();
    assert!(times[0] <= system.now());
    times.reverse();
    assert!(times.is_sorted(), "the log is in the order of time");
}

#[tokio::test]
async fn demo_tokens_have_no_events_after_their_last_used_time() {
    let site = site().await;
    let (system, demo) = (&site.system, demo::seed(&site.system).await.unwrap());
    let offered = &demo.logins.0[0];
    let address = [127, 0, 0, 1].into();
    let signed_in = login::login(system, &offered.email, &offered.password.clone().into(), address).await.unwrap();
    let owner = login::caller(system, signed_in.login, None).await.unwrap();
    let listed = tokens::list(system, &owner, &Default::default()).await.unwrap().items;
    let last_used: BTreeMap<_, _> = listed.into_iter().map(|token| (token.name, token.last_used_at)).collect();
    let (mut seek, mut uses) = (PageRequest::first(), 0);
    loop {
        let page = audit::list(system, &owner, &audit::AuditFilter::default(), &seek).await.unwrap();
        for event in &page.items {
            let Some(token) = &event.token else { continue };
            assert!(last_used[token] >= Some(event.at), "{token} {} at {}", event.sentence, event.at);
            uses += 1;
        }
        seek.after = page.next;
        if seek.after.is_none() {
            break;
        }
    }
    assert!(uses > 0, "the pipeline acts through its token");
}

#[tokio::test]
async fn demo_can_be_seeded_at_any_time_of_the_week() {
    // The clock starts on a Wednesday at 15:00 in Istanbul. The offsets reach the end of a workday, the start of the
    // next one, and a Saturday.
    for minutes in [3 * 60 + 5, 18 * 60 + 5, 3 * 24 * 60] {
        let site = site().await;
        site.clock.advance(chrono::TimeDelta::minutes(minutes));
        demo::seed(&site.system).await.unwrap_or_else(|error| panic!("{minutes} minutes after noon: {error:?}"));
    }
}

#[tokio::test]
async fn job_of_the_newest_release_waits_and_deploys_after_the_approval() {
    let site = site().await;
    let system = &site.system;
    let demo = demo::seed(system).await.unwrap();
    let job = tokio::spawn(demo.job.run(system.clone()));
    let log_in = async |email: &str| {
        let signed_in = login::login(system, email, &"northwind-demo".into(), [127, 0, 0, 1].into()).await.unwrap();
        login::caller(system, signed_in.login, None).await.unwrap()
    };
    let priya = log_in("priya@northwind.example").await;
    let all = requests::list(system, &priya, &RequestQuery::default(), &PageRequest::first()).await.unwrap();
    let id = all.items.iter().find(|request| request.reason.starts_with("Release 1.5.0")).unwrap().id;
    let read = async || requests::show_with_context(system, &priya, id).await.unwrap();
    let polls = async {
        while !read().await.context.job.unwrap().waiting {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), polls).await.unwrap();
    for approver in [&priya, &log_in("sofia@northwind.example").await] {
        if read().await.state == StateName::Pending {
            requests::review(system, approver, id, ReviewBody::new(Verdict::Approve, "")).await.unwrap();
        }
    }
    tokio::time::timeout(Duration::from_secs(60), job).await.unwrap().unwrap();
    assert_eq!(read().await.state, StateName::Succeeded);
}
