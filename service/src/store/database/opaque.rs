//! An `Arc` that makes the code around it compile faster.

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

/// An `Arc<T>` that is known to be `Send` and `Sync` without a look at `T`.
///
/// The compiler proves these traits anew for each future that holds a value, field by field. A connection pool or an
/// HTTP client has hundreds of nested types, and nearly every future holds one.
pub struct OpaqueArc<T>(Arc<dyn Erased<T>>);

trait Erased<T>: Send + Sync {
    fn get(&self) -> &T;
    fn downcast(self: Arc<Self>) -> Arc<T>;
}

impl<T: Send + Sync> Erased<T> for T {
    fn get(&self) -> &T {
        self
    }

    fn downcast(self: Arc<Self>) -> Arc<T> {
        self
    }
}

impl<T: Send + Sync + 'static> OpaqueArc<T> {
    pub fn new(value: T) -> Self {
        Self(Arc::new(value))
    }

    pub(in crate::store) fn into_arc(self) -> Arc<T> {
        self.0.downcast()
    }
}

impl<T> Deref for OpaqueArc<T> {
    type Target = T;
    fn deref(&self) -> &T {
        (*self.0).get()
    }
}

impl<T> Clone for OpaqueArc<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T: Default + Send + Sync + 'static> Default for OpaqueArc<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T: fmt::Debug> fmt::Debug for OpaqueArc<T> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        T::fmt(self, formatter)
    }
}
