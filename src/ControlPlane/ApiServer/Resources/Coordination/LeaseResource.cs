using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Coordination;

namespace MiniKube.ControlPlane.ApiServer.Resources.Coordination;

public static class LeaseResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Lease>(),
        Strategy = new LeaseStrategy(),
        Printer = new LeaseTable(),
    };
}

public sealed class LeaseStrategy : TypedStrategy<Lease>
{
    public override bool AllowCreateOnUpdate => true;

    public override bool AllowUnconditionalUpdate => false;

    public override IReadOnlyList<GatedField> GatedFields { get; } =
    [
        new("CoordinatedLeaderElection", "spec.strategy"),
        new("CoordinatedLeaderElection", "spec.preferredHolder"),
    ];

    protected override void Validate(RequestContext c, Lease obj, FieldErrors errors)
    {
        if (obj.Spec?.LeaseDurationSeconds <= 0)
            errors.Invalid(Spec.Child("leaseDurationSeconds"), obj.Spec.LeaseDurationSeconds, "must be greater than 0");
        errors.NonNegative(Spec.Child("leaseTransitions"), obj.Spec?.LeaseTransitions);
    }
}
