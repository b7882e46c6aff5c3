//! Uses everything that each release exported. This code only has to compile.
//!
//! An error here means that your change breaks programs that were written against that release. Don't edit the line:
//! see "How the Rust API grows" in CONTRIBUTING-REFERENCE.md.
//!
//! The files of 0.1.0 and 0.2.0 lack the lines that 0.3.0 breaks. The changelog's upgrade notes list those.
#![allow(warnings, clippy::all, reason = "generated code, which uses deprecated items")]

const fn any<T>() -> T {
    unreachable!()
}

fn send<T: Send>(future: T) -> T {
    future
}
/// Programs for 0.3.0 read this type without naming it, so the generator can't see it.
fn preview_policy(v: service::requests::PreviewPolicy) {
    use governance::wire::{Ref, delegations::Absence};
    let service::requests::PreviewPolicy { policy, mode, quorum, eligible, away, infeasible } = v;
    let _: (Ref, governance::Mode, String) = (policy, mode, quorum);
    let _: (Vec<Ref>, Vec<Absence>, Vec<String>) = (eligible, away, infeasible);
}

#[rustfmt::skip]
mod v0_1_0;
#[rustfmt::skip]
mod v0_2_0;
#[rustfmt::skip]
mod v0_3_0;
#[rustfmt::skip]
mod v0_4_0;
#[rustfmt::skip]
mod v0_5_0;
#[rustfmt::skip]
mod v0_6_0;
#[rustfmt::skip]
mod v0_7_0;
