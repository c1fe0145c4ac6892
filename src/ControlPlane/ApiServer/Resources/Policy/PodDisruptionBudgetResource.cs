using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Workloads;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Policy;

namespace MiniKube.ControlPlane.ApiServer.Resources.Policy;

public static class PodDisruptionBudgetResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<PodDisruptionBudget>(),
        Strategy = new PodDisruptionBudgetStrategy(),
        Printer = new PodDisruptionBudgetTable(),
    };
}

/// <summary>Pod disruption budgets have either minAvailable or maxUnavailable.</summary>
public sealed class PodDisruptionBudgetStrategy : TypedStrategy<PodDisruptionBudget>
{
    public override bool TracksGeneration => true;

    public override bool AllowUnconditionalUpdate => false;

    public override string? CheckName(string name, bool prefix) => Names.PathSegment(name, prefix);

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        FieldErrors errors = WorkloadRules.StatusCounts(obj, except: "observedGeneration");
        ConditionRules.Check(obj.As<PodDisruptionBudget>().Status?.Conditions, FieldPath.Of("status", "conditions"), errors);
        return errors;
    }

    protected override void Validate(RequestContext c, PodDisruptionBudget obj, FieldErrors errors)
    {
        PodDisruptionBudgetSpec spec = obj.Spec ?? new PodDisruptionBudgetSpec();
        if (spec is { MinAvailable: not null, MaxUnavailable: not null })
            errors.Invalid(Spec, InternalValue.Of(spec), "minAvailable and maxUnavailable cannot be both set");
        WorkloadRules.NumberOrPercent(spec.MinAvailable, Spec.Child("minAvailable"), errors);
        WorkloadRules.AtMostAll(spec.MinAvailable, Spec.Child("minAvailable"), errors);
        WorkloadRules.NumberOrPercent(spec.MaxUnavailable, Spec.Child("maxUnavailable"), errors);
        WorkloadRules.AtMostAll(spec.MaxUnavailable, Spec.Child("maxUnavailable"), errors);
        SelectorRules.Check(spec.Selector, Spec.Child("selector"), errors);
    }
}
