//! Keeps the `notes` and `warnings` of a result in step with its `diagnostics`.

use super::{Diagnostic, Severity, Wording, template};
use crate::grouping::push_new;

/// A result with `diagnostics`, and with lists of sentences that are derived from them.
/// [`diagnosed!`] implements it.
pub trait Diagnosed {
    /// The fields `diagnostics`, `notes` and `warnings`. Without the last, `notes` lists both kinds.
    fn diagnostic_fields(
        &mut self,
    ) -> (
        &mut Vec<Diagnostic>,
        &mut Vec<String>,
        Option<&mut Vec<String>>,
    );

    /// Whether a diagnostic appears in `notes` or `warnings`.
    fn is_listed(diagnostic: &Diagnostic) -> bool {
        !diagnostic.is_about_input()
    }

    /// Appends the diagnostics that the result does not have yet.
    fn diagnose(&mut self, more: impl IntoIterator<Item = Diagnostic>) {
        self.edit_diagnostics(|all| {
            for diagnostic in more {
                debug_assert!(
                    template::is_complete(&diagnostic),
                    "incomplete: {diagnostic:?}"
                );
                push_new(all, diagnostic);
            }
        });
    }

    /// Puts a diagnostic before all others.
    fn diagnose_first(&mut self, first: Diagnostic) {
        debug_assert!(template::is_complete(&first), "incomplete: {first:?}");
        self.edit_diagnostics(|all| all.insert(0, first));
    }

    /// Changes the diagnostics in any other way.
    fn edit_diagnostics(&mut self, edit: impl FnOnce(&mut Vec<Diagnostic>)) {
        edit(self.diagnostic_fields().0);
        self.reword(Wording::NEUTRAL);
    }

    /// Rewrites `notes` and `warnings` for a reader. JSON must be taken before that.
    fn reword(&mut self, wording: Wording) {
        let (diagnostics, notes, mut warnings) = self.diagnostic_fields();
        notes.clear();
        warnings.iter_mut().for_each(|list| list.clear());
        for diagnostic in diagnostics
            .iter()
            .filter(|diagnostic| Self::is_listed(diagnostic))
        {
            match &mut warnings {
                Some(warnings) if diagnostic.severity != Severity::Note => {
                    warnings.push(diagnostic.text(wording));
                }
                _ => notes.push(diagnostic.text(wording)),
            }
        }
    }
}

/// Implements [`Diagnosed`] for a struct with a field `diagnostics`: `diagnosed!(Report, notes)` or
/// `diagnosed!(Report, notes, warnings)`.
/// A final `; listed as in Other` takes [`Diagnosed::is_listed`] from another result.
#[macro_export]
macro_rules! diagnosed {
    ($result:ty, $notes:ident $(, $warnings:ident)? $(; listed as in $other:ty)?) => {
        impl $crate::diagnostic::Diagnosed for $result {
            fn diagnostic_fields(
                &mut self,
            ) -> (
                &mut Vec<$crate::diagnostic::Diagnostic>,
                &mut Vec<String>,
                Option<&mut Vec<String>>,
            ) {
                let warnings = None$(.or(Some(&mut self.$warnings)))?;
                (&mut self.diagnostics, &mut self.$notes, warnings)
            }

            $(fn is_listed(diagnostic: &$crate::diagnostic::Diagnostic) -> bool {
                <$other as $crate::diagnostic::Diagnosed>::is_listed(diagnostic)
            })?
        }
    };
}
pub use diagnosed;
