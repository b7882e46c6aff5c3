//! The facts about one request.

use governance::danger::Danger;
use governance::ids::{BreakGlassSessionId, RequestId};
use governance::queue::QueuePosition;
use governance::{RequestFacts, samples};
use uuid::Uuid;

const REQUEST: RequestId = RequestId(Uuid::from_u128(1));
const OTHER: RequestId = RequestId(Uuid::from_u128(2));
const SESSION: BreakGlassSessionId = BreakGlassSessionId(Uuid::from_u128(3));

fn all_facts() -> RequestFacts {
    let mut all = RequestFacts::default();
    all.ruled_out = Danger::Exposure.into();
    all.lineage.run = Some("https://github.com/acme/shop/actions/runs/1".into());
    all.queue_position = QueuePosition::default().behind_at_executor(7);
    all.awaited_session = Some(SESSION);
    all.outage_record = Some(OTHER);
    all
}

#[test]
fn facts_of_a_request_stay_when_another_is_added() {
    let facts = samples::facts().with_request(REQUEST, all_facts()).with_request(OTHER, RequestFacts::default());
    assert_eq!(facts.for_request(REQUEST), all_facts());
    assert_eq!(facts.for_request(OTHER).awaited_session, None);
}

#[test]
fn released_setters_give_the_same_facts() {
    let RequestFacts { ruled_out, lineage, queue_position, .. } = all_facts();
    let mut facts = samples::facts();
    facts.directory = facts.directory.with_ruled_out([(REQUEST, ruled_out)]).with_lineages([(REQUEST, lineage)]);
    facts.directory = facts.directory.with_queue_position(REQUEST, queue_position);
    facts.sessions = facts.sessions.awaited_by(REQUEST, SESSION).with_outage_record(OTHER);
    assert_eq!(facts, samples::facts().with_request(REQUEST, all_facts()));
}
