using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Runs the admission plugins in order, each for the operations that it handles. If a webhook or a policy has changed the object, the
/// mutating plugins run again, so that they see what it has added.</summary>
public sealed class AdmissionGate(IReadOnlyList<IMutatingAdmission> mutating, IReadOnlyList<IValidatingAdmission> validating)
    : IAdmissionGate
{
    public async ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken)
    {
        AdmissionAttributes attributes = Attributes(c, operation, obj, old);
        await RunAsync(mutating);
        if (attributes.Reinvocation?.TryBegin() == true)
            await RunAsync(mutating.Concat(mutating.Where(p => c.IsStrict && p.EnforcesRule)));
        ObjectChange.Restore(attributes);

        async ValueTask RunAsync(IEnumerable<IMutatingAdmission> plugins)
        {
            foreach (IMutatingAdmission plugin in plugins)
                if (plugin.Handles(operation))
                    await plugin.AdmitAsync(attributes, cancellationToken);
        }
    }

    public async ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken)
    {
        AdmissionAttributes attributes = Attributes(c, operation, obj, old);
        foreach (IValidatingAdmission plugin in validating)
            if (plugin.Handles(operation))
                await plugin.ValidateAsync(attributes, cancellationToken);
    }

    private static AdmissionAttributes Attributes(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old) =>
        new() { Context = c, Operation = operation, Object = obj, OldObject = old };
}
