//! Looks up the logged-in member.

use crate::client::{CliFailure, Client};
use serde::Deserialize;
use uuid::Uuid;

#[derive(Deserialize)]
struct SessionResponse {
    member: SessionMember,
}

#[derive(Deserialize)]
struct SessionMember {
    id: Uuid,
}

pub fn current_member_id(client: &Client) -> Result<Uuid, CliFailure> {
    client.get("/session", &[]).map(|me: SessionResponse| me.member.id)
}
