//! Connecting an app, linking accounts, and the lease on the socket.

use super::{Workspace, confirm_link, connect, workspace};
use crate::support::{error_text, field_error, link_secret, password};
use chrono::TimeDelta;
use governance::Permission;
use governance::organization::scim::User;
use governance::wire::privacy::ErasureBody;
use governance::wire::single_sign_on::ScimBody;
use messages::slack_app::{SlackTransport, Unreachable};
use serde_json::{Value, json};
use service::accounts::providers::{Provider, scim};
use service::accounts::recovery;
use service::directory::erasure;
use service::slack::{self, LinkProgress, Reach, SocketState};
use service::store::outgoing::slack::users;
use service::{Caller, Error};
use uuid::Uuid;

async fn is_linked(slack: &Workspace, member: &Caller) -> bool {
    matches!(slack::account(slack.system(), member).await.unwrap().unwrap().reach, Reach::Linked { .. })
}

#[tokio::test]
async fn link_works_once_for_half_an_hour_and_only_for_the_member_who_asked() {
    let mut slack = workspace(json!({})).await;
    let (cy, el) = (slack.cast.cy.clone(), slack.cast.el.clone());
    assert!(field_error(slack::send_link(slack.system(), &cy, "@cy").await, "address").contains("member ID"));
    let expired = slack.ask_for_link(&cy, "cy@slack.example").await;
    assert!(matches!(slack::send_link(slack.system(), &cy, "cy@slack.example").await, Err(Error::TooMany(30))));
    slack.world.clock.advance(TimeDelta::minutes(31));
    assert_eq!(error_text(confirm_link(slack.system(), &cy, &expired).await), "link not found");

    let secret = slack.ask_for_link(&cy, "cy@slack.example").await;
    for (member, secret) in [(&el, &secret), (&cy, &expired)] {
        assert_eq!(error_text(confirm_link(slack.system(), member, secret).await), "link not found");
    }
    assert!(error_text(slack::confirm_link(slack.system(), &cy, &secret, None).await).starts_with("confirm that"));
    let token = slack.world.token(&slack.cast.di, &["directory.manage"]).await;
    assert!(matches!(confirm_link(slack.system(), &token, &secret).await, Err(Error::TokenForbidden(_))));
    confirm_link(slack.system(), &cy, &secret).await.unwrap();
    assert!(is_linked(&slack, &cy).await && confirm_link(slack.system(), &cy, &secret).await.is_err());

    let secret = slack.ask_for_link(&el, "cy@slack.example").await;
    assert!(error_text(confirm_link(slack.system(), &el, &secret).await).starts_with("Cy has linked"));
    assert!(matches!(
        slack::unlink(slack.system(), &el, cy.member).await,
        Err(Error::Forbidden(Permission::OrganizationManage))
    ));
}

#[tokio::test]
async fn link_to_an_unknown_address_says_why_it_failed() {
    let slack = workspace(json!({})).await;
    slack::send_link(slack.system(), &slack.cast.cy, "Typo@slack.example").await.unwrap();
    slack.fail(&slack.lease().await[0], Unreachable::Missing.into()).await;
    let link = slack::account(slack.system(), &slack.cast.cy).await.unwrap().unwrap().link;
    assert_eq!(
        link,
        Some(("typo@slack.example".into(), LinkProgress::Failed("no Slack user has this address".into())))
    );
    assert_eq!(slack::overview(slack.system(), &slack.cast.di).await.unwrap().unwrap().last_failure, None);
    slack::send_link(slack.system(), &slack.cast.cy, "U024BE7LH").await.unwrap();
}

#[tokio::test]
async fn links_survive_new_tokens_but_not_http_or_another_app() {
    for (token, transport, is_kept) in [
        (" xoxb-2-bot\u{200b}", SlackTransport::Socket, true),
        ("xoxb-1-bot", SlackTransport::Http, false),
        ("xoxb-1-other", SlackTransport::Socket, false),
    ] {
        let slack = workspace(json!({})).await;
        connect(slack.system(), &slack.cast.di, token, transport).await.unwrap();
        assert_eq!(is_linked(&slack, &slack.cast.ana).await, is_kept, "{token} {transport:?}");
    }
}

#[tokio::test]
async fn only_admins_connect_and_no_two_organizations_share_an_app() {
    let slack = workspace(json!({})).await;
    let (system, socket, zoe) = (slack.system(), SlackTransport::Socket, slack.world.other_owner().await);
    assert!(matches!(connect(system, &slack.cast.ana, "xoxb-1-bot", socket).await, Err(Error::Forbidden(_))));
    assert!(matches!(slack::disconnect(system, &slack.cast.ana).await, Err(Error::Forbidden(_))));
    assert!(
        field_error(connect(system, &zoe, "xoxp-1", socket).await, "botSecret").starts_with("must start with xoxb-")
    );
    assert!(
        field_error(connect(system, &zoe, "xoxb-1-bot", socket).await, "botSecret").contains("another organization")
    );
    slack::disconnect(system, &slack.cast.di).await.unwrap();
    slack.open(Value::Null).await;
    assert!(slack.lease().await.is_empty());
    connect(system, &zoe, "xoxb-1-bot", socket).await.unwrap();
    assert!(!slack.world.audit_lines(&slack.cast.di).await.concat().contains("xoxb"));
}

#[tokio::test]
async fn erasing_a_person_removes_their_link() {
    let mut slack = workspace(json!({})).await;
    slack.request(Value::Null).await;
    let (system, bo) = (slack.system(), slack.cast.bo.member);
    slack.world.deactivate(&slack.cast.di, bo).await;
    let body = ErasureBody { member_name: "Bo".into(), reason: "Asked for it".into(), texts: false };
    erasure::erase(system, &slack.cast.di, bo, &body).await.unwrap();
    assert_eq!(users::read(&system.store.read().await.unwrap(), bo).await.unwrap(), users::SlackAccount::default());
}

#[tokio::test]
async fn one_process_holds_the_socket_until_it_stops_renewing() {
    let slack = workspace(json!({})).await;
    let (system, organization) = (slack.system(), slack.cast.organization);
    let connected = SocketState::Connected { since: system.now(), sockets: 1 };
    let lease =
        async |holder| slack::lease_socket(system, organization, Uuid::from_u128(holder), &connected).await.unwrap();
    let state = async || slack::overview(system, &slack.cast.di).await.unwrap().unwrap().socket;
    assert_eq!([lease(1).await, lease(2).await, lease(1).await], [true, false, true]);
    assert_eq!(state().await, Some(connected.clone()));
    slack.world.clock.advance(TimeDelta::seconds(15));
    assert_eq!(state().await, None);
    assert_eq!([lease(2).await, lease(1).await], [true, false]);
    slack::release_socket(system, organization, Uuid::from_u128(2)).await.unwrap();
    assert!(lease(1).await);
}

#[tokio::test]
async fn password_reset_removes_the_link_and_withdraws_the_messages() {
    let mut slack = workspace(json!({})).await;
    slack.request(Value::Null).await;
    let url = recovery::link_by_administrator(slack.system(), "ana@example.com").await.unwrap().url;
    recovery::reset(slack.system(), link_secret(&url), &password("another long password")).await.unwrap();
    assert!(!is_linked(&slack, &slack.cast.ana).await && is_linked(&slack, &slack.cast.bo).await);
    slack.deliver().await;
    assert!(slack.newest_to("ana").text().contains("no longer available"));
}

#[tokio::test]
async fn link_does_not_return_when_the_provider_reactivates_a_member() {
    let slack = workspace(json!({})).await;
    let issuer = "https://okta.example".to_owned();
    let okta = Provider { name: "Okta".into(), issuer, domains: Vec::new(), sends_groups: false };
    let system = &slack.system().clone().with_providers(vec![okta]);
    let body = ScimBody { provider: None, org_role: "member".into() };
    let token = scim::connect(system, &slack.cast.di, &body, None).await.unwrap().secret;
    let client = scim::authenticate(system, &token).await.unwrap();
    let ana = |active| User { user_name: "ana@example.com".into(), active: Some(active), ..User::default() };
    let id = scim::users::create(system, &client, &ana(true)).await.unwrap().id;
    assert!(is_linked(&slack, &slack.cast.ana).await);
    for active in [false, true] {
        scim::users::update(system, &client, id, &|_| Ok(ana(active))).await.unwrap();
    }
    assert!(!is_linked(&slack, &slack.cast.ana).await);
}

#[tokio::test]
async fn withdrawn_message_returns_only_if_the_same_user_is_linked_again() {
    let mut slack = workspace(json!({})).await;
    slack.request(Value::Null).await;
    let ana = slack.cast.ana.clone();
    for (address, buttons) in [("other@slack.example", 0), ("ana@slack.example", 2)] {
        slack::unlink(slack.system(), &ana, ana.member).await.unwrap();
        let secret = slack.ask_for_link(&ana, address).await;
        assert!(slack.messages_to("ana")[0].text().contains("no longer available"));
        confirm_link(slack.system(), &ana, &secret).await.unwrap();
        slack.deliver().await;
        assert_eq!(slack.messages_to("ana")[0].actions().len(), buttons, "{address}");
    }
}
