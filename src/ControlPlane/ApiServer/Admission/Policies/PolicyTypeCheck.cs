using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>Checks the expressions of a policy against the kinds that it names. When a request is evaluated, objects are of any type, and a
/// misspelt field only shows then.</summary>
internal static class PolicyTypeCheck
{
    /// <summary>As many kinds as are checked for one policy.</summary>
    private const int MostKinds = 10;

    /// <summary>Each error quotes its line, and the warnings are stored with the policy. These limit one message and all of them.</summary>
    private const int LongestMessage = 4000, LongestWarnings = 100_000;

    public static IReadOnlyList<ExpressionWarning> Check(ValidatingAdmissionPolicySpec? spec, IReadOnlyList<ResourceDescriptor> served)
    {
        if (spec is null) return [];
        var parameters = served.FirstOrDefault(r => r.Kind == spec.ParamKind?.Kind && r.GroupVersion == spec.ParamKind?.ApiVersion);
        var warnings = new Dictionary<string, List<string>>(StringComparer.Ordinal);
        var rules = spec.MatchConstraints?.ResourceRules ?? [];
        var left = LongestWarnings;
        foreach (var resource in served.Where(r => rules.Any(rule => Names(rule, r))).Take(MostKinds))
        {
            var policy = new CompiledPolicy(spec, isStored: false, SchemaTypes.TypeOf(resource.Schema, resource.Kind),
                parameters is null ? null : SchemaTypes.TypeOf(parameters.Schema, parameters.Kind));
            foreach (var expression in policy.All.Where(e => e.Error is not null))
            {
                var text = $"{resource.GroupVersion}, Kind={resource.Kind}: {Shorten(expression.Error!)}\n";
                if ((left -= text.Length) < 0) break;
                if (!warnings.TryGetValue(expression.Field, out var texts)) warnings[expression.Field] = texts = [];
                texts.Add(text);
            }
        }

        return [.. warnings.Select(w => new ExpressionWarning { FieldRef = w.Key, Warning = string.Join('\n', w.Value) })];
    }

    private static string Shorten(string message) => message.Length <= LongestMessage
        ? message
        : $"{message[..(char.IsLowSurrogate(message[LongestMessage]) ? LongestMessage - 1 : LongestMessage)]}...";

    /// <summary>Rules with wildcards name no kind.</summary>
    private static bool Names(NamedRuleWithOperations rule, ResourceDescriptor resource) =>
        rule.ApiGroups?.Contains(resource.Group) == true && rule.ApiVersions?.Contains(resource.Version) == true
        && rule.Resources?.Contains(resource.Resource) == true;
}
