//! The tokens that a claim returns.

use super::pipelines::{DEPLOYMENTS, job_input, with_service_account};
use chrono::TimeDelta;
use governance::Request;
use governance::ids::{ClaimId, OrganizationId};
use governance::request::CredentialDemand;
use governance::samples::{self, EL, noon};
use uuid::Uuid;

#[test]
fn repeated_claim_gets_its_tokens_again_until_they_expire() {
    let mut facts = samples::facts_with([]);
    facts.roster = with_service_account(facts.roster, true);
    let request = Request::open(job_input(DEPLOYMENTS, Some(EL)), &facts, noon()).unwrap().request;
    let mut demand = CredentialDemand::new(OrganizationId(Uuid::nil()), request.opener(), vec!["vault".into()]);
    demand.signing = Some(("key".into(), TimeDelta::minutes(5)));
    let digest = request.digest;
    let claimed =
        request.claim_with_credentials(&facts, &demand, ClaimId(Uuid::nil()), digest, noon()).unwrap().outcome;

    let issued = claimed.credentials().unwrap();
    let can_repeat = |at| claimed.request.can_repeat_credentials(&facts, &demand, issued, at);
    assert_eq!(can_repeat(noon() + TimeDelta::minutes(4)), Ok(true));
    assert_eq!(can_repeat(noon() + TimeDelta::minutes(5)), Ok(false));
}
