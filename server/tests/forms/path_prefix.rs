//! A server whose public URL has a path prefix, as behind a reverse proxy.

use super::acme::{acme_with, deployment, one_approval};
use super::steps::open_request;

#[tokio::test]
async fn pages_and_forms_work_under_a_path_prefix() {
    let acme = acme_with(&["--public-url", "https://tools.example.com/sign"]).await;
    let bo = acme.join("Bo").await;
    acme.protect_production(one_approval()).await;
    let request = open_request(&acme.rest, deployment()).await;
    let path = format!("/sign{}", request.page);
    let assert_all_links_have_the_prefix = || {
        for attribute in ["href", "src", "action", "formaction"] {
            bo.find(&format!("[{attribute}^='/']:not([{attribute}^='/sign'])")).assert_absent();
        }
    };
    bo.open(&path).await;
    assert_all_links_have_the_prefix();

    bo.fill("Comment", "Fine");
    bo.card("Your review").press("Approve #").await;
    bo.assert_notice(&format!("You approved #{}", request.number));
    assert_eq!((bo.status(), bo.path()), (200, path));
    assert_all_links_have_the_prefix();

    bo.find("nav").named("Main").follow("Approval policies").await;
    bo.main().heading().assert_shown();
    assert_eq!((bo.status(), bo.path().as_str()), (200, "/sign/approval-policies"));
    assert_all_links_have_the_prefix();
}
