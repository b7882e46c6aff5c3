//! What a request changes: its payload, the changes and dangers in it, and its comparison with the last deployment.
//! The crate `reader` finds those. The core sees only a digest and the dangers.

pub mod change_summary;
pub mod comparison;
pub mod danger;
pub mod payload;
