//! Re-exports [`FormHandle`], the handle through which the editor's fields read submitted values and errors.

pub(super) use crate::form::FormHandle;
