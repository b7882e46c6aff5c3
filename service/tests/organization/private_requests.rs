//! Private projects and clusters. Ana and Bo are in SRE, Bo and Cy in platform, and the owner Di in security. El has no team.

use crate::organization::resource_access::{
    approvals, approve, body, deploy, open, restricted_to, set, violation, world_with,
};
use crate::support::mails::lease_mails;
use crate::support::{SampleOrganization, World, field_error, world_with_cast};
use chrono::TimeDelta;
use governance::Refusal;
use governance::ids::RequestId;
use messages::webhooks::DeliveryState;
use serde_json::{Value, json};
use service::directory::{clusters, members, org_roles};
use service::outbox::{Outbox, Webhooks};
use service::page::PageRequest;
use service::requests::{RequestQuery, StatusFilter};
use service::{
    Caller, Error, System, break_glass, delegations, live, notifications, requests, resource_access, service_accounts,
    simulations, tokens, webhooks,
};

pub fn private_to(teams: &[&str]) -> Value {
    json!({ "mode": "private", "grants": restricted_to(teams)["grants"] })
}

/// Whether a member can read a request. Checks that its page, the lists, the search and the live updates agree.
async fn can_read(system: &System, caller: &Caller, id: RequestId) -> bool {
    let shown = match requests::show(system, caller, id).await {
        Err(Error::Refused(Refusal::RequestNotFound)) => None,
        found => Some(found.unwrap()),
    };
    let mut answers = Vec::new();
    for text in [None, Some("deploy".to_owned())] {
        let mut is_listed = false;
        for status in [StatusFilter::Pending, StatusFilter::Decided] {
            let filter = RequestQuery { status: Some(status), text: text.clone(), ..RequestQuery::default() };
            let found = requests::list(system, caller, &filter, &PageRequest::first()).await.unwrap().items;
            is_listed |= found.iter().any(|one| one.id == id);
            if status == StatusFilter::Pending && text.is_none() {
                assert_eq!(requests::counts(system, caller).await.unwrap().pending, found.len() as u64);
            }
        }
        let is_searched = text.is_none() || shown.as_ref().is_none_or(|one| one.action.key() == "release.deploy");
        answers.extend(is_searched.then_some(is_listed));
    }
    if caller.token.is_none() {
        answers.push(
            live::load_update(system, caller, 0).await.unwrap().events.iter().any(|event| event.request.id == id),
        );
    }
    assert!(answers.iter().all(|answer| *answer == shown.is_some()), "{}: {answers:?}", caller.name);
    shown.is_some()
}

/// Returns the names of the members, besides the owner, who can read a request.
async fn readers(world: &World, cast: &SampleOrganization, id: RequestId) -> String {
    assert!(can_read(&world.system, &cast.di, id).await);
    let mut names = Vec::new();
    for caller in [&cast.ana, &cast.bo, &cast.cy, &cast.el] {
        names.extend(can_read(&world.system, caller, id).await.then_some(&*caller.name));
    }
    names.join(" ")
}

/// Returns the number on the bell of an open page.
async fn live_unread(system: &System, caller: &Caller) -> u64 {
    live::load_update(system, caller, i64::MAX).await.unwrap().counts.unread
}

async fn join_with(world: &World, cast: &SampleOrganization, permission: &str) -> Caller {
    let name = permission.replace(['.', '_'], "-");
    org_roles::create(&world.system, &cast.di, body(json!({ "name": name, "permissions": [permission] })), None)
        .await
        .unwrap();
    world.join(&cast.di, &format!("{name}@example.com"), &[&name]).await
}

#[tokio::test]
async fn grants_of_any_level_read_and_only_those_to_request_do_more() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    let id = deploy(system, &cast.ana, "production").await.unwrap().id;
    assert_eq!(readers(&world, &cast, id).await, "Ana Bo");
    assert!(matches!(approve(system, &cast.cy, id).await, Err(Error::Refused(Refusal::RequestNotFound))));
    assert!(can_read(system, &world.token(&cast.di, &["requests.read"]).await, id).await);

    let mut access = private_to(&["SRE", "platform"]);
    access["grants"][1]["level"] = "read".into();
    set(system, &cast.di, cast.api, access.clone()).await;
    assert_eq!(readers(&world, &cast, id).await, "Ana Bo Cy");
    assert!(matches!(approve(system, &cast.cy, id).await, Err(Error::Refused(Refusal::NotEligible))));
    assert!(violation(deploy(system, &cast.cy, "staging").await).contains("Ask someone in SRE to"));
    assert!(!requests::overview(system, &cast.cy, id).await.unwrap().can_reveal_secrets);

    access["grants"][1]["environments"] = json!(["staging"]);
    let refused = resource_access::set(system, &cast.di, cast.api.into(), &body(access), &Default::default()).await;
    assert!(field_error(refused, "grants[1].environments").contains("level `request`"));
}

#[tokio::test]
async fn requester_reviewer_and_delegate_read_without_a_grant() {
    let (world, cast) = world_with(json!({ "quorum": { "minApprovals": 2 }, "allowDelegates": true })).await;
    let system = &world.system;
    let id = deploy(system, &cast.ana, "production").await.unwrap().id;
    approve(system, &cast.cy, id).await.unwrap();
    set(system, &cast.di, cast.api, private_to(&["security"])).await;
    assert_eq!(readers(&world, &cast, id).await, "Ana Cy");
    let today = system.now().date_naive();
    let absence = body(json!({ "delegate": cast.el.member, "firstDay": today, "lastDay": today }));
    delegations::create(system, &cast.di, absence, None).await.unwrap();
    assert_eq!(readers(&world, &cast, id).await, "Ana Cy El");
    requests::cancel(system, &cast.ana, id, "").await.unwrap();
    assert_eq!(readers(&world, &cast, id).await, "Ana Cy El");
}

#[tokio::test]
async fn named_approvers_read_and_a_team_does_from_its_escalation_on() {
    let reminders = json!({ "escalateAfterHours": 1, "escalateTo": "platform" });
    let (world, cast) = world_with(json!({ "approvers": { "orgRoles": ["tech-lead"] }, "reminders": reminders })).await;
    let system = &world.system;
    set(system, &cast.di, cast.api, private_to(&["security"])).await;
    let id = deploy(system, &cast.di, "production").await.unwrap().id;
    assert_eq!(readers(&world, &cast, id).await, "Ana");
    world.clock.advance(TimeDelta::minutes(61));
    requests::upkeep::run(system).await.unwrap();
    assert_eq!(readers(&world, &cast, id).await, "Ana Bo Cy");
    approve(system, &cast.ana, id).await.unwrap();
    assert_eq!(readers(&world, &cast, id).await, "Ana Bo Cy");
    let unprotected = deploy(system, &cast.di, "staging").await.unwrap().id;
    assert_eq!(readers(&world, &cast, unprotected).await, "");
}

#[tokio::test]
async fn some_permissions_read_everything_and_alerts_read_bypasses() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    let ordinary = deploy(system, &cast.ana, "staging").await.unwrap().id;
    let session = json!({ "reason": "Outage", "actions": ["release.deploy"], "scope": { "organization": true }, "minutes": 30, "understood": true });
    break_glass::start(system, &cast.di, &body(session), None).await.unwrap();
    let bypass = deploy(system, &cast.di, "production").await.unwrap().id;
    for (permissions, expected) in [
        (
            &["audit.read", "requests.manage", "policies.manage", "resources.manage", "organization.manage"][..],
            [true, true],
        ),
        (&["security.alerts", "break_glass.review"], [false, true]),
        (&["members.manage", "break_glass.revoke"], [false, false]),
    ] {
        for permission in permissions {
            let member = join_with(&world, &cast, permission).await;
            let seen = [can_read(system, &member, ordinary).await, can_read(system, &member, bypass).await];
            assert_eq!(seen, expected, "{permission}");
        }
    }
}

#[tokio::test]
async fn a_private_cluster_hides_its_actions_and_stays_private_when_deleted() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let lab = world.create_cluster(&cast.di, "lab", None).await;
    for cluster in [lab, cast.eu_1] {
        set(system, &cast.di, cluster, private_to(&["platform"])).await;
    }
    let mut ids = Vec::new();
    for target in [json!({ "cluster": "lab" }), json!({ "environment": "api/production" })] {
        ids.push(open(system, &cast.cy, "command.execute", target).await.unwrap().id);
    }
    requests::cancel(system, &cast.cy, ids[0], "").await.unwrap();
    clusters::delete(system, &cast.di, lab).await.unwrap();
    for id in ids {
        assert_eq!(readers(&world, &cast, id).await, "Bo Cy");
    }
    let release = deploy(system, &cast.ana, "production").await.unwrap().id;
    assert_eq!(readers(&world, &cast, release).await, "Ana Bo Cy El");
}

#[tokio::test]
async fn pages_are_full_however_many_hidden_requests_lie_between() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    set(system, &cast.di, cast.eu_1, private_to(&["platform"])).await;
    let mut visible = Vec::new();
    for _ in 0..3 {
        visible.insert(0, deploy(system, &cast.ana, "staging").await.unwrap().id);
        for _ in 0..5 {
            open(system, &cast.cy, "command.execute", json!({ "environment": "api/production" })).await.unwrap();
        }
    }
    let (mut seek, mut pages) = (PageRequest { after: None, limit: Some(2) }, Vec::new());
    while pages.is_empty() || seek.after.is_some() {
        let page = requests::list(system, &cast.el, &RequestQuery::default(), &seek).await.unwrap();
        pages.push(Vec::from_iter(page.items.iter().map(|request| request.id)));
        seek.after = page.next;
    }
    assert_eq!(pages, [&visible[..2], &visible[2..]]);
}

#[tokio::test]
async fn lost_access_hides_notifications_and_stops_queued_mail() {
    let (mut world, cast) = world_with(approvals(1)).await;
    world.system = world.system.with_mail("Countersign <countersign@example.com>");
    let system = &world.system;
    deploy(system, &cast.ana, "production").await.unwrap();
    let news = async |caller: &Caller| {
        let bell = notifications::bell(system, caller).await.unwrap();
        (bell.unread, bell.latest.len(), live_unread(system, caller).await)
    };
    assert_eq!(news(&cast.cy).await, (1, 1, 1));
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    world.clock.advance(TimeDelta::minutes(10));
    let mails = format!("{:?}", lease_mails(system).await.unwrap());
    assert!(mails.contains("bo@example.com") && !mails.contains("cy@example.com"), "{mails}");
    assert_eq!([news(&cast.cy).await, news(&cast.bo).await], [(0, 0, 0), (1, 1, 1)]);
    set(system, &cast.di, cast.api, json!({ "mode": "open", "grants": [] })).await;
    assert_eq!(news(&cast.cy).await, (0, 1, 0), "the bell has only that change, and deleted what it skipped");
}

#[tokio::test]
async fn counting_notifications_loads_no_request_of_its_requester_or_reviewer() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    let id = deploy(system, &cast.el, "production").await.unwrap().id;
    approve(system, &cast.cy, id).await.unwrap();
    requests::cancel(system, &cast.di, id, "").await.unwrap();
    let cost = async |caller: &Caller| {
        // The first call warms the caches.
        live_unread(system, caller).await;
        let before = system.store.statement_count();
        assert_eq!(live_unread(system, caller).await, 1, "{}", caller.name);
        system.store.statement_count() - before
    };
    let while_open = cost(&cast.el).await;
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    // One statement lists the notifications, and one checks their requests.
    assert_eq!([cost(&cast.el).await, cost(&cast.cy).await], [while_open + 2; 2]);
}

#[tokio::test]
async fn a_service_account_reads_only_where_it_has_a_grant() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    let account = body(json!({ "name": "blog-ci", "scopes": ["requests.read"] }));
    let account = service_accounts::create(system, &cast.di, account, &[], None).await.unwrap();
    let issued = service_accounts::issue(system, &cast.di, account.id.into(), body(json!({ "name": "a" })), None).await;
    let pipeline = tokens::authenticate(system, &issued.unwrap().secret).await.unwrap();
    let ids = [
        deploy(system, &cast.ana, "production").await.unwrap().id,
        deploy(system, &cast.ana, "staging").await.unwrap().id,
    ];
    for (grants, expected) in [(json!([]), false), (json!([{ "serviceAccount": "blog-ci", "level": "read" }]), true)] {
        set(system, &cast.di, cast.api, json!({ "mode": "private", "grants": grants })).await;
        for id in ids {
            assert_eq!(can_read(system, &pipeline, id).await, expected);
        }
    }
}

#[tokio::test]
async fn an_outsider_is_warned_of_blocking_a_private_request_by_its_number() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    let (request, admin) =
        (deploy(system, &cast.ana, "production").await.unwrap(), join_with(&world, &cast, "members.manage").await);
    let subject = format!("#{} (private)", request.number);
    let blocked = members::impact_of_deactivation(system, &admin, cast.bo.member).await.unwrap().requests;
    assert_eq!(Vec::from_iter(blocked.iter().map(|one| (&one.subject, one.reasons.len()))), [(&subject, 0)]);
    approve(system, &cast.bo, request.id).await.unwrap();
    let reopened = members::reopened_by_deactivation(system, &admin, cast.bo.member).await.unwrap();
    assert_eq!(Vec::from_iter(reopened.iter().map(|one| (&one.subject, one.needs.len()))), [(&subject, 0)]);
}

#[tokio::test]
async fn staging_first_names_no_private_artifact() {
    let policy = json!({ "approvers": { "teams": ["platform"] }, "requireSuccessIn": { "environments": ["staging"] } });
    let (world, cast) = world_with(policy).await;
    let system = &world.system;
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    let release =
        |environment| json!({ "action": "release.deploy", "target": { "project": "api", "environment": environment } });
    let open = async |environment, artifact: &str| {
        let options =
            governance::timing::options::OptionsBody { artifact: Some(artifact.to_owned()), ..Default::default() };
        requests::open(
            system,
            &cast.ana,
            requests::Submission::new(
                body::<governance::wire::requests::OpenBody>(release(environment)).with_options(options),
            ),
            None,
        )
        .await
        .unwrap()
        .request
        .view
    };
    let staged = open("staging", "unannounced").await;
    let claim = requests::claim(
        system,
        &cast.ana,
        staged.id,
        requests::ClaimCall::new(body(json!({ "payloadDigest": staged.payload.digest })), None),
        None,
    )
    .await;
    let result = body(json!({ "claimId": claim.unwrap().claim_id, "status": "succeeded" }));
    requests::report(system, &cast.ana, staged.id, result).await.unwrap();
    let id = open("production", "v2").await.id;
    let is_named =
        async || format!("{:?}", requests::show(system, &cast.cy, id).await.unwrap()).contains("unannounced");
    set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
    assert!(is_named().await);
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    assert!(!is_named().await);
    let mut scenario = release("production");
    scenario["actor"] = "ana@example.com".into();
    assert!(
        field_error(simulations::simulate(system, &cast.el, body(scenario), None).await, "target")
            .contains("is private")
    );
}

async fn add_webhook(
    world: &World,
    cast: &SampleOrganization,
    name: &str,
    mut fields: Value,
) -> governance::ids::WebhookId {
    (fields["name"], fields["url"]) = (name.into(), "https://hooks.example.com/a".into());
    fields["events"] = json!(["request.opened", "break_glass.started", "break_glass.bypassed", "team.created"]);
    webhooks::create(&world.system, &cast.di, body(fields), None).await.unwrap().webhook.id
}

#[tokio::test]
async fn each_channel_gets_its_projects_and_the_alerts() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    world.create_project(&cast.di, "blog").await;
    world.create_environment(&cast.di, "blog", "production", Some("eu-1")).await;
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    let session = json!({ "reason": "Outage", "actions": ["release.deploy"], "scope": { "organization": true }, "minutes": 30, "understood": true });
    // The events: a team, Blog's request, a private request, the session's request and start, and a private bypass.
    let cases = [
        (json!({}), "team blog api session started api bypassed"),
        (json!({ "format": "slack" }), "team blog session started bypassed"),
        (json!({ "format": "teams", "projects": ["api"] }), "api started api bypassed"),
        (json!({ "format": "slack", "projects": ["blog"] }), "blog started"),
        (json!({ "clusters": ["eu-1"] }), "blog started bypassed"),
    ];
    let mut ids = Vec::new();
    for (position, (fields, _)) in cases.iter().enumerate() {
        ids.push(add_webhook(&world, &cast, &position.to_string(), fields.clone()).await);
    }
    world.create_team(&cast.di, "new", &[]).await;
    open(system, &cast.el, "release.deploy", json!({ "environment": "blog/production" })).await.unwrap();
    deploy(system, &cast.ana, "production").await.unwrap();
    break_glass::start(system, &cast.di, &body(session), None).await.unwrap();
    deploy(system, &cast.di, "production").await.unwrap();
    for (id, (fields, expected)) in ids.into_iter().zip(cases) {
        let queued = webhooks::deliveries(system, &cast.di, id, None, &PageRequest::first()).await.unwrap().items;
        let names = queued.into_iter().rev().filter_map(|delivery| delivery.event).map(|event| {
            match event.kind.unwrap().key().split_once('.').unwrap() {
                ("request", _) => {
                    ["api", "blog"].into_iter().find(|name| event.subject.contains(name)).unwrap_or("session")
                }
                ("team", _) => "team",
                (_, what) => what,
            }
        });
        assert_eq!(Vec::from_iter(names).join(" "), expected, "{fields}");
    }
}

#[tokio::test]
async fn the_alert_of_a_private_bypass_has_its_content_only_in_the_teams_channel() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    for (name, projects) in [("everyone", &[][..]), ("team", &["api"])] {
        let url = format!("https://hooks.example.com/{name}");
        let channel = json!({ "name": name, "format": "slack", "url": url, "events": ["break_glass.bypassed"], "projects": projects });
        webhooks::create(system, &cast.di, body(channel), None).await.unwrap();
    }
    let session = json!({ "reason": "Outage", "actions": ["release.deploy"], "scope": { "organization": true }, "minutes": 30, "understood": true });
    break_glass::start(system, &cast.di, &body(session), None).await.unwrap();
    let request =
        json!({ "action": "release.deploy", "target": { "environment": "api/production" }, "reason": "unannounced" });
    let id = requests::open(system, &cast.di, requests::Submission::new(body(request)), None).await.unwrap().request.id;
    // These first attempts never end, so each is repeated after its lease.
    assert!(Webhooks.lease_due(system, &[]).await.unwrap().iter().all(|message| message.body.contains("unannounced")));
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    world.clock.advance(TimeDelta::minutes(10));
    let sent = Webhooks.lease_due(system, &[]).await.unwrap();
    assert_eq!(sent.len(), 2);
    for message in sent {
        let shown = ["Outage", "unannounced", &id.to_string()].map(|part| message.body.contains(part));
        assert_eq!(shown, [true, message.url.ends_with("team"), message.url.ends_with("team")], "{}", message.body);
    }
}

#[tokio::test]
async fn a_queued_chat_message_is_cancelled_if_its_request_has_become_private() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let id = add_webhook(&world, &cast, "All", json!({ "format": "slack" })).await;
    deploy(system, &cast.ana, "production").await.unwrap();
    set(system, &cast.di, cast.api, private_to(&["SRE"])).await;
    assert!(Webhooks.lease_due(system, &[]).await.unwrap().is_empty());
    let delivery =
        webhooks::deliveries(system, &cast.di, id, None, &PageRequest::first()).await.unwrap().items.remove(0);
    assert_eq!((delivery.state, delivery.attempts), (DeliveryState::Cancelled, 0));
}

#[tokio::test]
async fn a_webhook_stays_limited_through_an_older_clients_change_and_a_deletion() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let lab = world.create_cluster(&cast.di, "lab", None).await;
    let id = add_webhook(&world, &cast, "Lab", json!({ "clusters": ["lab"] })).await;
    let change = async |mut fields: Value| {
        (fields["name"], fields["url"], fields["events"]) =
            ("Lab".into(), "https://hooks.example.com/b".into(), json!(["*"]));
        Ok::<_, Error>(webhooks::change(system, &cast.di, id, &body(fields)).await?.targets().describe())
    };
    assert_eq!(change(json!({})).await.unwrap(), "cluster lab");
    clusters::delete(system, &cast.di, lab).await.unwrap();
    assert_eq!(change(json!({ "projects": ["api"] })).await.unwrap(), "project api, cluster (deleted)");
    assert_eq!(change(json!({ "projects": [], "clusters": [lab] })).await.unwrap(), "cluster (deleted)");
    assert!(field_error(change(json!({ "projects": ["apu"] })).await, "projects").contains("apu"));
    assert_eq!(change(json!({ "clusters": [] })).await.unwrap(), "all projects and clusters");
}
