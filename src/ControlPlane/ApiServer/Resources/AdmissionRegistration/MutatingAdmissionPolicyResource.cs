using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Resources.AdmissionRegistration;

public static class MutatingAdmissionPolicyResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<MutatingAdmissionPolicy>(),
        Strategy = new MutatingAdmissionPolicyStrategy(),
        Printer = new MutatingAdmissionPolicyTable(),
    };
}

public static class MutatingAdmissionPolicyBindingResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<MutatingAdmissionPolicyBinding>(),
        Strategy = new MutatingAdmissionPolicyBindingStrategy(),
        Printer = new MutatingAdmissionPolicyBindingTable(),
    };
}

public sealed class MutatingAdmissionPolicyStrategy : TypedStrategy<MutatingAdmissionPolicy>
{
    private static readonly string[] PatchTypes = ["ApplyConfiguration", "JSONPatch"];

    public override bool TracksGeneration => true;

    protected override void Validate(RequestContext c, MutatingAdmissionPolicy obj, FieldErrors errors)
    {
        StaticNames.Check(c, obj.Name, errors);
        var spec = obj.Spec ?? new MutatingAdmissionPolicySpec();
        PolicyRules.Check(spec, errors);
        MutatingAdmissionPolicyBindingStrategy.CheckOperations(spec.MatchConstraints, Spec.Child("matchConstraints"), errors);
        var at = Spec.Child("mutations");
        if (spec.Mutations is not { Count: > 0 }) errors.Required(at, "mutations must contain at least one item");
        for (var i = 0; i < spec.Mutations?.Count; i++) Check(spec.Mutations[i], at.Index(i), errors);
        if (string.IsNullOrEmpty(spec.ReinvocationPolicy)) errors.Required(Spec.Child("reinvocationPolicy"));
        if (spec.Mutations?.All(m => PatchTypes.Contains(m.PatchType)) == true) PolicyRules.CheckExpressions(spec, errors);
    }

    private static void Check(Mutation mutation, FieldPath at, FieldErrors errors)
    {
        if (mutation.PatchType.Length == 0) errors.Required(at.Child("patchType"));
        else if (!PatchTypes.Contains(mutation.PatchType)) errors.NotSupported(at.Child("patchType"), mutation.PatchType, PatchTypes);
        var isJson = mutation.PatchType == "JSONPatch";
        var (right, wrong) = isJson ? ("jsonPatch", "applyConfiguration") : ("applyConfiguration", "jsonPatch");
        if ((isJson ? mutation.ApplyConfiguration : (object?)mutation.JsonPatch) is not null)
            errors.Invalid(at.Child(wrong), $"{{{wrong}}}", $"must not be specified when patchType is {mutation.PatchType}");
        if ((isJson ? mutation.JsonPatch : (object?)mutation.ApplyConfiguration) is null)
            errors.Required(at.Child(right), $"must be specified when patchType is {mutation.PatchType}");
    }
}

public sealed class MutatingAdmissionPolicyBindingStrategy : TypedStrategy<MutatingAdmissionPolicyBinding>
{
    private static readonly string[] Operations = ["*", "CREATE", "UPDATE"];

    public override bool TracksGeneration => true;

    /// <summary>Only what is created or updated can be changed.</summary>
    internal static void CheckOperations(MatchResources? resources, FieldPath at, FieldErrors errors)
    {
        foreach (var operation in (resources?.ResourceRules ?? []).SelectMany(r => r.Operations ?? []).Where(o => !Operations.Contains(o)))
            errors.NotSupported(at.Child("resourceRules").Child("operations"), operation, Operations);
    }

    protected override void Validate(RequestContext c, MutatingAdmissionPolicyBinding obj, FieldErrors errors)
    {
        StaticNames.Check(c, obj.Name, errors);
        if (obj.Spec is not { } spec) return;
        PolicyRules.Check(spec, errors);
        CheckOperations(spec.MatchResources, Spec.Child("matchResources"), errors);
    }
}
