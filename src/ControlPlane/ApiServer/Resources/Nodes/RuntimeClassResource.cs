using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Nodes;

namespace MiniKube.ControlPlane.ApiServer.Resources.Nodes;

public static class RuntimeClassResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<RuntimeClass>(),
        Strategy = new RuntimeClassStrategy(),
        Printer = new RuntimeClassTable(),
    };
}

/// <summary>The handler of a runtime class is immutable, because pods of the class may be running.</summary>
public sealed class RuntimeClassStrategy : TypedStrategy<RuntimeClass>
{
    public override bool AllowCreateOnUpdate => true;

    public override bool AllowUnconditionalUpdate => false;

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        DeprecatedLabels.In(obj.As<RuntimeClass>().Scheduling?.NodeSelector).Select(label => $"scheduling.nodeSelector: {label.Advice}");

    protected override void Validate(RequestContext c, RuntimeClass obj, FieldErrors errors)
    {
        errors.RequireValid(FieldPath.Of("handler"), obj.Handler, NameRules.Dns1123Label);
        // The path is the one that Kubernetes reports.
        ResourceRules.Amounts(obj.Overhead?.PodFixed, FieldPath.Of("overhead", "limits"), errors);
        SelectorRules.Labels(obj.Scheduling?.NodeSelector, FieldPath.Of("scheduling", "nodeSelector"), errors);
        TolerationRules.Check(obj.Scheduling?.Tolerations, FieldPath.Of("scheduling", "tolerations"), errors);
        var seen = new HashSet<Toleration>();
        errors.Each(FieldPath.Of("scheduling", "tolerations"), obj.Scheduling?.Tolerations, (at, toleration) =>
        {
            if (!seen.Add(toleration with { TolerationSeconds = null }))
                errors.Duplicate(at, InternalValue.Of(toleration));
        });
    }

    protected override void ValidateUpdate(RequestContext c, RuntimeClass obj, RuntimeClass old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        if (obj.Handler != old.Handler)
            errors.Invalid(FieldPath.Of("handler"), null, FieldErrors.Immutable);
    }
}
