using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ControllerManager.Controllers;

/// <summary>A mutating webhook can put back a finalizer that a write removes. The write then succeeds without an event, so the reconcile
/// must fail in order to be retried.</summary>
internal static class KeptFinalizer
{
    /// <summary>Null if the finalizer was removed.</summary>
    /// <param name="written">The response to the write.</param>
    public static StatusException? ErrorOf(IKubeObject written, string finalizer) =>
        written.Metadata?.Finalizers?.Contains(finalizer) == true
            ? ApiErrors.InternalError($"admission keeps the finalizer {finalizer} of {written.Kind} {written.Name}")
            : null;
}
